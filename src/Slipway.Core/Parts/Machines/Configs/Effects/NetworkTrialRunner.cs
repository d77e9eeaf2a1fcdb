using System.Globalization;
using Slipway.Core.Doctor;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Tries a node's new network: the config is in force for a while, and whoever kills this run loses nothing, for Talos goes back by
/// itself. Returns once the node shows over a new connection that the config is active; then it can be sent for good.
/// </summary>
internal sealed class NetworkTrialRunner(ITalosFleet fleet, NodeWaiter waiter, DesiredState desired, RunLog log, RunClock clock)
{
    public static NetworkTrialRunner For(RunContext run) => new(run.Ports.Fleet, NodeWaiter.For(run), run.Wanted, run.Log, run.Clock);

    /// <exception cref="SlipwayException">Unsafe: it did not answer and went back; TimedOut: it did not even come back.</exception>
    /// <param name="config">The one whose network is tried.</param>
    public async Task RunAsync(NodeSpec node, Sensitive config, NetworkTrial trial, CancellationToken cancellationToken)
    {
        log.Report(
            node,
            "testing new network settings",
            string.Create(CultureInfo.InvariantCulture, $"reverts in {trial.Length.TotalSeconds:0} s unless confirmed")
        );

        for (var attempt = 1; ; attempt++)
        {
            // Counted from before it is sent: the node does not revert within this time.
            var started = clock.Now;
            var lost = await SendAsync(node, config, trial);

            // Links take their settings a moment after the call; an answer before that proves nothing.
            await Task.Delay(Shorter(clock.Options.SettleTime, trial.Length / 4), clock.Time, cancellationToken);
            var seen = await LookAsync(node, cancellationToken);

            // Only a trial that is surely not active is sent again: a second one would revert to the first.
            if (lost is not null && seen.Mode == NodeMode.Configured && !IsActive(seen, config))
            {
                NodeConnector.Identify(node, seen);
                if (attempt == Resend.Attempts)
                {
                    throw ConfigSender.Lost(node, lost);
                }

                continue;
            }

            if (await AnswerAsync(node, config, trial, started, seen, cancellationToken) is { } problem)
            {
                await ReturnAsync(node, trial, cancellationToken);
                throw Failed(node, trial, problem);
            }

            log.Report(node, "reachable with the new network settings");
            return;
        }
    }

    /// <returns>Null when the node answered. A lost answer is no failure: the new network may have taken it.</returns>
    private async Task<SlipwayException?> SendAsync(NodeSpec node, Sensitive config, NetworkTrial trial)
    {
        try
        {
            // Not cancelled by Ctrl-C: the node reverts the config by itself.
            await fleet
                .Node(node)
                .ApplyConfigurationAsync(
                    new ApplyRequest(config, ApplyMode.Try, Maintenance: false, TryTimeout: trial.Length),
                    CancellationToken.None
                );
            return null;
        }
        catch (SlipwayException error) when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut)
        {
            log.Notice(
                $"{node.Name}: lost the connection while sending the new network settings ({error.Found ?? error.Message}); reconnecting",
                warning: true
            );
            return error;
        }
    }

    /// <param name="seen">The first look at the node.</param>
    /// <returns>Null once it answered with the config active; else what it did instead.</returns>
    private async Task<string?> AnswerAsync(
        NodeSpec node,
        Sensitive config,
        NetworkTrial trial,
        Moment started,
        NodeObservation seen,
        CancellationToken cancellationToken
    )
    {
        var backoff = clock.StartBackoff();
        string? silence = null;
        string? answer = null;
        while (true)
        {
            if (seen.Mode != NodeMode.Configured)
            {
                silence = seen.Failure?.Message ?? NodeDescription.Describe(seen);
            }
            else if (!IsActive(seen, config))
            {
                answer ??= "a response, but the new settings are not active";
            }
            else
            {
                answer = Shortfall(node, seen);
                if (answer is null && started.IsWithin(trial.Length))
                {
                    NodeConnector.Identify(node, seen);
                    return null;
                }
            }

            await backoff.WaitAsync(cancellationToken);
            if (!started.IsWithin(trial.Length))
            {
                // A node that was silent and answers only at the very end has already reverted.
                return silence ?? answer ?? "a response, but too late to know whether the new settings are active";
            }

            seen = await LookAsync(node, cancellationToken);
        }
    }

    private Task<NodeObservation> LookAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        fleet.Node(node).Disconnect();
        return fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
    }

    /// <summary>A node also answers when the call never arrived, or when it has rebooted or reverted since.</summary>
    private static bool IsActive(NodeObservation seen, Sensitive config) =>
        (seen.ActiveConfig ?? seen.Config) is { } active && ConfigDiff.Between(active.Reveal(), config.Reveal()).Count == 0;

    /// <summary>New settings that a reachable node still lacks; null when it has them all.</summary>
    private string? Shortfall(NodeSpec node, NodeObservation seen)
    {
        var wanted = NodeIntentReader.Read(desired.Configs[node.Name].Reveal()).Links;
        return seen
            .Links.Where(link => wanted.GetValueOrDefault(link.Name)?.Mtu is { } mtu && mtu != link.Mtu)
            .Select(link => $"a response, but {link.Name} still has MTU {link.Mtu} instead of {wanted[link.Name].Mtu}")
            .FirstOrDefault();
    }

    private async Task ReturnAsync(NodeSpec node, NetworkTrial trial, CancellationToken cancellationToken)
    {
        log.Report(node, "no response with the new network settings; waiting until the node reverts them");
        // Until the trial is surely over: what answers before may still be the network that was tried.
        await Task.Delay(Shorter(clock.Options.SettleTime, trial.Length), clock.Time, cancellationToken);
        fleet.Node(node).Disconnect();
        await waiter.WaitAsync(
            node,
            "the node reverts to its old network settings",
            clock.Options.ConnectTimeout,
            seen => seen.Mode == NodeMode.Configured,
            cancellationToken
        );
    }

    private static SlipwayException Failed(NodeSpec node, NetworkTrial trial, string problem) =>
        new(FailureReason.Unsafe, $"{node.Name} ({node.Address}): the new network settings do not work; the node reverted them")
        {
            Node = node.Name,
            Expected = string.Create(
                CultureInfo.InvariantCulture,
                $"a response with the new network settings within {trial.Length.TotalSeconds:0} s"
            ),
            Found = problem,
            Hint =
                "the node runs as before; correct its interface, MTU, VLAN, addresses or patches ('slipway plan' shows the "
                + "changes), then run the same command again",
        };

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
