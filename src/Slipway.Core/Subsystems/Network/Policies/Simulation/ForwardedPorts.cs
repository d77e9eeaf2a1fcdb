using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;

namespace Slipway.Core.Policies.Simulation;

/// <summary>
/// Finds connections that are forwarded to a pod before host policies or Talos' firewall see them: connections to a NodePort, a hostPort or
/// a Service address (cilium/cilium#12781, siderolabs/talos#12955).
/// </summary>
internal sealed class ForwardedPorts
{
    private const string Bypass = "bypasses host policies and Talos' firewall";

    /// <summary>These Services of Cilium's chart have a fixed NodePort.</summary>
    private static readonly (string Name, string Switch, string Path, int Port)[] s_chart =
    [
        ("hubble-ui", "hubble/ui/enabled", "hubble/ui/service", 31235),
        ("hubble-relay", "hubble/relay/enabled", "hubble/relay/service", 31234),
    ];

    private readonly ClusterSpec _spec;
    private readonly List<Forward> _known;

    /// <summary>
    /// The range in which any port may be a NodePort, because the cluster's Services were not queried; null if they were.
    /// </summary>
    private readonly PortRange? _unseen;

    /// <param name="live">The cluster's Services and pods; null if the cluster was not queried.</param>
    /// <param name="nameOf">Maps a Kubernetes node name to the node's name in the spec.</param>
    public ForwardedPorts(ClusterSpec spec, ValueReader values, IReadOnlyList<Manifest>? live, Func<string, string> nameOf)
    {
        _spec = spec;
        _known = [.. (live ?? []).SelectMany(one => one.Id.Kind == "Pod" ? ReadPod(one, nameOf) : ReadService(one)), .. ReadChart(values)];
        var range = values.Words("nodePort/range").Select(ReadPort).ToList() is [> 0 and var first, > 0 and var last]
            ? new PortRange(first, last)
            : new PortRange(30000, 32767);
        _unseen = live is null ? range : null;
    }

    public IEnumerable<TrafficPort> List(NetworkEnd end) => Find(end).Select(forward => forward.Port).DistinctBy(port => port.Range);

    /// <summary>Corrects the verdict for a connection that is, or may be, forwarded to a pod.</summary>
    public PolicyVerdict Correct(PolicyVerdict verdict, NetworkEnd destination, int port, Transport transport)
    {
        if (Find(destination).FirstOrDefault(one => one.Port.Ports.First == port && one.Port.Transport == transport) is { } forward)
        {
            return new(PolicyOutcome.Unknown, $"the {forward.Port.Name} {Bypass}: it is open unless a policy closes the pods behind it");
        }

        return destination.Kind == EndKind.Node && verdict.Outcome == PolicyOutcome.Dropped && _unseen?.Overlaps(new(port, port)) == true
            ? new(PolicyOutcome.Unknown, $"{verdict.Reason}; but a NodePort here {Bypass}, and only --live shows whether there is one")
            : verdict;
    }

    private IEnumerable<Forward> Find(NetworkEnd end) =>
        _known.Where(forward =>
            (end.Kind, forward.Address) switch
            {
                (EndKind.Node, null) => forward.Node is null || forward.Node == end.On,
                (EndKind.Node, { } address) => _spec.Nodes.Any(node => node.Name == end.On && NodeAddresses.List(node).Contains(address)),
                (EndKind.Outside, { } address) => address == $"{end.Address}",
                _ => false,
            }
        );

    private static IEnumerable<Forward> ReadChart(ValueReader values) =>
        from service in s_chart
        where values.Flag(service.Switch) && values.Text($"{service.Path}/type") == "NodePort"
        let port = (int?)values.Integer($"{service.Path}/nodePort") ?? service.Port
        select new Forward(TrafficPort.Single($"NodePort of {CiliumPlanner.ReleaseNamespace}/{service.Name}", port, Transport.Tcp));

    private static IEnumerable<Forward> ReadService(Manifest service)
    {
        var spec = service.Content["spec"];
        var addresses = Items(service.Content["status"]?["loadBalancer"]?["ingress"])
            .Select(ingress => ingress["ip"])
            .Concat([.. Items(spec?["externalIPs"]), .. Items(spec?["clusterIPs"])])
            .OfType<JsonNode>();
        return ReadPorts(spec, "nodePort", "NodePort", service.Id)
            .Concat(
                ReadPorts(spec, "port", "Service address", service.Id)
                    .SelectMany(forward => addresses.Select(address => forward with { Address = $"{address}" }))
            );
    }

    /// <summary>
    /// Reads a pod's hostPorts. Skips hostNetwork pods, whose ports are ordinary sockets that the policies and the firewall do protect.
    /// </summary>
    private static IEnumerable<Forward> ReadPod(Manifest pod, Func<string, string> nameOf) =>
        pod.Content["spec"] is { } spec && $"{spec["hostNetwork"]}" != "true"
            ? Items(spec["containers"])
                .Concat(Items(spec["initContainers"]))
                .SelectMany(container => ReadPorts(container, "hostPort", "hostPort", pod.Id))
                .Select(forward => forward with { Node = nameOf($"{spec["nodeName"]}") })
            : [];

    private static IEnumerable<Forward> ReadPorts(JsonNode? parent, string field, string kind, ManifestId owner) =>
        from entry in Items(parent?["ports"])
        let port = ReadPort($"{entry[field]}")
        where port > 0
        let transport = Enum.TryParse<Transport>($"{entry["protocol"]}", ignoreCase: true, out var named) ? named : Transport.Tcp
        select new Forward(TrafficPort.Single($"{kind} of {owner.Namespace}/{owner.Name}", port, transport));

    private static int ReadPort(string text) => ushort.TryParse(text, CultureInfo.InvariantCulture, out var port) ? port : 0;

    private static IEnumerable<JsonNode> Items(JsonNode? list) => (list as JsonArray ?? []).OfType<JsonNode>();

    /// <summary>A forwarded port. If it has no node and no address, it is forwarded on all nodes.</summary>
    private sealed record Forward(TrafficPort Port, string? Node = null, string? Address = null);
}
