using Slipway.Core.Etcd.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;

namespace Slipway.Core.Leaving.Effects;

/// <summary>
/// Asks again whether the cluster can do without a control plane, right before something is done that cannot be undone. Draining takes
/// minutes, and a run may have been stopped for hours, in which other control planes may have gone.
/// </summary>
internal sealed class DepartureGuard(
    Departure departure,
    ClusterSpec before,
    ClusterSpec wanted,
    NodeFacts nodes,
    EtcdBackup backup,
    IFacts latest
)
{
    private readonly NodeSpec _node = departure.Node;

    public IEnumerable<NodeSpec> Others => before.ControlPlanes.Where(other => other.Name != _node.Name);

    /// <summary>As the others list them: the node that leaves may know less than they do.</summary>
    public Task ObserveMembersAsync(CancellationToken cancellationToken) => nodes.ObserveEtcdAsync(Others, cancellationToken);

    /// <summary>Before the node leaves etcd, which is saved first.</summary>
    public async Task CheckRemovalAsync(CancellationToken cancellationToken)
    {
        await CheckAsync(DepartureRefusals.Find, cancellationToken);
        await backup.SaveAsync(cancellationToken);
    }

    /// <summary>Before the machine is wiped.</summary>
    public Task CheckWipeAsync(CancellationToken cancellationToken) =>
        _node.Role == NodeRole.ControlPlane ? CheckAsync(DepartureRefusals.FindBeforeWipe, cancellationToken) : Task.CompletedTask;

    private async Task CheckAsync(
        Func<Departure, ClusterSpec, ClusterSpec, ObservedState, ChangeRefusal?> find,
        CancellationToken cancellationToken
    )
    {
        await nodes.ObserveAsync(Others, ObservationDepth.Full, cancellationToken);
        await nodes.ObserveEtcdHealthAsync(Others, cancellationToken);
        if (find(departure, before, wanted, latest.Snapshot()) is { } refusal)
        {
            throw LeavingRun.Refuse(
                refusal,
                departure.IsDead ? "etcd was not changed"
                    : departure.SkipsDrain ? "the machine was not wiped"
                    : "the machine was not wiped, and stays cordoned until 'slipway up' uncordons it"
            );
        }
    }
}
