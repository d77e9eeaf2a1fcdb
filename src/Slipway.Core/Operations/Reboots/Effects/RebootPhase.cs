using Slipway.Core.Guard.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Rollouts;
using Slipway.Core.Upgrades;
using Slipway.Core.Upgrades.Effects;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Reboots.Effects;

/// <summary>Connects to the chosen nodes and reboots them.</summary>
/// <param name="otherEntry">The system from before the last upgrade; null to boot the current system.</param>
internal sealed class RebootPhase(
    IReadOnlyCollection<string> nodes,
    OtherBootEntry? otherEntry,
    LocalFacts local,
    KubernetesFacts kubernetes,
    NodeConnector connector,
    Rollout rollout,
    NodeShutdownRequest request,
    UpgradeMarks marks,
    DataGuard guard,
    ITalosFleet fleet,
    DesiredState desired,
    IFacts latest,
    RunLog log,
    RunOptions options
) : Phase, INodeChanger
{
    public static RebootPhase For(RunContext run, IReadOnlyCollection<string> nodes, OtherBootEntry? otherEntry) =>
        new(
            nodes,
            otherEntry,
            LocalFacts.For(run),
            KubernetesFacts.For(run),
            NodeConnector.For(run),
            Rollout.For(run, ValidatorGate.For(run)),
            NodeShutdownRequest.For(run),
            UpgradeMarks.For(run),
            DataGuard.For(run),
            run.Ports.Fleet,
            run.Wanted,
            run.Facts,
            run.Log,
            run.Options
        );

    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        await kubernetes.ObserveAsync(cancellationToken);
        await connector.ReachAsync(desired.ActiveNodes.Where(node => nodes.Contains(node.Name)), cancellationToken);
    }

    public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (!latest.Cluster.ApiReady && !options.Drain.Skip)
        {
            throw new SlipwayException(
                FailureReason.Unsafe,
                "nothing was rebooted: the Kubernetes API does not respond, so no node can be drained"
            )
            {
                Expected = "the Kubernetes API is ready",
                Found = latest.Cluster.Gaps.Kubernetes,
                Hint = "'slipway status' shows the control planes; --no-drain reboots nodes with whatever runs on them",
            };
        }

        return rollout.RunAsync(actions, this, cancellationToken);
    }

    public async Task<NodeChange?> BeginAsync(
        NodeSpec node,
        PlannedAction action,
        NodeObservation before,
        CancellationToken cancellationToken
    )
    {
        var wasCordoned = latest.Cluster.NodeFor(node) is { IsCordoned: true, IsCordonedByUs: true };
        return new()
        {
            Stage = token => guard.CheckRebootAsync(node, action, token),
            Act = token => RequestRebootAsync(node, before, token),
            Expected = "the node is running again",
            BootsAnotherSystem = otherEntry is not null,
            Check = CheckAsync,
        };

        // This check is less strict than an upgrade's. A plain reboot does not expect an upgrade that the spec has and no run has applied,
        // and a boot rollback only warns if the previous system lacks something that the spec requires.
        async Task CheckAsync(NodeObservation seen, CancellationToken token)
        {
            if (otherEntry is not null)
            {
                await CheckOtherSystemAsync(node, otherEntry, before, seen, token);
            }
            else if (wasCordoned && UpgradeResult.FindLacks(desired.Spec, node, seen, latest.Local) is { } lacks)
            {
                // An interrupted upgrade may have cordoned the node without recording the upgrade, so refuse if the booted system lacks
                // required extensions or kernel arguments.
                throw BootLosses.Refuse(node, lacks);
            }
        }
    }

    private Task RequestRebootAsync(NodeSpec node, NodeObservation before, CancellationToken cancellationToken)
    {
        if (otherEntry is null)
        {
            return request.StepAsync(node, before, "reboot", () => fleet.Node(node).RebootAsync(CancellationToken.None), cancellationToken);
        }

        return request.StepAsync(
            node,
            before,
            "boot the other system",
            () => fleet.Node(node).RollbackAsync(CancellationToken.None),
            cancellationToken
        );
    }

    private async Task CheckOtherSystemAsync(
        NodeSpec node,
        OtherBootEntry other,
        NodeObservation before,
        NodeObservation seen,
        CancellationToken cancellationToken
    )
    {
        if (BootLosses.Find(desired.Spec, node, before, seen, held: null) is { } lost)
        {
            log.Notice($"with its other system, {lost}", warning: true);
        }

        if (!BootRollback.Verify(node, other, before, seen))
        {
            log.Notice($"{node.Name}: whether it booted its other system is unknown: it tells nothing in which they differ", warning: true);
        }

        if (other.System is not null && LastUpgrade.Find(before, latest.Local) is { } last)
        {
            await marks.UpdateAsync(node, MarkRolledBack(last, other, before), seen, cancellationToken);
        }
        else if (latest.Local.Upgraded.GetValueOrDefault(node.Name) is { } record)
        {
            marks.Note(node.Name, record.Swap());
        }
    }

    private static UpgradeMark MarkRolledBack(LastUpgrade last, OtherBootEntry other, NodeObservation before)
    {
        if (last.Progress == UpgradeProgress.RunsNew)
        {
            return last.Mark with { IsLeft = true, New = BootedSystem.From(before) with { HasFailed = last.RunsFailed } };
        }

        // The operator may have chosen the previous system in the boot menu. Keep the upgrade record unchanged, so that it still shows that
        // the new image did not boot.
        if (last.Progress == UpgradeProgress.RunsFormer && other.IsRunning)
        {
            return last.Mark;
        }

        // An image that was never tried must not be recorded as having failed to boot.
        return last.Mark with
        {
            IsLeft = other.IsRunning,
            IsWritten = !other.IsRunning,
        };
    }
}
