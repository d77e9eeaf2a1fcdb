using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;

namespace Slipway.Core.Observing.Effects;

/// <summary>Gathers node facts over the Talos API. Changes nothing.</summary>
internal sealed class NodeFacts(ITalosFleet fleet, DesiredState desired, FactStore latest, RunClock clock)
{
    private IReadOnlyDictionary<string, NodeObservation>? Away { get; init; }

    public static NodeFacts For(RunContext run) => new(run.Ports.Fleet, run.Wanted, run.Facts, run.Clock) { Away = run.AwayNodes };

    public async Task ObserveAsync(IEnumerable<NodeSpec> nodes, ObservationDepth depth, CancellationToken cancellationToken)
    {
        await Parallel.ForEachAsync(nodes, clock.Parallel(cancellationToken), async (node, token) =>
        {
            var seen = Away?.GetValueOrDefault(node.Name) ?? await fleet.Node(node).ObserveAsync(depth, token);
            if (seen is { Mode: NodeMode.Unreachable, IsBlank: true } && depth == ObservationDepth.Full)
            {
                // A wiped machine has a new key, so its fingerprint does not match. Observe it again without the fingerprint, to read the
                // hardware identity that shows whether it is the node's machine.
                var blank = await fleet.Node(node with { MaintenanceFingerprint = null }).ObserveAsync(depth, token);
                if (blank.Mode == NodeMode.Maintenance)
                {
                    seen = seen with { Unconfirmed = blank };
                }
            }

            latest.Nodes[node.Name] = seen;
        });
    }

    /// <summary>Observes the members of the current etcd cluster, and the state of etcd on each control plane.</summary>
    public Task ObserveEtcdAsync(CancellationToken cancellationToken) => ObserveEtcdAsync(desired.ActiveControlPlanes, cancellationToken);

    /// <inheritdoc cref="ObserveEtcdAsync(CancellationToken)"/>
    public async Task ObserveEtcdAsync(IEnumerable<NodeSpec> controlPlanes, CancellationToken cancellationToken)
    {
        controlPlanes = [.. controlPlanes];
        var running = controlPlanes.Where(node => latest.Nodes.GetValueOrDefault(node.Name)?.Mode == NodeMode.Configured).ToList();
        var health = await EtcdSurvey.AskAsync(fleet, running, cancellationToken);
        var isLate = health.IsLate || controlPlanes.Any(node => latest.Nodes.GetValueOrDefault(node.Name)?.Failure?.IsLate == true);
        var notAsked = latest.Cluster.StaleMembers.Except(controlPlanes.Select(node => node.Name));
        latest.Cluster = latest.Cluster with
        {
            Etcd = health.Members,
            EtcdNodes = health.Nodes,
            IsEtcdLate = isLate && health.Members is null,
            IsEtcdSplit = health.IsSplit,
            StaleMembers = [.. health.StaleMembers, .. notAsked],
            Gaps = latest.Cluster.Gaps with { Etcd = health.Members is null ? DescribeGap(health) : null },
        };
    }

    private static string? DescribeGap(EtcdHealth health)
    {
        if (health.IsSplit)
        {
            return "the control planes belong to two etcd clusters";
        }

        var node = health.Nodes.OrderByDescending(answer => answer.IsLate).FirstOrDefault();
        return node is null ? null : $"{node.Node}: {LateAnswer.Describe(node.Problem ?? $"etcd reports: {node.Role}", node.IsLate)}";
    }
}
