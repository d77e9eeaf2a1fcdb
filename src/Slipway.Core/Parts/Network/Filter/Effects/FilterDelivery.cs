using Slipway.Core.Installers;

namespace Slipway.Core.Filter.Effects;

/// <summary>
/// Waits until a node's agent reports the filter's settings that the node was sent. Talos mounts a service's files only at its start, and
/// restarts it for a changed document but not for a new one (Talos: controllers/runtime/extension_service.go). So an agent that runs
/// without a file is restarted here, and its filter stays attached meanwhile. One that somebody has stopped is started.
/// </summary>
internal sealed class FilterDelivery(ITalosFleet fleet, EffectRecorder effects, RunClock clock)
{
    /// <summary>A restart may come before Talos has prepared the files.</summary>
    private const int MaxRestarts = 3;

    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);

    public static FilterDelivery For(RunContext run) => new(run.Ports.Fleet, run.Effects, run.Clock);

    /// <param name="before">The node before it got <paramref name="sent"/>.</param>
    /// <exception cref="SlipwayException">The agent rejects the settings, or does not report them in time.</exception>
    public async Task AwaitAsync(NodeSpec node, NodeObservation before, Sensitive sent, CancellationToken cancellationToken)
    {
        if (
            !before.HasFilterExtension
            || (before.ActiveConfig ?? before.Config) is not { } live
            || FilterSettings.ReadMode(sent) is not { } mode
        )
        {
            return;
        }

        if (before.IsFilterStopped)
        {
            await effects.StepAsync(node.Name, FilterSettings.Start, () =>
                fleet.Node(node).ControlServiceAsync(FilterExtension.Service, ServiceCommand.Start, cancellationToken)
            );
        }

        // A new limit or port shows in no mode, and a stopped agent's status stays. But whoever has loaded the file since then is new.
        var loadsAnew = before.IsFilterStopped || FilterSettings.AreChangedBy(ConfigDiff.Between(live.Reveal(), sent.Reveal()));
        var outdated = loadsAnew ? before.FilterAgent?.LoadedAt : null;
        var expected = $"the filter's agent on {node.Name} reports its settings (mode: {mode.ToString().ToLowerInvariant()})";
        var restarted = new HashSet<DateTimeOffset>();
        await clock.WaitUntilAsync(expected, s_timeout, AttemptAsync, OutOfTime, cancellationToken);

        async Task<string?> AttemptAsync(CancellationToken token)
        {
            try
            {
                var (file, now) = await TimedStatus.ReadAsync(fleet.Node(node), known: null, token);
                var silence = FilterJudge.DescribeProblem(file, now, out var status);
                if (
                    status?.Config is { HasFile: false, LoadedAt: var start }
                    && !(before.IsFilterStopped && start == outdated)
                    && restarted.Count < MaxRestarts
                    && !restarted.Contains(start)
                )
                {
                    await effects.StepAsync(node.Name, FilterSettings.Restart, () =>
                        fleet.Node(node).ControlServiceAsync(FilterExtension.Service, ServiceCommand.Restart, token)
                    );
                    restarted.Add(start);
                }

                return silence ?? Judge(status!);
            }
            catch (SlipwayException error) when (TransientFailures.IsTransient(error.Reason))
            {
                return error.Message;
            }
        }

        string? Judge(FilterStatus status) =>
            status.Config switch
            {
                { LoadedAt: var loaded } when loaded == outdated => "the agent still has its former settings",
                { HasFile: true, Findings: [var finding, ..] } => throw Rejected(FilterJudge.AgentTooOld(status) ?? finding),
                _ => FilterJudge.FindOtherSettings(status, mode),
            };

        SlipwayException Rejected(string found) =>
            new(FailureReason.Rejected, "the filter's agent rejected its settings")
            {
                Node = node.Name,
                Expected = expected,
                Found = found,
                Hint = $"correct the settings, or upgrade an older agent with '{InstallerTag.Command}'; then run 'slipway up'",
            };

        SlipwayException OutOfTime(string found) =>
            new(FailureReason.TimedOut, "the node has the filter's settings, but its agent does not report them")
            {
                Node = node.Name,
                Expected = expected,
                Found = found,
                Hint = FilterJudge.SuggestRestart(node),
            };
    }
}
