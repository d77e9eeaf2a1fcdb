namespace Slipway.Core.Filter.Effects;

/// <summary>
/// Waits until a node's filter agent reports the settings that were applied to the node. Talos mounts a service's files only when the
/// service starts, and restarts it for a changed config document but not for a new document (Talos:
/// controllers/runtime/extension_service.go). This class therefore restarts an agent that runs without its settings file; the filter stays
/// attached meanwhile. It also starts an agent that was stopped.
/// </summary>
internal sealed class FilterDelivery(ITalosFleet fleet, ClusterSpec spec, EffectRecorder effects, RunClock clock)
{
    /// <summary>
    /// The maximum number of agent restarts. One may not be enough, because a restart can happen before Talos has prepared the settings
    /// file.
    /// </summary>
    private const int MaxRestarts = 3;

    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(2);

    public static FilterDelivery For(RunContext run) => new(run.Ports.Fleet, run.Wanted.Spec, run.Effects, run.Clock);

    /// <param name="before">The node's state before <paramref name="sent"/> was applied.</param>
    /// <exception cref="SlipwayException">The agent rejects the settings, or does not report them in time.</exception>
    public async Task AwaitAsync(NodeSpec node, NodeObservation before, Sensitive sent, CancellationToken cancellationToken)
    {
        if (!before.HasFilterExtension || before.RunningConfig is not { } live || FilterSettings.ReadMode(sent) is not { } mode)
        {
            return;
        }

        if (before.IsFilterStopped)
        {
            await effects.StepAsync(node.Name, FilterSettings.Start, () =>
                fleet.Node(node).ControlServiceAsync(FilterExtension.Service, ServiceCommand.Start, cancellationToken)
            );
        }

        // Only a new config load time proves that the agent reloaded. The mode alone does not reveal a new rate limit or port, and a
        // stopped agent leaves its last status file behind.
        var mustReload = before.IsFilterStopped || FilterSettings.AreChangedBy(ConfigDiff.Between(live.Reveal(), sent.Reveal()));
        var outdatedLoad = mustReload ? before.FilterAgent?.LoadedAt : null;
        var poll = new AgentPoll(fleet, effects, spec, node, mode, outdatedLoad, wasStopped: before.IsFilterStopped);
        await clock.WaitUntilAsync(poll.Expected, s_timeout, poll.AttemptAsync, poll.CreateTimeout, cancellationToken);
    }

    /// <summary>Polls one agent's status, and restarts the agent if it runs without its settings file.</summary>
    private sealed class AgentPoll(
        ITalosFleet fleet,
        EffectRecorder effects,
        ClusterSpec spec,
        NodeSpec node,
        FilterMode mode,
        DateTimeOffset? outdatedLoad,
        bool wasStopped
    )
    {
        /// <summary>The load times of the agent instances that were restarted, so that none is restarted twice.</summary>
        private readonly HashSet<DateTimeOffset> _restarted = [];

        public string Expected => $"the filter's agent on {node.Name} reports its settings (mode: {mode.ToString().ToLowerInvariant()})";

        /// <summary>Returns what is still missing, or null once the agent reports the settings.</summary>
        public async Task<string?> AttemptAsync(CancellationToken cancellationToken)
        {
            try
            {
                var (file, now) = await FilterStatusReading.ReadAsync(fleet.Node(node), known: null, cancellationToken);
                var problem = FilterJudge.DescribeProblem(file, now, out var status);
                if (status?.Config is { HasFile: false, LoadedAt: var loadedAt })
                {
                    await RestartIfAllowedAsync(loadedAt, cancellationToken);
                }

                return problem ?? CheckSettings(status!);
            }
            catch (SlipwayException error) when (TransientFailures.IsTransient(error.Reason))
            {
                return error.Message;
            }
        }

        public SlipwayException CreateTimeout(string found) =>
            new(FailureReason.TimedOut, "the node has the filter's settings, but its agent does not report them")
            {
                Node = node.Name,
                Expected = Expected,
                Found = found,
                Hint = FilterJudge.SuggestRestart(node),
            };

        private async Task RestartIfAllowedAsync(DateTimeOffset loadedAt, CancellationToken cancellationToken)
        {
            var isStatusOfStoppedAgent = wasStopped && loadedAt == outdatedLoad;
            if (isStatusOfStoppedAgent || _restarted.Count >= MaxRestarts || _restarted.Contains(loadedAt))
            {
                return;
            }

            await effects.StepAsync(node.Name, FilterSettings.Restart, () =>
                fleet.Node(node).ControlServiceAsync(FilterExtension.Service, ServiceCommand.Restart, cancellationToken)
            );
            _restarted.Add(loadedAt);
        }

        private string? CheckSettings(FilterStatus status) =>
            status.Config switch
            {
                { LoadedAt: var loadedAt } when loadedAt == outdatedLoad => "the agent still has its previous settings",
                { HasFile: true, Findings: [var finding, ..] } => throw CreateRejection(FilterJudge.AgentTooOld(status) ?? finding),
                _ => FilterJudge.FindOtherSettings(status, mode),
            };

        private SlipwayException CreateRejection(string found) =>
            new(FailureReason.Rejected, "the filter's agent rejected its settings")
            {
                Node = node.Name,
                Expected = Expected,
                Found = found,
                Hint =
                    $"correct the settings and run 'slipway up'; to upgrade an older agent, {FilterProtection.SuggestUpgrade(spec, node)}",
            };
    }
}
