namespace Slipway.Core.Guard.Effects;

/// <summary>
/// Finds control planes that Talos' cluster discovery lists and the spec lacks. Without a quorum, etcd cannot list its members, so this is
/// the only sign of them. Discovery lists a node for 30 minutes, even after its removal.
/// </summary>
internal sealed class DiscoveredControlPlanes(ITalosFleet fleet, ClusterSpec spec, IReadOnlyList<NodeSpec> witnesses)
{
    public static DiscoveredControlPlanes For(RunContext run)
    {
        var running = run.Wanted.ActiveControlPlanes.Where(node => run.Facts.Nodes[node.Name].Mode == NodeMode.Configured);
        return new(run.Ports.Fleet, run.Desired.Spec, [.. running]);
    }

    public async Task<List<UnknownControlPlane>> FindUnknownAsync(CancellationToken cancellationToken)
    {
        var known = spec.Nodes.Select(node => node.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        List<UnknownControlPlane> found = [];
        foreach (var witness in witnesses)
        {
            var names = await fleet.Node(witness).DiscoveredControlPlanesAsync(cancellationToken);
            foreach (var name in names.Where(known.Add))
            {
                found.Add(await ProbeAsync(witness, name, cancellationToken));
            }
        }

        return found;
    }

    private async Task<UnknownControlPlane> ProbeAsync(NodeSpec witness, string name, CancellationToken cancellationToken)
    {
        var node = witness.ForAnyMachineAt(witness.Address) with { Name = name };
        var addresses = await fleet.Node(witness).DiscoveredAddressesAsync(name, cancellationToken);
        foreach (var address in addresses)
        {
            node = node with { Address = address };
            var seen = await fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
            if (seen.Mode == NodeMode.Configured && !DataLossRules.IsCalledOtherwise(node, seen))
            {
                return new(node, Responds: true);
            }
        }

        return new(node, Responds: addresses.Count > 0 ? false : null);
    }
}

/// <param name="Responds">Null if discovery knows no address of the node.</param>
internal sealed record UnknownControlPlane(NodeSpec Node, bool? Responds);
