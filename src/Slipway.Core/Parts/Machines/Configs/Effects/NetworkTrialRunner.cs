using System.Globalization;
using Slipway.Core.Doctor;
using Slipway.Core.Failures;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Tries a node's new network: the config is in force for a while, and whoever kills this run loses nothing, for Talos goes back by
/// itself. Returns once the node has answered over a new connection with the new settings; then it can be sent for good.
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

        // Counted from before it is sent: an answer within the time is surely one with the new settings.
        var started = clock.Time.GetTimestamp();
        await SendAsync(node, config, trial);
        if (await AnswerAsync(node, trial, started, cancellationToken) is { } problem)
        {
            await ReturnAsync(node, trial, cancellationToken);
            throw Failed(node, trial, problem);
        }

        log.Report(node, "reachable with the new network settings");
    }

    /// <summary>A lost answer is no failure: the new network may have taken it.</summary>
    private async Task SendAsync(NodeSpec node, Sensitive config, NetworkTrial trial)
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
        }
        catch (SlipwayException error) when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut)
        {
            log.Notice(
                $"{node.Name}: lost the connection while sending the new network settings ({error.Found ?? error.Message}); reconnecting",
                warning: true
            );
        }
    }

    /// <returns>Null once it answered; else what it did instead.</returns>
    private async Task<string?> AnswerAsync(NodeSpec node, NetworkTrial trial, long started, CancellationToken cancellationToken)
    {
        // Links take their settings a moment after the call; an answer before that proves nothing.
        await Task.Delay(Shorter(clock.Options.SettleTime, trial.Length / 4), clock.Time, cancellationToken);
        var backoff = clock.StartBackoff();
        string? silence = null;
        string? answer = null;
        do
        {
            fleet.Node(node).Disconnect();
            var seen = await fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
            if (seen.Mode != NodeMode.Configured)
            {
                silence = seen.Failure?.Message ?? NodeDescription.Describe(seen);
            }
            else if ((answer = Shortfall(node, seen)) is null && clock.Time.GetElapsedTime(started) < trial.Length)
            {
                NodeConnector.Identify(node, seen);
                return null;
            }

            await backoff.WaitAsync(cancellationToken);
        } while (clock.Time.GetElapsedTime(started) < trial.Length);

        // A node that was silent and answers only at the very end has already reverted.
        return silence ?? answer ?? "an answer, but too late to know whether the new settings are active";
    }

    /// <summary>New settings that a reachable node still lacks; null when it has them all.</summary>
    private string? Shortfall(NodeSpec node, NodeObservation seen)
    {
        var wanted = NodeIntentReader.Read(desired.Configs[node.Name].Reveal()).Links;
        return seen
            .Links.Where(link => wanted.GetValueOrDefault(link.Name)?.Mtu is { } mtu && mtu != link.Mtu)
            .Select(link => $"an answer, but {link.Name} still has MTU {link.Mtu} instead of {wanted[link.Name].Mtu}")
            .FirstOrDefault();
    }

    private async Task ReturnAsync(NodeSpec node, NetworkTrial trial, CancellationToken cancellationToken)
    {
        log.Report(node, "no answer with the new network settings; waiting until the node reverts them");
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
                $"an answer with the new network settings within {trial.Length.TotalSeconds:0} s"
            ),
            Found = problem,
            Hint =
                "the node runs as before; correct its interface, MTU, VLAN, addresses or patches ('slipway plan' shows the "
                + "changes), then run the same command again",
        };

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
