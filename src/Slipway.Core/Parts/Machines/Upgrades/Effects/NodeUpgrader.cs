using Slipway.Core.Draining.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Upgrades one node and stays with it until it is back and has what it was upgraded for.</summary>
internal sealed class NodeUpgrader(ImageInstaller installer, UpgradeResult result, NodeWaiter waiter, NodeDrain drain, RunOptions options)
{
    public static NodeUpgrader For(RunContext run, UpgradeStage stage) =>
        new(ImageInstaller.For(run), UpgradeResult.For(run, stage), NodeWaiter.For(run), NodeDrain.For(run), run.Options);

    public async Task UpgradeAsync(NodeSpec node, NodeImage image, NodeObservation before, CancellationToken cancellationToken)
    {
        var drained = await installer.RunAsync(node, before, image, cancellationToken);
        var seen = await waiter.WaitAsync(
            node,
            $"the node is running {image.Name}",
            options.UpgradeTimeout,
            seen => IsBack(seen, before),
            cancellationToken
        );
        NodeConnector.Identify(node, seen);
        installer.NoteBooted(node, UpgradeResult.HasFallenBack(image, before, seen) ? null : image);
        result.ThrowIfNotUpgraded(node, image, before, seen);
        await waiter.WaitAsync(
            node,
            before.Ready ? "ready after the upgrade" : "running after the upgrade",
            options.UpgradeTimeout,
            now => IsBack(now, before) && (now.Ready || !before.Ready) && (before.EtcdMemberId is null || now.EtcdMemberId is not null),
            cancellationToken
        );
        if (drained)
        {
            await drain.UncordonAsync(node, cancellationToken);
        }
    }

    private static bool IsBack(NodeObservation seen, NodeObservation before) =>
        seen is { Mode: NodeMode.Configured, Stage: NodeStage.Running or NodeStage.Booting } && seen.BootId != before.BootId;
}
