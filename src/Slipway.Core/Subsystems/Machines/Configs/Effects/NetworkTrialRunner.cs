using System.Globalization;
using Slipway.Core.Doctor;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Tests a node's new network settings in Talos' try mode, which reverts them automatically, even if this run is killed. Returns once a new
/// connection shows that the config is active; it can then be applied permanently.
/// </summary>
internal sealed class NetworkTrialRunner(ITalosFleet fleet, NodeWaiter waiter, RunLog log, RunClock clock)
{
    public static NetworkTrialRunner For(RunContext run) => new(run.Ports.Fleet, NodeWaiter.For(run), run.Log, run.Clock);

    /// <exception cref="SlipwayException">
    /// Unsafe: the node reverted the settings, because they were not confirmed in time: the node was unreachable, the config was not
    /// active, or a link still had the wrong MTU. TimedOut: the node stayed unreachable after the trial. Unreachable or TimedOut: every
    /// attempt to send the config lost its connection. WrongNode: another machine responded at the node's address.
    /// </exception>
    /// <param name="config">The config whose network settings are tested.</param>
    public async Task RunAsync(NodeSpec node, Sensitive config, NetworkTrial trial, CancellationToken cancellationToken)
    {
        log.Report(
            node,
            "testing new network settings",
            string.Create(CultureInfo.InvariantCulture, $"reverts in {trial.Length.TotalSeconds:0} s unless confirmed")
        );

        for (var attempt = 1; ; attempt++)
        {
            // Start the timer before sending, so that the node cannot revert before the timer expires.
            var started = clock.Now;
            var lost = await SendAsync(node, config, trial);

            // Links apply their settings a moment after the call, so an earlier response proves nothing.
            await Task.Delay(Shorter(clock.Options.SettleTime, trial.Length / 4), clock.Time, cancellationToken);
            var seen = await LookAsync(node, cancellationToken);

            // The connection was lost while sending, so the config may or may not have arrived. Resend only if the node responds and the
            // config is not active. If a trial were already running, a second trial would revert to the untested config of the first,
            // instead of to the node's original config.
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

    /// <returns>
    /// Null if the node responded; otherwise the connection error. That is not a failure, because the network change may have dropped the
    /// response.
    /// </returns>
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

    /// <param name="seen">The first observation of the node.</param>
    /// <returns>Null once the node responds with the config active; otherwise a description of the problem.</returns>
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
                answer = Shortfall(config, seen);
                if (answer is null && started.IsWithin(trial.Length))
                {
                    NodeConnector.Identify(node, seen);
                    return null;
                }
            }

            await backoff.WaitAsync(cancellationToken);
            if (!started.IsWithin(trial.Length))
            {
                // Prefer to report that the node was unreachable. If it responded only at the end of the trial, it had probably reverted
                // the settings by then.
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

    /// <summary>
    /// True if the config is active. A response alone is not enough: the request may never have arrived, or the node may have rebooted or
    /// reverted.
    /// </summary>
    private static bool IsActive(NodeObservation seen, Sensitive config) =>
        seen.RunningConfig is { } active && ConfigDiff.Between(active.Reveal(), config.Reveal()).Count == 0;

    /// <summary>Describes a link that does not have its new MTU yet; null if there is no such link.</summary>
    private static string? Shortfall(Sensitive config, NodeObservation seen)
    {
        var wanted = NodeIntentReader.Read(config.Reveal()).Links;
        return seen
            .Links.Where(link => wanted.GetValueOrDefault(link.Name)?.Mtu is { } mtu && mtu != link.Mtu)
            .Select(link => $"a response, but {link.Name} still has MTU {link.Mtu} instead of {wanted[link.Name].Mtu}")
            .FirstOrDefault();
    }

    private async Task ReturnAsync(NodeSpec node, NetworkTrial trial, CancellationToken cancellationToken)
    {
        log.Report(node, "no response with the new network settings; waiting until the node reverts them");
        // Wait until the trial has certainly ended, because an earlier response may still come from the tested settings.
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
