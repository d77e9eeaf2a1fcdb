using Slipway.Core.Configs;
using Slipway.Core.Configs.Final;
using Slipway.Core.Guard;

namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses Talos firewall rules that would block members of the running cluster. The rules list the addresses in the spec, which may lack a
/// node, have a typo, or miss an address that the kubelet or etcd got from DHCP.
/// </summary>
internal static class FirewallRefusals
{
    private static readonly PortRange[] s_kubelet = [new(4240, 4240), new(10250, 10250)];

    private static readonly PortRange[] s_etcd = [new(2379, 2380)];

    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        FindClosed(desired, observed, ListPeersOutsideSpec(desired, observed).FindAll(peer => !peer.MayBeCutOff))
            .Where(closed => !closed.IsClosedNow)
            .Select(closed => new ChangeRefusal(
                [closed.Node],
                $"Talos' firewall would be closed to {closed.Peer.Description}",
                "the address in the spec, or a rule for it",
                closed.Peer.Address,
                closed.Peer.Step
            ));

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed)
    {
        var peers = ListPeersOutsideSpec(desired, observed);

        // An address that is already blocked causes only a warning, because a new cluster may get its firewall before these addresses are
        // known.
        var closed = FindClosed(desired, observed, peers.FindAll(peer => !peer.MayBeCutOff)).Where(one => one.IsClosedNow);
        var closing = FindClosed(desired, observed, peers.FindAll(peer => peer.MayBeCutOff)).Where(one => !one.IsClosedNow);
        return from one in closed.Concat(closing)
            group one.Node by (one.Peer, Verb: one.IsClosedNow ? "is" : "will be") into nodes
            let others = nodes.Skip(1).Any() ? $" and {nodes.Count() - 1} more nodes" : ""
            let peer = nodes.Key.Peer
            select $"{nodes.First()}{others}: Talos' firewall {nodes.Key.Verb} closed to {peer.Description}; {peer.Step}";
    }

    /// <summary>Lists the addresses of kubelets and etcd members that no node has in the spec.</summary>
    private static List<Peer> ListPeersOutsideSpec(DesiredState desired, ObservedState observed)
    {
        var known = NodeAddresses.Collect(desired.Spec.Nodes).ToHashSet(StringComparer.Ordinal);
        var peers = desired
            .Spec.Nodes.SelectMany(node => Peers(desired, observed, node).Concat(ListRecorded(desired, observed.Cluster, node)))
            .Concat(ListUnlisted(desired, observed.Cluster))
            .Concat(ListOtherSystems(desired, observed.Cluster));
        return [.. peers.Where(peer => Cidrs.Single(peer.Address) is { } range && !known.Contains(range))];
    }

    private static IEnumerable<(string Node, Peer Peer, bool IsClosedNow)> FindClosed(
        DesiredState desired,
        ObservedState observed,
        List<Peer> peers
    )
    {
        foreach (var node in peers.Count > 0 ? desired.ActiveNodes : [])
        {
            var wanted = FirewallAccess.Read(desired, node);
            var others = peers.Where(peer => peer.Name != node.Name && (!peer.IsEtcd || node.Role == NodeRole.ControlPlane));
            var closed = others.Where(peer => IsClosed(wanted, peer)).ToList();
            if (closed.Count > 0)
            {
                var running = Running(desired, observed, node);
                var cutOff = closed.Find(peer => !IsClosed(running, peer));
                yield return (node.Name, cutOff ?? closed[0], IsClosedNow: cutOff is null);
            }
        }
    }

    /// <summary>
    /// Lists the addresses of a node's kubelet and etcd. A node that is not registered in Kubernetes yet will choose among its current DHCP
    /// leases.
    /// </summary>
    private static IEnumerable<Peer> Peers(DesiredState desired, ObservedState observed, NodeSpec node)
    {
        var seen = observed.Nodes.GetValueOrDefault(node.Name);
        var registered = observed.Cluster.NodeFor(node);
        var isGone = registered is { IsLost: true } && seen is not { Mode: NodeMode.Configured };
        var isForeign = seen is { Mode: NodeMode.Configured } && new NodeBinding(node, seen, observed.Cluster).ForeignNode is not null;
        if (isGone || (isForeign && !DataLossRules.IsCalledOtherwise(node, seen)))
        {
            registered = null;
        }

        var network = desired.Spec.NetworkOf(node);
        if (network.UsesDhcp && seen is not null)
        {
            network = LiveNetwork.WithLeases(network, seen, node.Address);
        }

        var kubelet = registered?.InternalAddresses ?? [.. network.KubeletAddresses.Select(address => $"{address}")];
        var etcd = node.Role == NodeRole.ControlPlane ? network.EtcdAddresses : [];
        var isAtItsAddress = seen is { Mode: NodeMode.Configured } && !DataLossRules.IsCalledOtherwise(node, seen);
        var isElsewhere = registered is { Ready: true } && !isAtItsAddress;
        return
        [
            .. kubelet.Select(address => new Peer(
                node.Name,
                address,
                IsEtcd: false,
                isElsewhere ? SuggestAddress(node, address) : SuggestRule("4240 and 10250")
            )),
            .. etcd.Select(address => new Peer(node.Name, $"{address}", IsEtcd: true, SuggestRule("2379-2380"))),
        ];
    }

    /// <summary>
    /// Lists the node's addresses as recorded in etcd and Kubernetes. An outdated spec may have the address of a replaced machine instead.
    /// </summary>
    private static IEnumerable<Peer> ListRecorded(DesiredState desired, ClusterObservation cluster, NodeSpec node)
    {
        var registered = cluster.NodeFor(node);
        var member = cluster.Etcd?.FirstOrDefault(member => member.Hostname == node.Name);

        // Allow cutting off a lost etcd member in a run that is limited to selected steps. Otherwise, with two dead members, removing one
        // would be refused because of the other.
        var mayCutOffMember = registered is { IsLost: true } && desired.Steps is not null;
        foreach (var address in member?.PeerAddresses ?? [])
        {
            yield return new(node.Name, address, IsEtcd: true, SuggestAddress(node, address)) { MayBeCutOff = mayCutOffMember };
        }

        foreach (var address in registered is { IsLost: true } ? registered.InternalAddresses : [])
        {
            yield return new(node.Name, address, IsEtcd: false, SuggestAddress(node, address)) { MayBeCutOff = true };
        }
    }

    /// <summary>Lists the Nodes and etcd members that the spec lacks.</summary>
    private static IEnumerable<Peer> ListUnlisted(DesiredState desired, ClusterObservation cluster)
    {
        foreach (var leftover in Leftovers.Describe(desired.Spec, cluster))
        {
            var member = cluster.Etcd?.FirstOrDefault(member => member.Hostname == leftover.Name);

            // Allow cutting off a lost etcd member in a run that is limited to selected steps. Otherwise, with two dead members, removing
            // one would be refused because of the other.
            var mayBeCutOff = cluster.LostNodes.Contains(leftover.Name) && (member is null || desired.Steps is not null);
            var step = new NextStep($"the spec lacks {leftover.Name}: use the current spec").Or(leftover.Step, ", or ");
            foreach (var address in cluster.Nodes?.FirstOrDefault(node => node.Name == leftover.Name)?.InternalAddresses ?? [])
            {
                yield return new(leftover.Name, address, IsEtcd: false, step) { MayBeCutOff = mayBeCutOff };
            }

            foreach (var address in member?.PeerAddresses ?? [])
            {
                yield return new(leftover.Name, address, IsEtcd: true, step) { MayBeCutOff = mayBeCutOff };
            }
        }
    }

    private static IEnumerable<Peer> ListOtherSystems(DesiredState desired, ClusterObservation cluster) =>
        from node in (cluster.Nodes ?? []).Where(node => node.RunsOtherSystem)
        where desired.Spec.Nodes.All(listed => listed.Name != node.Name)
        from address in node.InternalAddresses
        let step = $"{node.Name} does not run Talos, so the spec cannot list it: open its ports with a NetworkRuleConfig in patches.all "
            + "(4240 and 10250/tcp, and the tunnel's UDP port if there is one), or set policies.hostFirewall: false"
        select new Peer(node.Name, address, IsEtcd: false, step) { MayBeCutOff = node.IsLost };

    private static NextStep SuggestAddress(NodeSpec node, string address) =>
        NextStep.Do(
            new ManualStep.EditSpec(node.Name, "address", address),
            $"if {node.Name} was replaced, use the current spec; otherwise correct the address of {node.Name} in the spec to {address}"
        );

    private static NextStep SuggestRule(string ports) =>
        $"name that network as privateInterface, open {ports}/tcp to it with a NetworkRuleConfig in patches.all, or set "
        + "policies.hostFirewall: false";

    private static FirewallAccess? Running(DesiredState desired, ObservedState observed, NodeSpec node) =>
        observed.Nodes.GetValueOrDefault(node.Name) is { } seen && ConfigPlanner.Start(seen, desired.Configs[node.Name]) is { } live
            ? FirewallAccess.Read(desired.Spec, live)
            : null;

    private static bool IsClosed(FirewallAccess? access, Peer peer) =>
        access is not null && !(peer.IsEtcd ? s_etcd : s_kubelet).All(port => access.Admits(Cidrs.Single(peer.Address)!, "tcp", port));

    private sealed record Peer(string Name, string Address, bool IsEtcd, NextStep Step)
    {
        /// <summary>
        /// True if blocking this peer causes only a warning instead of a refusal. Set for machines that Kubernetes considers lost.
        /// </summary>
        public bool MayBeCutOff { get; init; }

        public string Description => $"{Name}, which has the address {Address} in {(IsEtcd ? "etcd" : "Kubernetes")}";
    }
}
