using System.ComponentModel;
using Slipway.Core.Cilium;

namespace Slipway.Core.Policies.Simulation;

/// <summary>Connections without which a cluster is lost, out of its operators' reach, or its validators fall silent.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ControlTraffic
{
    /// <summary>Asks the agents of all nodes for their flows.</summary>
    private static readonly NetworkEnd s_relay = NetworkEnd.Pod(
        CiliumPlanner.ReleaseNamespace,
        new Dictionary<string, string> { ["k8s-app"] = "hubble-relay" }
    );

    /// <summary>Learns the cluster's names from the Kubernetes API. Whether other pods need the API is for their owners to say.</summary>
    private static readonly NetworkEnd s_clusterDns = NetworkEnd.Pod(
        "kube-system",
        new Dictionary<string, string> { ["k8s-app"] = "kube-dns" }
    );

    /// <summary>The needed connections that a set of policies would drop.</summary>
    /// <returns>Such as <c>the Talos API (50000/tcp) of val-1 from operators 192.0.2.0/24: ingress denied by mine</c>.</returns>
    public static IReadOnlyList<string> FindCut(ClusterSpec spec, PolicySimulation policies) =>
        [
            .. Needed(spec, policies)
                .Concat(Sent(spec, policies))
                .Concat(Lookups(spec, policies))
                .Select(need =>
                    (need.Port, need.From, need.To, Verdict: policies.Judge(need.From, need.To, need.Port.Ports.First, need.Port.Transport))
                )
                .Where(need => need.Verdict.Outcome is PolicyOutcome.Dropped or PolicyOutcome.Audited)
                .Select(need => $"{need.Port.Name} ({need.Port.Range}) of {need.To.Name} from {need.From.Name}: {need.Verdict.Reason}"),
        ];

    /// <summary>CoreDNS may move to any node, and asks that node's resolver.</summary>
    private static IEnumerable<(TrafficPort Port, NetworkEnd From, NetworkEnd To)> Lookups(ClusterSpec spec, PolicySimulation policies) =>
        from node in ClusterEnds.KindsOfNodes(spec with { Nodes = [.. spec.Nodes.Where(node => HostDns.IsJudged(spec, node))] }, policies)
        select (TrafficTable.Dns, NetworkEnd.Pod(s_clusterDns.Namespace, s_clusterDns.Labels, node.On), node);

    /// <summary>
    /// Traffic that nodes send out of the cluster. Validators in pods are left out: nobody knows whether there are any, and a policy that
    /// closes all pods would always cut them off.
    /// </summary>
    private static IEnumerable<(TrafficPort Port, NetworkEnd From, NetworkEnd To)> Sent(ClusterSpec spec, PolicySimulation policies)
    {
        foreach (var node in ClusterEnds.KindsOfNodes(spec, policies))
        {
            yield return (TrafficTable.Dns, node, NetworkEnd.OutsideServers("name servers"));
            yield return (TrafficTable.Time, node, NetworkEnd.OutsideServers("time servers"));
            if (node.Labels.GetValueOrDefault(ValidatorNodes.LabelKey) == ValidatorNodes.LabelValue)
            {
                yield return (TrafficTable.Gossip, node, TrafficTable.Internet with { Name = "other validators" });
            }
        }
    }

    private static IEnumerable<(TrafficPort Port, NetworkEnd From, NetworkEnd To)> Needed(ClusterSpec spec, PolicySimulation policies)
    {
        var nodes = ClusterEnds.KindsOfNodes(spec, policies);
        var operators = ClusterEnds.Operators(spec);
        var tunnels = PodRouting.For(spec).Ports.Select(need => TrafficPort.Single(need.Service, need.Port, Transport.Udp)).ToList();
        foreach (var to in nodes)
        {
            // A node of the same kind is another node, too.
            var others = nodes
                .Select(node => node == to ? NetworkEnd.Node($"a node like {node.On}", node.Labels, node.HasKubernetesApi) : node)
                .ToList();
            var controlPlanes = others.Where(node => node.HasKubernetesApi).ToList();
            foreach (
                var (service, port, sources) in new (string, int, IEnumerable<NetworkEnd>)[]
                {
                    ("the Talos API", 50000, [.. operators, .. controlPlanes]),
                    ("kubelet", 10250, controlPlanes),
                    ("Cilium's health", 4240, others),
                    ("Hubble", 4244, [s_relay]),
                    ("the Kubernetes API", 6443, to.HasKubernetesApi ? [.. operators, .. others, s_clusterDns] : []),
                    ("trustd", 50001, to.HasKubernetesApi ? others : []),
                    ("etcd", 2379, to.HasKubernetesApi ? controlPlanes : []),
                    ("etcd", 2380, to.HasKubernetesApi ? controlPlanes : []),
                }
            )
            {
                foreach (var from in sources)
                {
                    yield return (TrafficPort.Single(service, port, Transport.Tcp), from, to);
                }
            }

            // All traffic of pods between nodes is inside, that of the cluster's DNS too.
            foreach (var need in tunnels.SelectMany(tunnel => others.Select(from => (tunnel, from, to))))
            {
                yield return need;
            }
        }
    }
}
