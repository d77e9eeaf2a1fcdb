using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Running;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// Whether etcd still is as the plan showed it. A restore mostly begins without an API, and so without the lease that would tell of another
/// run: that one may have restored etcd since.
/// </summary>
/// <param name="planned">etcd as the plan showed it.</param>
internal sealed class RestoreGuard(
    PlannedEtcd planned,
    NodeFacts nodes,
    ITalosFleet fleet,
    EtcdBackup backup,
    DesiredState desired,
    IFacts latest
)
{
    public static RestoreGuard For(RunContext run, PlannedEtcd planned) =>
        new(planned, NodeFacts.For(run), run.Ports.Fleet, EtcdBackup.For(run), run.Wanted, run.Facts);

    public async Task BackUpAsync(CancellationToken cancellationToken)
    {
        if ((await EtcdSurvey.AskAsync(fleet, [.. desired.Spec.ControlPlanes], cancellationToken)).HasQuorum)
        {
            // This snapshot undoes a restore from the wrong file.
            await backup.SaveAsync(cancellationToken);
        }
    }

    /// <exception cref="SlipwayException">Unsafe.</exception>
    public async Task ThrowIfChangedAsync(CancellationToken cancellationToken)
    {
        await nodes.ObserveAsync(desired.Spec.ControlPlanes, ObservationDepth.Full, cancellationToken);
        var changed = desired.Spec.ControlPlanes.FirstOrDefault(node => HasChanged(planned.Nodes[node.Name], latest.Nodes[node.Name]));
        var hasQuorum = (await EtcdSurvey.AskAsync(fleet, [.. desired.Spec.ControlPlanes], cancellationToken)).HasQuorum;
        if (changed is not null || (hasQuorum && !planned.HasQuorum))
        {
            throw new SlipwayException(FailureReason.Unsafe, "etcd has changed since the plan was made, so no data were deleted")
            {
                Node = changed?.Name,
                Expected = "control planes and etcd as they were then",
                Found = changed is null ? "etcd has a quorum again" : $"{changed.Name} has rebooted, or is another member of etcd",
                Hint = "another run may have restored etcd: check 'slipway etcd status' before you run the same command again",
            };
        }
    }

    /// <summary>Every restore reboots the control planes. A node that was silent has told nothing to compare.</summary>
    private static bool HasChanged(NodeObservation then, NodeObservation now) =>
        (then.BootId is not null && then.BootId != now.BootId)
        || (then.EtcdMemberId is not null && now.EtcdMemberId is not null && then.EtcdMemberId != now.EtcdMemberId);
}

/// <summary>Control planes and their etcd at one moment.</summary>
internal sealed record PlannedEtcd(IReadOnlyDictionary<string, NodeObservation> Nodes, bool HasQuorum);
