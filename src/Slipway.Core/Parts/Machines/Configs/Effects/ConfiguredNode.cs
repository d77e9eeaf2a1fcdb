using Slipway.Core.ControlPlane;
using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.Draining.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Configs.Effects;

/// <summary>Waits until a node that runs serves again after its config has changed.</summary>
internal sealed class ConfiguredNode(
    NodeWaiter waiter,
    ControlPlanePods pods,
    NodeDrain drain,
    DesiredState desired,
    IFacts latest,
    RunOptions options
)
{
    public static ConfiguredNode For(RunContext run) =>
        new(NodeWaiter.For(run), ControlPlanePods.For(run), NodeDrain.For(run), run.Wanted, run.Facts, run.Options);

    /// <returns>The node's part of Kubernetes' control plane before the change.</returns>
    public async Task<IReadOnlyList<ControlPlanePod>> BeginAsync(
        NodeSpec node,
        NodeObservation before,
        CancellationToken cancellationToken
    ) => node.Role == NodeRole.ControlPlane && before.Mode == NodeMode.Configured ? await pods.BeginAsync(node, cancellationToken) : [];

    public async Task AwaitReturnAsync(
        NodeSpec node,
        NodeObservation before,
        IReadOnlyList<ControlPlanePod> podsBefore,
        bool reboots,
        CancellationToken cancellationToken
    )
    {
        if (before.Mode == NodeMode.Configured && (node.Role == NodeRole.ControlPlane || reboots))
        {
            // Before etcd's bootstrap no node gets ready, and one that still installs says that it is. Without a reboot the control plane's
            // pods tell more: settings that they refuse keep the node from getting ready at all.
            var wasReady =
                (reboots || podsBefore.Count == 0)
                && before is { Ready: true, Stage: NodeStage.Running or NodeStage.Booting }
                && EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == true;
            await waiter.WaitAsync(
                node,
                "the node is running with its new config",
                options.InstallTimeout,
                seen =>
                    seen is { Mode: NodeMode.Configured, Stage: NodeStage.Running or NodeStage.Booting }
                    && (seen.Ready || !wasReady)
                    && (!reboots || seen.BootId != before.BootId),
                cancellationToken
            );
            await pods.AwaitNewSettingsAsync(node, podsBefore, changed: [], cancellationToken);
        }

        if (reboots)
        {
            await drain.UncordonAsync(node, cancellationToken);
        }
    }
}
