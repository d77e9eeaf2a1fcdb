using Slipway.Core.Cilium;

namespace Slipway.Core.Policies.Simulation;

/// <summary>Models where the running Cilium agents apply network policies, and in which mode.</summary>
internal sealed class LiveAgents
{
    /// <summary>The nodes that host policies can select, with the labels of their Node objects.</summary>
    private readonly Dictionary<string, NetworkEnd> _hosts = [];

    /// <summary>The nodes whose agents enforce policies although other agents are in audit mode.</summary>
    private readonly HashSet<string> _enforcing = [];

    private readonly bool _isAudit;

    public LiveAgents(ClusterSpec spec, ClusterObservation cluster)
    {
        Gap = cluster.Gaps.Release ?? cluster.Gaps.Policies ?? (cluster.ApiReady ? null : "the Kubernetes API is not ready");
        var values = cluster.RunningRelease?.Values ?? [];
        _isAudit = SuspendedPolicies.IsAudit(cluster);
        if (!CiliumPlanner.IsAudit(values))
        {
            // Only the agents of validator nodes are queried, so assume that the other agents were switched too.
            _enforcing = [.. ValidatorNodes.Find(spec).Select(node => node.Name).Except(cluster.SwitchedToAudit)];
        }

        foreach (var node in new ValueReader(values).Flag("hostFirewall/enabled") ? spec.Nodes : [])
        {
            if (cluster.NodeFor(node) is { } live)
            {
                _hosts[node.Name] = NetworkEnd.Node(node.Name, live.Labels, node.Role == NodeRole.ControlPlane);
            }
        }
    }

    /// <summary>Why the network policies or Cilium's mode are unknown; null if both were read.</summary>
    public string? Gap { get; }

    /// <summary>Returns the endpoint as policies select it; null for a node on which Cilium's host firewall does not run.</summary>
    public NetworkEnd? Identify(NetworkEnd end) =>
        end is { Kind: EndKind.Node, On: { Length: > 0 } node } ? _hosts.GetValueOrDefault(node) : end;

    public bool Audits(NetworkEnd end) => _isAudit && !_enforcing.Contains(end.On ?? "");
}
