using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;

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
                // A wiped machine has a new key. Only its marks tell it from a stranger.
                var blank = await fleet.Node(node with { MaintenanceFingerprint = null }).ObserveAsync(depth, token);
                seen = blank.Mode == NodeMode.Maintenance ? seen with { Unconfirmed = blank } : seen;
            }

            latest.Nodes[node.Name] = seen;
        });
    }

    /// <summary>Members as the first control plane that serves etcd lists them; null when none does.</summary>
    public Task ObserveEtcdAsync(CancellationToken cancellationToken) => ObserveEtcdAsync(desired.ActiveControlPlanes, cancellationToken);

    /// <inheritdoc cref="ObserveEtcdAsync(CancellationToken)"/>
    public async Task ObserveEtcdAsync(IEnumerable<NodeSpec> controlPlanes, CancellationToken cancellationToken)
    {
        controlPlanes = [.. controlPlanes];
        IReadOnlyList<EtcdMember>? members = null;
        string? problem = null;
        var isLate = controlPlanes.Any(node => latest.Nodes.GetValueOrDefault(node.Name)?.Failure?.IsLate == true);
        foreach (var node in controlPlanes.Where(node => latest.Nodes.GetValueOrDefault(node.Name)?.Mode == NodeMode.Configured))
        {
            try
            {
                members = await fleet.Node(node).EtcdMembersAsync(local: false, cancellationToken);
                if (members.Count > 0)
                {
                    break;
                }
            }
            catch (SlipwayException error)
            {
                // etcd does not run there (yet); another control plane may know.
                problem = error.IsLate || problem is null ? LateAnswer.Describe(error) : problem;
                isLate |= error.IsLate;
            }
        }

        latest.Cluster = latest.Cluster with
        {
            Etcd = members,
            IsEtcdLate = isLate && members is null,
            Gaps = latest.Cluster.Gaps with { Etcd = members is null ? problem : null },
        };
    }

    /// <summary>Members, and how each of them is: what <see cref="QuorumRule"/> asks for.</summary>
    public async Task ObserveEtcdHealthAsync(IEnumerable<NodeSpec> controlPlanes, CancellationToken cancellationToken)
    {
        controlPlanes = [.. controlPlanes];
        var up = controlPlanes.Where(node => latest.Nodes.GetValueOrDefault(node.Name)?.Mode == NodeMode.Configured).ToList();
        await ObserveEtcdAsync(controlPlanes, cancellationToken);
        var health = await EtcdSurvey.AskAsync(fleet, up, cancellationToken);
        latest.Cluster = latest.Cluster with { EtcdNodes = health.Nodes };
    }
}
