using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses firewall changes that would expose a running validator's RPC, cut it off from its peers or make its next start fail. A validator
/// keeps its ports until it restarts. The check uses the policies, Cilium values and configs rather than the spec, because a rollback
/// applies previous versions of them.
/// </summary>
internal static class ValidatorPortRefusals
{
    private const string RpcHint = "keep Talos' firewall on, or first restart the validator with the argument --rpc-bind-address 127.0.0.1";

    /// <summary>Finds the refusals without duplicates, because a pod and its StatefulSet usually yield the same refusal.</summary>
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        FindAll(desired, observed).DistinctBy(refusal => refusal.ToString());

    private static IEnumerable<ChangeRefusal> FindAll(DesiredState desired, ObservedState observed)
    {
        foreach (var (node, ports, after) in Validators(desired, observed))
        {
            if (ports.OpenRpc is { } rpc && after.Admit(rpc, Transport.Tcp) && IsGuardedNow(desired.Spec, observed, node, rpc))
            {
                yield return new ChangeRefusal(
                    [node.Name],
                    "the validator's RPC listens on all addresses, and would be open to anyone",
                    "an RPC on 127.0.0.1, or a firewall before it",
                    $"neither enforced policies nor Talos' firewall before port {rpc} afterwards",
                    RpcHint
                );
            }

            if (
                ports.CheckedRpc is { } announced
                && !(after.Admit(announced, Transport.Tcp) && after.Admit(announced + 1, Transport.Tcp))
                && !IsGuardedNow(desired.Spec, observed, node, announced)
            )
            {
                yield return new ChangeRefusal(
                    [node.Name],
                    "the validator announces its RPC, and would exit at its next start because its entrypoints cannot reach it",
                    $"a private RPC, or the ports {announced} and {announced + 1} open to everybody",
                    "policies or a Talos firewall that close these ports",
                    "first restart the validator with --private-rpc, and without --public-rpc-address; until then, "
                        + "policies.hostFirewall: false keeps Talos' firewall off. To keep the RPC public, admit everybody to both ports "
                        + "with a NetworkRuleConfig in a config patch, and do not enforce the policies"
                );
            }

            var closed = ports.Peers.FirstOrDefault(peers =>
                !after.Admit(peers.First, Transport.Udp) || !after.Admit(peers.Last, Transport.Udp)
            );
            if (closed is not null)
            {
                yield return new ChangeRefusal(
                    [node.Name],
                    $"the validator listens on the ports {closed.Text}, and would be cut off from its peers",
                    $"policies.gossip that includes {closed.Text}, on a validator node",
                    "policies or a Talos firewall that close some of these ports",
                    "to move a validator, widen policies.gossip to the old and the new ports and run 'slipway up'; apply a manifest with "
                        + "the new --gossip-port and --dynamic-port-range, run 'slipway validator restart', and then narrow the range"
                );
            }
        }
    }

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        Validators(desired, observed)
            .Select(one => one.Ports.OpenRpc is { } rpc ? WarnOfRpc(desired.Spec, observed, one.Node, rpc, one.After) : null)
            .OfType<string>()
            .Distinct();

    private static string? WarnOfRpc(ClusterSpec spec, ObservedState observed, NodeSpec node, int rpc, Firewalls after)
    {
        var listens = $"{node.Name}: the validator's RPC listens on all addresses";
        if (after.Admit(rpc, Transport.Tcp))
        {
            return IsGuardedNow(spec, observed, node, rpc) ? null : $"{listens}, and is open to anyone; {RpcHint}";
        }

        return !after.Talos.IsOn && LiveFirewall(spec, observed, node).IsOn
            ? $"{listens}; without Talos' firewall it is open to anyone after each boot, until Cilium has its policies; "
                + "print and apply its manifest, and run 'slipway validator restart'"
            : null;
    }

    /// <summary>
    /// Lists the deployed validators with their firewalls after the run. The spec may no longer mark their nodes as validator nodes.
    /// </summary>
    private static IEnumerable<(NodeSpec Node, ValidatorPorts Ports, Firewalls After)> Validators(
        DesiredState desired,
        ObservedState observed
    )
    {
        if (observed.Cluster.ValidatorPorts.Count == 0)
        {
            return [];
        }

        var cilium = PolicyRefusals.Enforces(desired.CiliumValues) ? new PolicySimulation(desired.Policies) : null;
        var stranger = ClusterEnds.Stranger(desired.Spec);
        return from node in desired.ActiveNodes
            join ports in observed.Cluster.ValidatorPorts on node.Name equals ports.Node
            select (
                node,
                ports,
                new Firewalls(stranger, ClusterEnds.Node(node), cilium, FirewallChain.Read(desired.Spec, desired.Configs[node.Name]))
            );
    }

    private static bool IsGuardedNow(ClusterSpec spec, ObservedState observed, NodeSpec node, int rpc)
    {
        var role = observed.Cluster.NodeFor(node)?.Labels.GetValueOrDefault(ValidatorNodes.LabelKey);
        var isSelected = role == ValidatorNodes.LabelValue || ValidatorNodes.Contains(node);
        var talos = new Firewalls(ClusterEnds.Stranger(spec), ClusterEnds.Node(node), null, LiveFirewall(spec, observed, node));
        return (isSelected && observed.Cluster.DeployedRelease is { } release && PolicyRefusals.Enforces(release.Values))
            || !talos.Admit(rpc, Transport.Tcp);
    }

    private static FirewallChain LiveFirewall(ClusterSpec spec, ObservedState observed, NodeSpec node) =>
        FirewallChain.Read(spec, observed.Nodes.GetValueOrDefault(node.Name)?.RunningConfig ?? new Sensitive(""));

    /// <summary>The firewalls between an unknown sender and a node. Cilium is null if it drops nothing.</summary>
    private sealed record Firewalls(NetworkEnd Stranger, NetworkEnd Node, PolicySimulation? Cilium, FirewallChain Talos)
    {
        public bool Admit(int port, Transport transport) =>
            Cilium?.Judge(Stranger, Node, port, transport).Outcome != PolicyOutcome.Dropped
            && Talos.Admits($"{transport}", port, $"{Stranger.Address}/32");
    }
}
