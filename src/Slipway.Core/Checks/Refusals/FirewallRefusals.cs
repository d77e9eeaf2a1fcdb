using Slipway.Core.Configs;
using Slipway.Core.Configs.Final;

namespace Slipway.Core.Refusals;

/// <summary>
/// Talos' firewall knows nodes by the addresses in their configs. Where kubelet or etcd use others, such as private ones by DHCP, their
/// ports would be closed to them.
/// </summary>
internal static class FirewallRefusals
{
    private static readonly PortRange[] s_kubelet = [new(4240, 4240), new(10250, 10250)];

    private static readonly PortRange[] s_etcd = [new(2379, 2380)];

    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        FindClosed(desired, observed)
            .Where(closed => !closed.IsClosedNow)
            .Select(closed => new ChangeRefusal(
                [closed.Node],
                $"Talos' firewall would be closed to {closed.Peer.Description}",
                "the address in the spec, or a rule for it",
                closed.Peer.Address,
                closed.Peer.Hint
            ));

    /// <summary>A new cluster may have its firewall before anybody knows these addresses.</summary>
    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        FindClosed(desired, observed)
            .Where(closed => closed.IsClosedNow)
            .GroupBy(closed => closed.Peer, closed => closed.Node)
            .Select(group =>
                $"{group.First()}{(group.Skip(1).Any() ? $" and {group.Count() - 1} more nodes" : "")}: Talos' firewall is closed to "
                + $"{group.Key.Description}; {group.Key.Hint}"
            );

    private static IEnumerable<(string Node, Peer Peer, bool IsClosedNow)> FindClosed(DesiredState desired, ObservedState observed)
    {
        var known = NodeAddresses.Collect(desired.Spec.Nodes).ToHashSet(StringComparer.Ordinal);
        var peers = desired
            .ActiveNodes.SelectMany(node => Peers(desired, observed, node))
            .Where(peer => Cidrs.Single(peer.Address) is { } range && !known.Contains(range))
            .ToList();
        foreach (var node in peers.Count > 0 ? desired.ActiveNodes : [])
        {
            var wanted = FirewallAccess.Read(desired, node);
            var others = peers.Where(peer => peer.Name != node.Name && (!peer.IsEtcd || node.Role == NodeRole.ControlPlane));
            if (others.FirstOrDefault(peer => IsClosed(wanted, peer)) is { } closed)
            {
                yield return (node.Name, closed, IsClosed(Running(desired, observed, node), closed));
            }
        }
    }

    /// <summary>A node that Kubernetes does not know yet will choose among the leases that it has now.</summary>
    private static IEnumerable<Peer> Peers(DesiredState desired, ObservedState observed, NodeSpec node)
    {
        var network = desired.Spec.NetworkOf(node);
        if (network.UsesDhcp && observed.Nodes.GetValueOrDefault(node.Name) is { } seen)
        {
            network = LiveNetwork.WithLeases(network, seen, node.Address);
        }

        var kubelet = observed.Cluster.NodeFor(node)?.InternalAddresses ?? [.. network.KubeletAddresses.Select(address => $"{address}")];
        var etcd = node.Role == NodeRole.ControlPlane ? network.EtcdAddresses : [];
        return
        [
            .. kubelet.Select(address => new Peer(node.Name, address, IsEtcd: false)),
            .. etcd.Select(address => new Peer(node.Name, $"{address}", IsEtcd: true)),
        ];
    }

    private static FirewallAccess? Running(DesiredState desired, ObservedState observed, NodeSpec node) =>
        observed.Nodes.GetValueOrDefault(node.Name) is { } seen && ConfigPlanner.Start(seen, desired.Configs[node.Name]) is { } live
            ? FirewallAccess.Read(desired.Spec, live)
            : null;

    private static bool IsClosed(FirewallAccess? access, Peer peer) =>
        access is not null && !(peer.IsEtcd ? s_etcd : s_kubelet).All(port => access.Admits(Cidrs.Single(peer.Address)!, "tcp", port));

    private sealed record Peer(string Name, string Address, bool IsEtcd)
    {
        public string Description => $"{Name}, which has the address {Address} in {(IsEtcd ? "etcd" : "Kubernetes")}";

        public string Hint =>
            $"name that network as privateInterface, open {(IsEtcd ? "2379-2380" : "4240 and 10250")}/tcp to it with a NetworkRuleConfig "
            + "in patches.all, or set policies.hostFirewall: false";
    }
}
