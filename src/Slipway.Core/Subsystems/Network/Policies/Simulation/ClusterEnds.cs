using System.ComponentModel;
using System.Net;

namespace Slipway.Core.Policies.Simulation;

/// <summary>Creates the connection endpoints for a simulation from the nodes, pods and networks in the spec.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ClusterEnds
{
    /// <summary>Candidate addresses for an unknown sender: three documentation addresses (RFC 5737) and a public DNS server.</summary>
    internal static readonly string[] Ipv4Strangers = ["198.51.100.1", "203.0.113.1", "192.0.2.1", "9.9.9.9"];

    /// <summary>
    /// Creates a node endpoint with the labels that policies select by: those in the spec, and the role label that Talos sets on control
    /// planes.
    /// </summary>
    public static NetworkEnd Node(NodeSpec node)
    {
        var labels = new SortedDictionary<string, string>(ValidatorNodes.LabelsOf(node).ToDictionary(), StringComparer.Ordinal);
        if (node.Role == NodeRole.ControlPlane)
        {
            labels["node-role.kubernetes.io/control-plane"] = "";
        }

        return NetworkEnd.Node(node.Name, labels, node.Role == NodeRole.ControlPlane);
    }

    /// <summary>
    /// Creates the endpoint for a specific address of a node. Cilium identifies other nodes only by their InternalIPs
    /// (cilium/cilium#14912).
    /// </summary>
    internal static NetworkEnd NodeAt(ClusterSpec spec, NodeSpec node, IPAddress address) =>
        spec.NetworkOf(node).KubeletAddresses is { Count: > 0 } listed && !listed.Contains(address)
            ? Node(node) with
            {
                Name = $"{node.Name} at {address} (not its InternalIP)",
                UnlistedAddress = address,
            }
            : Node(node);

    /// <summary>
    /// Returns one representative of each group of nodes that have the same role, policies, firewall, filter and forwarded ports.
    /// </summary>
    public static IReadOnlyList<NetworkEnd> KindsOfNodes(ClusterSpec spec, PolicySimulation policies) =>
        [
            .. spec
                .Nodes.Select(Node)
                .GroupBy(node =>
                    (
                        node.HasKubernetesApi,
                        policies.SelectionOf(node),
                        policies.Firewalls?.KindOf(node),
                        policies.Filters?.KindOf(node),
                        string.Concat(policies.Forwarded?.List(node).Select(port => port.Range) ?? [])
                    )
                )
                .Select(kind =>
                    kind.First() with
                    {
                        Name = kind.Skip(1).Any() ? $"{kind.First().Name} and {kind.Count() - 1} more" : kind.First().Name,
                    }
                ),
        ];

    public static NetworkEnd JupiterPod(ClusterSpec spec) =>
        NetworkEnd.Pod(spec.Policies.JupiterNamespace, spec.Policies.JupiterLabels) with
        {
            Name = "Jupiter API pods",
        };

    /// <summary>Returns the clients of the Jupiter API pods that the spec lists.</summary>
    public static IEnumerable<NetworkEnd> JupiterClients(ClusterSpec spec) =>
        spec.Policies.JupiterClients.Select(client =>
            Cidrs.TryParse(client, out var range)
                ? NetworkEnd.Outside(range.BaseAddress) with
                {
                    Name = client,
                }
                : NetworkEnd.Pod(client, new Dictionary<string, string>())
        );

    /// <summary>Returns a validator pod; null if the spec has no validators that run as ordinary pods.</summary>
    public static NetworkEnd? ValidatorPod(ClusterSpec spec) =>
        spec.Policies.ValidatorPods.Count == 0
            ? null
            : NetworkEnd.Pod("default", spec.Policies.ValidatorPods) with
            {
                Name = "validator pods",
            };

    public static NetworkEnd OtherPod() => NetworkEnd.Pod("default", new Dictionary<string, string>()) with { Name = "other pods" };

    /// <summary>Returns one address from each operator network in the spec.</summary>
    public static IReadOnlyList<NetworkEnd> Operators(ClusterSpec spec) =>
        [
            .. Cidrs
                .ParseAll(spec.Network.OperatorCidrs)
                .Select(range => NetworkEnd.Outside(range.BaseAddress) with { Name = $"operators {range}" }),
        ];

    /// <summary>One address of each denied network.</summary>
    public static IReadOnlyList<NetworkEnd> Denied(ClusterSpec spec) =>
        [
            .. Cidrs
                .ParseAll(spec.Policies.DenyCidrs)
                .Select(range => NetworkEnd.Outside(range.BaseAddress) with { Name = $"denied {range}" }),
        ];

    /// <summary>One address for each entry of <c>policies.open</c> that names networks.</summary>
    internal static IEnumerable<NetworkEnd> OpenedTo(ClusterSpec spec) =>
        PortOpening
            .All(spec.Policies)
            .SelectMany(opening => Cidrs.ParseAll(opening.Networks).Take(1).Select(range => (opening.Name, Range: range)))
            .Distinct()
            .Select(source => NetworkEnd.Outside(source.Range.BaseAddress) with { Name = $"{source.Name} {source.Range}" });

    /// <summary>
    /// Lists the senders that matter only to a control plane's firewall: the API endpoint's load balancer and the other control planes.
    /// </summary>
    internal static IEnumerable<NetworkEnd> ControlPlaneClients(ClusterSpec spec)
    {
        if (spec.FindForeignEndpoint() is { } address)
        {
            yield return NetworkEnd.Outside(address) with
            {
                Name = $"load balancer {address}",
            };
        }

        if (spec.ControlPlanes.Skip(1).FirstOrDefault() is { } other)
        {
            yield return NetworkEnd.Node("", Node(other).Labels, hasKubernetesApi: true) with
            {
                Name = "other control planes",
            };
        }
    }

    /// <summary>Returns an unknown sender: an address outside all networks that the spec lists.</summary>
    public static NetworkEnd Stranger(ClusterSpec spec) => Stranger(spec, firewalls: null);

    internal static NetworkEnd Stranger(ClusterSpec spec, FirewallSimulation? firewalls)
    {
        var opened = PortOpening.NamedNetworks(spec.Policies).Concat(firewalls?.NamedNetworks ?? []);
        var known = Cidrs
            .ParseAll([.. spec.Network.OperatorCidrs, .. spec.Policies.DenyCidrs, .. spec.Policies.JupiterClients, .. opened])
            .ToList();
        return NetworkEnd.Outside(PickUnlisted(Ipv4Strangers, known)) with { Name = "strangers" };
    }

    /// <summary>Returns the first candidate outside the listed networks, or the first of all if there is none.</summary>
    internal static IPAddress PickUnlisted(IReadOnlyList<string> candidates, IReadOnlyList<IPNetwork> listed) =>
        candidates.Select(IPAddress.Parse).FirstOrDefault(address => !listed.Any(range => range.Contains(address)))
        ?? IPAddress.Parse(candidates[0]);
}
