using System.ComponentModel;
using System.Net;
using Slipway.Core.Cilium;

namespace Slipway.Core.Policies.Simulation;

/// <summary>A named port or port range, or a sample port that represents many ports.</summary>
/// <param name="Name">The display name, such as <c>kubelet</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TrafficPort(string Name, PortRange Ports, Transport Transport)
{
    /// <summary>
    /// The labels of rows that test one sample port. <c>Any</c> represents all ports, and <c>Other</c> represents the ports that no earlier
    /// row lists.
    /// </summary>
    internal const string Any = "all, such as",
        Other = "others, such as";

    /// <summary>The port as a phrase for messages.</summary>
    internal string Subject =>
        Name switch
        {
            Any => "all ports",
            Other => "all other ports",
            _ => $"{Name} {Range}",
        };

    /// <summary>Such as <c>8000-8002/udp</c>.</summary>
    public string Range => $"{Ports.First}{(Ports.Last > Ports.First ? $"-{Ports.Last}" : "")}/{Transport.ToString().ToLowerInvariant()}";

    internal static TrafficPort Single(string name, int port, Transport transport) => new(name, new PortRange(port, port), transport);
}

/// <summary>The verdict for a connection from one endpoint to a port of another.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TrafficRow(string To, string From, TrafficPort Port, PolicyVerdict Verdict);

