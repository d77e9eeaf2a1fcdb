using System.ComponentModel;
using System.Net;

namespace Slipway.Core.Policies.Simulation;

internal enum EndKind
{
    /// <summary>The network of a node: Talos, kubelet, and all pods with host networking, validators among them.</summary>
    Node,
    Pod,

    /// <summary>Cilium's own endpoint on each node, which the other nodes' health checks ask.</summary>
    Health,
    Outside,
}

/// <summary>One end of a connection, as policies see it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NetworkEnd
{
    private NetworkEnd() { }

    /// <summary>For people.</summary>
    public required string Name { get; init; }

    internal EndKind Kind { get; private init; }

    /// <summary>The node that it is, or runs on; null for one that is not known.</summary>
    internal string? On { get; private init; }

    internal bool HasKubernetesApi { get; private init; }

    internal string Namespace { get; private init; } = "";

    internal IReadOnlyDictionary<string, string> Labels { get; private init; } = new Dictionary<string, string>();

    internal IPAddress? Address { get; init; }

    /// <summary>The address by which a node was named, if Kubernetes does not list it. To other nodes' agents it is "world".</summary>
    internal IPAddress? UnlistedAddress { get; init; }

    /// <summary>Whether rules on address ranges are about it.</summary>
    internal bool IsInRanges
    {
        get => field || Kind == EndKind.Outside;
        init;
    }

    internal string? DnsName { get; private init; }

    /// <param name="labels">Those of the Kubernetes node.</param>
    public static NetworkEnd Node(string name, IReadOnlyDictionary<string, string> labels, bool hasKubernetesApi) =>
        new()
        {
            Name = name,
            Kind = EndKind.Node,
            On = name,
            Labels = labels,
            HasKubernetesApi = hasKubernetesApi,
        };

    /// <param name="node">The name of the node that it runs on; null for one that is no other end's.</param>
    public static NetworkEnd Pod(string ns, IReadOnlyDictionary<string, string> labels, string? node = null) =>
        new()
        {
            Name =
                labels.Count > 0 ? $"pod {ns}/{string.Join(',', labels.Select(label => $"{label.Key}={label.Value}"))}" : $"namespace {ns}",
            Kind = EndKind.Pod,
            On = node,
            Namespace = ns,
            Labels = labels,
        };

    public static NetworkEnd Health(string node) =>
        new()
        {
            Name = $"Cilium's health endpoint on {node}",
            Kind = EndKind.Health,
            On = node,
        };

    /// <summary>An endpoint that is neither a node nor a pod of the cluster.</summary>
    public static NetworkEnd Outside(IPAddress address) =>
        new()
        {
            Name = $"{address}",
            Kind = EndKind.Outside,
            Address = address,
        };

    /// <summary>Servers outside, wherever they are: a rule on some addresses may mean them.</summary>
    public static NetworkEnd OutsideServers(string name) => new() { Name = name, Kind = EndKind.Outside };

    /// <summary>The same by its DNS name, for connections that go out.</summary>
    public static NetworkEnd Outside(string dnsName) =>
        new()
        {
            Name = dnsName,
            Kind = EndKind.Outside,
            DnsName = dnsName,
        };
}
