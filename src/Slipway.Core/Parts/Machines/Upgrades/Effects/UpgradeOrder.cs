using Slipway.Core.Draining.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>
/// Brings installed nodes to the image that the spec wants: control planes one at a time and only while every other one is
/// up, then a few workers at a time; all together where no cluster stands yet. From Talos 1.13 on each is drained before it reboots;
/// before, Talos does that. Nothing is begun when one of the upgrades would do harm.
/// </summary>
internal sealed class UpgradeOrder(
    UpgradeGuard guard,
    EtcdBackup backup,
    QuorumGuard quorum,
    NodeUpgrade upgrade,
    DesiredState desired,
    IFacts latest,
    RunClock clock
)
{
    public static UpgradeOrder For(RunContext run, UpgradeStage stage) =>
        new(
            UpgradeGuard.For(run),
            EtcdBackup.For(run),
            QuorumGuard.For(run),
            NodeUpgrade.For(run, stage),
            run.Wanted,
            run.Facts,
            run.Clock
        );

    public async Task UpgradeAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        var nodes = desired.Spec.Nodes.ToDictionary(node => node.Name);
        foreach (var action in actions)
        {
            guard.Refuse(nodes[action.Target]);
        }

        if (HasNoCluster())
        {
            await Parallel.ForEachAsync(actions, clock.Parallel(cancellationToken), UpgradeNodeAsync);
            return;
        }

        await guard.CheckDrainAsync(actions.Select(action => nodes[action.Target]), cancellationToken);
        var controlPlanes = actions.Where(action => nodes[action.Target].Role == NodeRole.ControlPlane).ToList();
        if (controlPlanes.Count > 0)
        {
            await backup.SaveAsync(cancellationToken);
        }

        foreach (var action in controlPlanes)
        {
            await quorum.AwaitAsync(nodes[action.Target], cancellationToken);
            await UpgradeNodeAsync(action, cancellationToken);
            await quorum.AwaitReturnAsync(nodes[action.Target], cancellationToken);
        }

        await MaxUnavailable.ForWorkersAsync(
            actions.Where(action => nodes[action.Target].Role == NodeRole.Worker),
            desired,
            clock.Options,
            UpgradeNodeAsync,
            cancellationToken
        );

        async ValueTask UpgradeNodeAsync(PlannedAction action, CancellationToken token) =>
            await upgrade.RunAsync(nodes[action.Target], action, token);
    }

    /// <summary>Where this run found every control plane blank there is no quorum to lose and no pod to move.</summary>
    private bool HasNoCluster() =>
        latest.Local.Bootstrap is null or { Node: null, Confirmed: false }
        && desired.Spec.ControlPlanes.All(node => latest.Blank.Contains(node.Name));
}
