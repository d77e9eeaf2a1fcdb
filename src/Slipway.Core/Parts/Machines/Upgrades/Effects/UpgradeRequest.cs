using Slipway.Core.Failures;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>
/// Asks a node for parts of its upgrade. After a lost connection it checks the outcome on the node: another boot id means that it happened.
/// </summary>
internal sealed class UpgradeRequest(ITalosFleet fleet, NodeWaiter waiter, RunLog log, RunClock clock)
{
    public static UpgradeRequest For(RunContext run) => new(run.Ports.Fleet, NodeWaiter.For(run), run.Log, run.Clock);

    /// <summary>Asks the node for a part of its upgrade, again when the connection is lost on the way.</summary>
    /// <returns>True when the node turned out to be on its way to the new image already.</returns>
    public async Task<bool> SendAsync(
        NodeSpec node,
        NodeObservation before,
        NodeImage image,
        Func<Task> ask,
        CancellationToken cancellationToken
    )
    {
        // Another operator's run may have been faster while this one pulled and drained: no node is installed or rebooted twice.
        if (
            await fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken) is { Mode: NodeMode.Configured } seen
            && HasMoved(seen, before)
        )
        {
            log.Notice($"{node.Name}: already rebooting or being upgraded by somebody else; waiting for it", warning: true);
            return true;
        }

        return await Resend.UntilArrivedAsync(
            ask,
            error => IsUnderWayAsync(node, before, error.Found ?? error.Message, cancellationToken),
            error => Lost(node, image, error),
            alsoLost: FailureReason.NotYet
        );
    }

    private async Task<bool> IsUnderWayAsync(NodeSpec node, NodeObservation before, string cause, CancellationToken cancellationToken)
    {
        log.Notice($"{node.Name}: lost the upgrade request ({cause}); checking its result on the node", warning: true);
        await Task.Delay(clock.Options.SettleTime, clock.Time, cancellationToken);
        var seen = await waiter.WaitAsync(
            node,
            "the node reports the result of the upgrade",
            clock.Options.UpgradeTimeout,
            seen => seen.Mode == NodeMode.Configured,
            cancellationToken
        );
        NodeConnector.Identify(node, seen);
        return HasMoved(seen, before);
    }

    private static bool HasMoved(NodeObservation seen, NodeObservation before) =>
        seen.BootId != before.BootId || seen.Stage is NodeStage.Upgrading or NodeStage.Rebooting or NodeStage.ShuttingDown;

    private static SlipwayException Lost(NodeSpec node, NodeImage image, SlipwayException error) =>
        new(error.Reason, error.Message, error)
        {
            Node = node.Name,
            Expected = $"the node accepts {image.Name}",
            Found = $"failed {Resend.Attempts} times in a row: {error.Found ?? error.Message}",
            Hint = "the node was not upgraded; run the same command to continue",
        };
}
