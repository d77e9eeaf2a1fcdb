using System.Net;
using Slipway.Core.Configs;
using Slipway.Core.Doctor;

namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses to move etcd or the kubelet to a network that other nodes lack. Nodes change one at a time, so the first node to move would be
/// cut off from the other etcd members, and its pods from all other pods.
/// </summary>
internal static class AddressRefusals
{
    private const string TwoSteps =
        "go in two steps: add the links while network.privateCIDRs lists the networks in use now, and run 'slipway up'; "
        + "then remove that key, and run it again";

    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed)
    {
        var members = new LiveMembers(desired, observed);
        var running = desired
            .ActiveNodes.Select(node => (Node: node, Seen: observed.Nodes.GetValueOrDefault(node.Name)))
            .Where(pair => pair.Seen is { Mode: NodeMode.Configured, Config: not null })
            .Select(pair => (pair.Node, Seen: pair.Seen!))
            .ToList();
        foreach (var (node, seen) in running.Where(pair => pair.Seen.Config!.Reveal() != desired.Configs[pair.Node.Name].Reveal()))
        {
            var now = LiveNetwork.Read(seen, NodeDetail.Nothing, FirewallConfig.Read(seen.Config!).Settings, node.Address);
            var wanted = members.ChooseSubnets(node).ApplyTo(desired.Spec.NetworkOf(node), node.Address);
            var etcdMove = node.Role == NodeRole.ControlPlane ? FindMove(now.EtcdAddresses, wanted.EtcdAddresses) : null;
            var move = etcdMove ?? FindMove(now.KubeletAddresses, wanted.KubeletAddresses);
            if (move is null)
            {
                continue;
            }

            var service = etcdMove is null ? "kubelet" : "etcd";
            var (from, to) = move.Value;
            if (running.Find(other => other.Node.Name != node.Name && Lacks(other.Node, Addresses(other.Seen), to)).Node is { } peer)
            {
                yield return Refuse($"{peer.Name} does not have yet", TwoSteps);
            }
            else if (desired.LeftOut.FirstOrDefault(other => Lacks(other, KnownAddresses(other), to)) is { } unseen)
            {
                yield return Refuse(
                    $"{unseen.Name}, which this run leaves out, may not have yet",
                    NextStep.Run(AdvisedCommand.Up).Append($" without --node, while all nodes respond. If they lack it, {TwoSteps}")
                );
            }

            ChangeRefusal Refuse(string lack, NextStep hint) =>
                new(
                    [node.Name],
                    $"{service} would move to a network that {lack}, and lose the nodes that have not moved",
                    $"{from} until all nodes have the new network",
                    $"{to}",
                    hint
                );
        }

        // If a node was not observed, its addresses are known only from the spec and from its Kubernetes Node.
        List<string> KnownAddresses(NodeSpec node) => [node.Address, .. observed.Cluster.NodeFor(node)?.InternalAddresses ?? []];

        // True if the node's route to the address uses a link that does not yet have any of the static addresses that the spec gives it.
        bool Lacks(NodeSpec node, List<string> has, IPAddress address) =>
            desired.Spec.NetworkOf(node).RouteTo(address)?.Link is { Addresses.Count: > 0 } link
            && has.Count > 0
            && !has.Select(NetworkSettings.ParseRange).Any(live => link.Addresses.Any(own => own.Address.Equals(live?.Address)));
    }

    private static List<string> Addresses(NodeObservation seen) => [.. seen.Links.SelectMany(link => link.Addresses)];

    private static (IPAddress From, IPAddress To)? FindMove(IReadOnlyList<IPAddress> now, IReadOnlyList<IPAddress> wanted) =>
        now is [var from, ..] && wanted is [var to, ..] && !wanted.Contains(from) ? (from, to) : null;
}
