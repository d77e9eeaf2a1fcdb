using System.ComponentModel;
using System.Net;

namespace Slipway.Core.Policies.Simulation;

internal enum EndKind
{
    /// <summary>The host network of a node: Talos, the kubelet, and all hostNetwork pods, including validators.</summary>
    Node,
    Pod,

    /// <summary>Cilium's health endpoint on each node, which the other nodes probe.</summary>
    Health,
    Outside,
}

/// <summary>One end of a connection, as policies see it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NetworkEnd
{
    private NetworkEnd() { }

    /// <summary>The display name.</summary>
    public required string Name { get; init; }

    internal EndKind Kind { get; private init; }

    /// <summary>The node that this endpoint is or runs on; null if it is unknown.</summary>
    internal string? On { get; private init; }

    internal bool HasKubernetesApi { get; private init; }

    internal string Namespace { get; private init; } = "";

    internal IReadOnlyDictionary<string, string> Labels { get; private init; } = new Dictionary<string, string>();

    internal IPAddress? Address { get; init; }

    /// <summary>
    /// The node address that the connection uses, if it is not an InternalIP. The agents on other nodes identify such an address as
    /// "world".
    /// </summary>
    internal IPAddress? UnlistedAddress { get; init; }

    /// <summary>True if CIDR rules can match this endpoint.</summary>
    internal bool IsInRanges
    {
        get => field || Kind == EndKind.Outside;
        init;
    }

    internal string? DnsName { get; private init; }

    /// <param name="labels">The labels of the Kubernetes Node.</param>
    public static NetworkEnd Node(string name, IReadOnlyDictionary<string, string> labels, bool hasKubernetesApi) =>
        new()
        {
            Name = name,
            Kind = EndKind.Node,
            On = name,
            Labels = labels,
            HasKubernetesApi = hasKubernetesApi,
        };

    /// <param name="node">The node that the pod runs on; null if it shares no node with the other endpoints.</param>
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

    /// <summary>Creates external servers with unknown addresses, which any CIDR rule may match.</summary>
    public static NetworkEnd OutsideServers(string name) => new() { Name = name, Kind = EndKind.Outside };

    /// <summary>Creates an external endpoint that is identified by its DNS name, for egress connections.</summary>
    public static NetworkEnd Outside(string dnsName) =>
        new()
        {
            Name = dnsName,
            Kind = EndKind.Outside,
            DnsName = dnsName,
        };
}
