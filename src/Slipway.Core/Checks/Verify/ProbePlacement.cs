namespace Slipway.Core.Evidence;

/// <summary>The nodes on which 'verify' runs its probe pods. Healthy nodes, which are Ready and reachable, come first.</summary>
internal sealed record ProbePlacement
{
    /// <summary>The first node whose RPC port is tested.</summary>
    public required NodeSpec RpcTarget { get; init; }

    /// <summary>
    /// The node of the pod that tests DNS, Services and egress. A validator node is preferred, because its firewalls can cut off its own
    /// pods.
    /// </summary>
    public required NodeSpec Client { get; init; }

    /// <summary>
    /// The node of the pod that the client connects to. It is the client's node only in a single-node cluster, because local traffic does
    /// not test the network.
    /// </summary>
    public required NodeSpec Server { get; init; }

    public required NodeSpec Jupiter { get; init; }

    /// <summary>
    /// The node of the pod that makes the connections that policies must deny. Validator nodes are avoided, so that the packets reach them
    /// through a NIC.
    /// </summary>
    public required NodeSpec Outsider { get; init; }

    /// <summary>A healthy node other than <see cref="Client"/> and <see cref="Server"/>; null if there is none.</summary>
    public NodeSpec? ThirdNode { get; init; }

    public static ProbePlacement Choose(ClusterSpec spec, ObservedState observed)
    {
        var cluster = observed.Cluster;
        var healthyFirst = spec.Nodes.OrderByDescending(IsReady).ThenByDescending(IsReachable);
        var target = healthyFirst.FirstOrDefault(ValidatorNodes.Contains) ?? spec.Nodes.LastOrDefault(IsHealthy, spec.Nodes[^1]);
        var schedulableFirst = healthyFirst.ThenByDescending(IsSchedulable).ThenByDescending(node => node.Role == NodeRole.Worker);
        var client = schedulableFirst.ThenByDescending(ValidatorNodes.Contains).ThenBy(node => node == target).First();
        var server = client != target && IsHealthy(target) ? target : schedulableFirst.FirstOrDefault(node => node != client, client);
        return new ProbePlacement
        {
            RpcTarget = target,
            Client = client,
            Server = server,
            Jupiter = schedulableFirst.ThenBy(node => node == target).First(),
            Outsider = healthyFirst.ThenBy(node => node == target).ThenBy(ValidatorNodes.Contains).First(),
            ThirdNode = spec.Nodes.Where(node => node != client && node != server && IsHealthy(node)).MinBy(ValidatorNodes.Contains),
        };

        bool IsHealthy(NodeSpec node) => IsReady(node) && IsReachable(node);

        bool IsReady(NodeSpec node) => cluster.NodeFor(node) is { Ready: true };

        // Kubernetes still reports a node as Ready for some time after it has failed.
        bool IsReachable(NodeSpec node) => observed.Nodes.GetValueOrDefault(node.Name) is { Mode: NodeMode.Configured };

        bool IsSchedulable(NodeSpec node) =>
            cluster.NodeFor(node) is { IsCordoned: false } live && !live.Taints.Any(taint => taint.IsBinding);
    }
}
