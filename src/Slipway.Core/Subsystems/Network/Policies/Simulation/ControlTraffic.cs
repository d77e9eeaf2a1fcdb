using System.ComponentModel;
using Slipway.Core.Cilium;

namespace Slipway.Core.Policies.Simulation;

/// <summary>The connections that the cluster, its operators and its validators cannot work without.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ControlTraffic
{
    /// <summary>Hubble Relay, which collects flows from the agents on all nodes.</summary>
    private static readonly NetworkEnd s_relay = NetworkEnd.Pod(
        CiliumPlanner.ReleaseNamespace,
        new Dictionary<string, string> { ["k8s-app"] = "hubble-relay" }
    );

    /// <summary>CoreDNS, which needs the Kubernetes API. Slipway cannot know whether other pods need it.</summary>
    private static readonly NetworkEnd s_clusterDns = NetworkEnd.Pod(
        "kube-system",
        new Dictionary<string, string> { ["k8s-app"] = "kube-dns" }
    );

    /// <summary>Describes the required connections that the policies would drop.</summary>
    /// <returns>Such as <c>the Talos API (50000/tcp) of val-1 from operators 192.0.2.0/24: ingress denied by mine</c>.</returns>
    public static IReadOnlyList<string> FindCut(ClusterSpec spec, PolicySimulation policies) =>
        [
            .. Ingress(spec, policies)
                .Concat(Egress(spec, policies))
                .Concat(Lookups(spec, policies))
                .Select(need =>
                    (need.Port, need.From, need.To, Verdict: policies.Judge(need.From, need.To, need.Port.Ports.First, need.Port.Transport))
                )
                .Where(need => need.Verdict.Outcome is PolicyOutcome.Dropped or PolicyOutcome.Audited)
                .Select(need => $"{need.Port.Name} ({need.Port.Range}) of {need.To.Name} from {need.From.Name}: {need.Verdict.Reason}"),
        ];

    /// <summary>Lists the DNS lookups from CoreDNS to each node's host resolver. CoreDNS may be scheduled on any node.</summary>
    private static IEnumerable<(TrafficPort Port, NetworkEnd From, NetworkEnd To)> Lookups(ClusterSpec spec, PolicySimulation policies) =>
        from node in ClusterEnds.KindsOfNodes(spec with { Nodes = [.. spec.Nodes.Where(node => HostDns.IsJudged(spec, node))] }, policies)
        select (TrafficTable.Dns, NetworkEnd.Pod(s_clusterDns.Namespace, s_clusterDns.Labels, node.On), node);

    /// <summary>
    /// Lists the required egress of the nodes. Validator pods are omitted: the cluster may have none, and every default-deny policy for
    /// pods would be reported as blocking them.
    /// </summary>
    private static IEnumerable<(TrafficPort Port, NetworkEnd From, NetworkEnd To)> Egress(ClusterSpec spec, PolicySimulation policies)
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

    private static IEnumerable<(TrafficPort Port, NetworkEnd From, NetworkEnd To)> Ingress(ClusterSpec spec, PolicySimulation policies)
    {
        var nodes = ClusterEnds.KindsOfNodes(spec, policies);
        var operators = ClusterEnds.Operators(spec);
        var tunnels = PodRouting.For(spec).Ports.Select(need => TrafficPort.Single(need.Service, need.Port, Transport.Udp)).ToList();
        foreach (var to in nodes)
        {
            // Each entry represents a group of similar nodes, which must also reach each other.
            var others = nodes
                .Select(node => node == to ? NetworkEnd.Node($"a node like {node.On}", node.Labels, node.HasKubernetesApi) : node)
                .ToList();
            foreach (var (port, clients) in ListServices(to, others, operators))
            {
                foreach (var from in clients)
                {
                    yield return (port, from, to);
                }
            }

            // Tunnels carry all pod traffic between nodes, including cluster DNS.
            foreach (var need in tunnels.SelectMany(tunnel => others.Select(from => (tunnel, from, to))))
            {
                yield return need;
            }
        }
    }

    private static IEnumerable<(TrafficPort Port, IReadOnlyList<NetworkEnd> Clients)> ListServices(
        NetworkEnd node,
        List<NetworkEnd> otherNodes,
        IReadOnlyList<NetworkEnd> operators
    )
    {
        var controlPlanes = otherNodes.FindAll(other => other.HasKubernetesApi);
        yield return (Tcp("the Talos API", 50000), [.. operators, .. controlPlanes]);
        yield return (Tcp("kubelet", 10250), controlPlanes);
        yield return (Tcp("Cilium's health", 4240), otherNodes);
        yield return (Tcp("Hubble", 4244), [s_relay]);
        if (node.HasKubernetesApi)
        {
            yield return (Tcp("the Kubernetes API", 6443), [.. operators, .. otherNodes, s_clusterDns]);
            yield return (Tcp("trustd", 50001), otherNodes);
            yield return (Tcp("etcd", 2379), controlPlanes);
            yield return (Tcp("etcd", 2380), controlPlanes);
        }

        static TrafficPort Tcp(string service, int port) => TrafficPort.Single(service, port, Transport.Tcp);
    }
}