/// <summary>Reachability between sources and destinations in a cluster.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TrafficTable
{
    /// <summary>The gossip port of most validators and of the Solana clusters' entrypoints.</summary>
    internal static readonly TrafficPort Gossip = TrafficPort.Single("gossip", 8001, Transport.Udp);

    internal static readonly TrafficPort Dns = TrafficPort.Single("DNS", 53, Transport.Udp);

    internal static readonly TrafficPort Time = TrafficPort.Single("NTP", 123, Transport.Udp);

    /// <summary>A public address outside all reserved ranges.</summary>
    internal static readonly NetworkEnd Internet = NetworkEnd.Outside(IPAddress.Parse("9.9.9.9")) with { Name = "the internet" };

    /// <param name="from">The sources; if empty, one representative of each type of sender in the spec.</param>
    /// <param name="to">
    /// The destinations; if empty, one node from each group of similar nodes, the pods that policies protect, and the internet.
    /// </param>
    /// <param name="ports">The destination ports; when empty, the ports that are relevant for each destination.</param>
    public static IReadOnlyList<TrafficRow> Build(
        ClusterSpec spec,
        PolicySimulation policies,
        IReadOnlyList<NetworkEnd> from,
        IReadOnlyList<NetworkEnd> to,
        IReadOnlyList<TrafficPort> ports
    )
    {
        var rows = new List<TrafficRow>();
        var targets = to.Count > 0 ? to : [.. Protected(spec, policies), Internet];
        foreach (var target in targets)
        {
            var targetPorts = ports.Count > 0 ? ports : ListDefaultPorts(target);
            foreach (var source in ListSources(target))
            {
                rows.AddRange(
                    targetPorts.Select(port => new TrafficRow(target.Name, source.Name, port, Judge(policies, source, target, port)))
                );
            }
        }

        return rows;

        IReadOnlyList<TrafficPort> ListDefaultPorts(NetworkEnd target) =>
            [.. KnownPorts(spec, target), .. policies.Forwarded?.List(target) ?? []];

        IEnumerable<NetworkEnd> ListSources(NetworkEnd target)
        {
            if (from.Count > 0)
            {
                return from.Where(source => target != Internet || source.Kind != EndKind.Outside);
            }

            return target == Internet ? EgressSources(spec, policies) : IngressSources(spec, policies.Firewalls, target);
        }
    }

    /// <summary>
    /// Evaluates the range's first port, its last port, and the ports in between that Talos' firewall restricts. Returns the least
    /// favorable verdict, where Unknown ranks above Dropped.
    /// </summary>
    private static PolicyVerdict Judge(PolicySimulation policies, NetworkEnd source, NetworkEnd target, TrafficPort port)
    {
        int[] tried = [port.Ports.First, port.Ports.Last, .. policies.Firewalls?.FindRestricted(target, port.Ports) ?? []];
        return tried.Select(number => policies.Judge(source, target, number, port.Transport)).MaxBy(verdict => verdict.Outcome)!;
    }

    /// <summary>Returns one node from each group of similar nodes, and the pods that policies protect.</summary>
    internal static IReadOnlyList<NetworkEnd> Protected(ClusterSpec spec, PolicySimulation policies) =>
        [
            .. ClusterEnds.KindsOfNodes(spec, policies),
            ClusterEnds.JupiterPod(spec),
            .. ClusterEnds.ValidatorPod(spec) is { } pod ? [pod] : (NetworkEnd[])[],
        ];

    /// <summary>
    /// Lists the sources of egress to the internet. Jupiter's pods are omitted, because their egress is restricted by DNS name.
    /// </summary>
    private static IEnumerable<NetworkEnd> EgressSources(ClusterSpec spec, PolicySimulation policies) =>
        Protected(spec, policies).Where(end => end.Name != ClusterEnds.JupiterPod(spec).Name);

    private static IReadOnlyList<NetworkEnd> IngressSources(ClusterSpec spec, FirewallSimulation? firewalls, NetworkEnd target) =>
        [
            ClusterEnds.Stranger(spec, firewalls),
            .. ClusterEnds.Operators(spec),
            .. ClusterEnds.Denied(spec).Take(1),
            .. target is { Kind: EndKind.Node, HasKubernetesApi: false } ? ClusterEnds.OpenedTo(spec) : [],
            .. target.HasKubernetesApi && firewalls?.MayGuard(target) == true ? ClusterEnds.ControlPlaneClients(spec) : [],
            NetworkEnd.Node("", new Dictionary<string, string>(), hasKubernetesApi: false) with
            {
                Name = "other nodes",
            },
            ClusterEnds.JupiterPod(spec),
            .. target.Name == ClusterEnds.JupiterPod(spec).Name ? ClusterEnds.JupiterClients(spec) : [],
            ClusterEnds.OtherPod(),
        ];

    private static IReadOnlyList<TrafficPort> KnownPorts(ClusterSpec spec, NetworkEnd target)
    {
        TrafficPort[] validator =
        [
            new("gossip", spec.Policies.Gossip, Transport.Udp),
            new("gossip", spec.Policies.Gossip, Transport.Tcp),
            .. from ports in ClientPorts.ListAdditional(spec, ValidatorNodes.Find(spec), "udp")
            select new TrafficPort("validator", ports, Transport.Udp),
            .. from ports in ClientPorts.ListAdditional(spec, ValidatorNodes.Find(spec), "tcp")
            select new TrafficPort("validator", ports, Transport.Tcp),
            new("RPC", spec.Policies.Rpc, Transport.Tcp),
        ];
        var opened =
            from opening in PortOpening.All(spec.Policies)
            where opening.Ports is not null
            select new TrafficPort(opening.Name, opening.Ports!, opening.Protocol == "tcp" ? Transport.Tcp : Transport.Udp);
        TrafficPort[] control = [Tcp("Kubernetes API", 6443), Tcp("trustd", 50001), Tcp("etcd", 2379)];
        if (target == Internet)
        {
            return [Gossip, Dns, Time, Tcp("HTTPS", 443)];
        }

        if (target.Kind == EndKind.Node)
        {
            return
            [
                .. target.HasKubernetesApi ? control : [.. validator, .. opened],
                Tcp("Talos API", 50000),
                Tcp("kubelet", 10250),
                Tcp("Cilium's health", 4240),
                .. PodRouting.For(spec).Ports.Select(need => TrafficPort.Single(need.Service, need.Port, Transport.Udp)),
                Tcp("Hubble", 4244),
                Tcp("metrics", 9962),
                Tcp(TrafficPort.Other, 9100),
            ];
        }

        var isValidatorPod = target.Name == ClusterEnds.ValidatorPod(spec)?.Name;
        return isValidatorPod ? [.. validator, Tcp(TrafficPort.Other, 9100)] : [Tcp(TrafficPort.Any, 8080)];

        static TrafficPort Tcp(string name, int port) => TrafficPort.Single(name, port, Transport.Tcp);
    }
}
