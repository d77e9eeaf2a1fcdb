using Slipway.Core.Cilium;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Rollouts;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Running;

/// <summary>Reboots the nodes that have not booted since Cilium replaced flannel and kube-proxy.</summary>
internal sealed class CniReplacementRebootPhase(
    Rollout rollout,
    NodeShutdownRequest request,
    DataGuard guard,
    ITalosFleet fleet,
    ICluster kubernetes,
    DesiredState desired,
    IFacts latest
) : Phase, INodeChanger
{
    public static CniReplacementRebootPhase For(RunContext run) =>
        new(
            Rollout.For(run, ValidatorGate.For(run)),
            NodeShutdownRequest.For(run),
            DataGuard.For(run),
            run.Ports.Fleet,
            run.Kubernetes,
            run.Wanted,
            run.Facts
        );

    public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) =>
        actions.Count == 0 ? Task.CompletedTask : rollout.RunAsync(actions, this, cancellationToken);

    public Task<NodeChange?> BeginAsync(NodeSpec node, PlannedAction action, NodeObservation before, CancellationToken cancellationToken)
    {
        var reboot = new NodeChange
        {
            Prepare = DeleteRecreatedAsync,
            Stage = token => guard.CheckRebootAsync(node, action, token),
            Act = token => request.StepAsync(node, before, "reboot", () => fleet.Node(node).RebootAsync(CancellationToken.None), token),
            Expected = "the node is running again",
        };
        return Task.FromResult(CniReplacement.IsMarked(node, before, latest.Cluster) ? reboot : null);
    }

    /// <summary>
    /// Deletes the replaced CNI's DaemonSets again. Talos up to 1.12 can recreate them while a control plane's config still lists them.
    /// </summary>
    private async Task<Takedown> DeleteRecreatedAsync(CancellationToken cancellationToken)
    {
        foreach (var daemonSet in CniReplacement.ListReplaceable(desired))
        {
            await kubernetes.DeleteAsync(daemonSet, cancellationToken);
        }

        return Takedown.Drain;
    }
}
