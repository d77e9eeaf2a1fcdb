using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.KubernetesUpgrades.Effects;

/// <summary>
/// Brings Kubernetes to another version as 'talosctl upgrade-k8s' does: first every node gets the images, then one node after the other
/// runs from them, and each must serve before the next is touched.
/// </summary>
internal sealed class KubernetesPhase(
    NodeConnector connector,
    ImageDistribution images,
    EtcdBackup backup,
    KubernetesReplacement replacement,
    ControlPlanePods pods,
    KubeletReturn kubelets,
    DesiredState desired,
    IFacts latest
) : Phase
{
    public static KubernetesPhase For(RunContext run) =>
        new(
            NodeConnector.For(run),
            ImageDistribution.For(run),
            EtcdBackup.For(run),
            KubernetesReplacement.For(run),
            ControlPlanePods.For(run),
            KubeletReturn.For(run),
            run.Wanted,
            run.Facts
        );

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        // Another run may have done some of it. Where nothing is to be done, nodes are not asked again.
        var targets = KubernetesPlanner.Plan(desired, latest.Snapshot()).Select(action => action.Target).ToHashSet();
        return targets.Count == 0
            ? Task.CompletedTask
            : connector.ReachAsync(desired.Spec.Nodes.Where(node => targets.Contains(node.Name)), cancellationToken);
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (actions.Count == 0)
        {
            return;
        }

        var nodes = desired.Spec.Nodes.ToDictionary(node => node.Name);
        await images.PullAsync(actions, cancellationToken);
        if (!actions.All(KubernetesStep.Kubelets.Contains))
        {
            await backup.SaveAsync(cancellationToken);
        }

        foreach (var step in (KubernetesStep[])[KubernetesStep.ApiServers, KubernetesStep.Managers])
        {
            foreach (var action in await pods.BrokenFirstAsync([.. actions.Where(step.Contains)], cancellationToken))
            {
                await ReplacePodsAsync(nodes[action.Target], step, action, cancellationToken);
            }
        }

        foreach (var action in actions.Where(KubernetesStep.Kubelets.Contains))
        {
            var node = nodes[action.Target];
            var before = await kubelets.ObserveAsync(node, cancellationToken);
            await replacement.RunAsync(
                node,
                KubernetesStep.Kubelets,
                action,
                () => kubelets.WaitAsync(node, before, action.Changes[0].After!, cancellationToken),
                cancellationToken
            );
        }
    }

    private async Task ReplacePodsAsync(NodeSpec node, KubernetesStep step, PlannedAction action, CancellationToken cancellationToken)
    {
        var before = await pods.BeginAsync(node, cancellationToken);
        var changed = action.Changes.Select(change => change.Path).ToHashSet();
        await replacement.RunAsync(
            node,
            step,
            action,
            () => pods.AwaitNewSettingsAsync(node, before, changed, cancellationToken),
            cancellationToken
        );
    }
}
