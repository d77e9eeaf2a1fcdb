using System.ComponentModel;

namespace Slipway.Core.Flows;

/// <summary>Denied packets, grouped into rows with source, destination, count and reason.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FlowSummary
{
    /// <summary>Flows that passed only because of audit mode, the most frequent first.</summary>
    public required IReadOnlyList<FlowRow> WouldDrop { get; init; }

    public required IReadOnlyList<FlowRow> Dropped { get; init; }

    /// <summary>The number of router solicitations and similar packets, which the rows omit.</summary>
    public required int Noise { get; init; }

    /// <summary>The number of packets from Slipway's own probes, which the rows omit.</summary>
    public required int Probes { get; init; }

    /// <param name="nodes">Names of the nodes by address.</param>
    public static FlowSummary Create(IEnumerable<Flow> flows, IReadOnlyDictionary<string, string> nodes)
    {
        var refused = flows.Where(flow => flow.Verdict is FlowVerdict.Dropped or FlowVerdict.Audit).ToList();
        var rows = refused
            .Where(flow => !flow.IsNoise && !flow.IsProbe)
            .GroupBy(flow => new Key(
                flow.Verdict,
                NamePeer(flow.Source, flow, nodes),
                NamePeer(flow.Destination, flow, nodes),
                Port(flow),
                ExplainRefusal(flow)
            ))
            .Select(group => Row(group.Key, [.. group]))
            .OrderByDescending(row => row.Count)
            .ThenByDescending(row => row.Last)
            .ToLookup(row => row.Verdict);
        return new FlowSummary
        {
            WouldDrop = [.. rows[FlowVerdict.Audit]],
            Dropped = [.. rows[FlowVerdict.Dropped]],
            Noise = refused.Count(flow => flow.IsNoise),
            Probes = refused.Count(flow => flow.IsProbe),
        };
    }

    private static FlowRow Row(Key key, IReadOnlyList<Flow> flows) =>
        new()
        {
            Verdict = key.Verdict,
            From = key.From,
            To = key.To,
            Port = key.Port,
            Reason = key.Reason,
            IsPolicy = flows.Any(flow => flow.IsPolicy),
            // A denied packet can appear as both a policy verdict event and a drop event, so count only the most frequent event type.
            Count = flows.CountBy(flow => flow.Event).Max(pair => pair.Value),
            Nodes = [.. flows.Select(flow => flow.Node).Distinct().Order(StringComparer.Ordinal)],
            Addresses = [.. flows.Select(flow => Remote(flow).Address).Distinct().Order(StringComparer.Ordinal)],
            First = flows.Min(flow => flow.Time),
            Last = flows.Max(flow => flow.Time),
        };

    private static FlowPeer Remote(Flow flow) => flow.Ingress ? flow.Source : flow.Destination;

    /// <summary>Returns the service's port, which is the source port in a reply.</summary>
    private static string Port(Flow flow) =>
        flow switch
        {
            { SourcePort: 0, DestinationPort: 0 } => flow.Protocol,
            { Reply: true } => $"{flow.SourcePort}/{flow.Protocol} (answer)",
            _ => $"{flow.DestinationPort}/{flow.Protocol}",
        };

    /// <summary>Names one end of a flow by its pod, node or DNS name instead of its Cilium identity.</summary>
    /// <param name="flow">The flow, which identifies the node that <c>host</c> refers to.</param>
    private static string NamePeer(FlowPeer peer, Flow flow, IReadOnlyDictionary<string, string> nodes) =>
        peer switch
        {
            { Pod: { } pod, Namespace: { } ns } => $"{ns}/{pod}",
            { Pod: { } pod } => pod,
            { Entity: "host" } when flow.Node.Length > 0 => flow.Node,
            _ when nodes.TryGetValue(peer.Address, out var node) => node,
            { Names: [var name, ..] } => name.TrimEnd('.'),
            { Entity: "world" or "world-ipv4" or "world-ipv6" } => FlowRow.Outside,
            { Entity: "remote-node" or "health" or "ingress" } => $"{peer.Entity} {peer.Address}",
            _ => peer.Address,
        };

    /// <summary>Says why a packet was refused, or would have been.</summary>
    private static string ExplainRefusal(Flow flow) =>
        flow switch
        {
            { DnsName: { } name } => $"no policy allows the name {name}",
            { DeniedBy: [var policy, ..] } => $"denied by policy {policy}",
            { Reason: "POLICY_DENY" } or { Verdict: FlowVerdict.Audit, Matched: true } => "a deny rule matches",
            { Reason: "POLICY_DENIED" } or { Verdict: FlowVerdict.Audit } => "no policy allows it",
            { Reason: "CT_MAP_INSERTION_FAILED" } => "the table of connections is full",
            { Reason: "FIB_LOOKUP_FAILED" } => "no route, or larger than the MTU",
            { Reason: "SERVICE_BACKEND_NOT_FOUND" } => "the service has no ready pod",
            { Reason: "STALE_OR_UNROUTABLE_IP" } => "the pod is gone, or its node unreachable",
            { Reason: "INVALID_SOURCE_IP" } => "the pod used an address that is not its own",
            { Reason: "UNSUPPORTED_L3_PROTOCOL" } => "not IPv4, and IPv6 is off",
            { Reason: "" or "DROP_REASON_UNKNOWN" } => "Cilium gives no reason",
            // Keep Cilium's own drop reason, which the operator can search for.
            _ => flow.Reason,
        };

    private readonly record struct Key(FlowVerdict Verdict, string From, string To, string Port, string Reason);
}

/// <summary>Packets that were refused for the same reason on their way from one peer to another.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FlowRow
{
    /// <summary>
    /// The name for a peer that is neither a pod nor a node and has no known DNS name. <see cref="Addresses"/> lists its addresses.
    /// </summary>
    public const string Outside = "outside";

    public required FlowVerdict Verdict { get; init; }

    /// <summary>A pod, a node, a DNS name, or <see cref="Outside"/>.</summary>
    public required string From { get; init; }

    public required string To { get; init; }

    /// <summary>The port and protocol, such as <c>8899/TCP</c>.</summary>
    public required string Port { get; init; }

    public required string Reason { get; init; }

    /// <summary>True if a policy denied the packets; false if they were dropped for another reason.</summary>
    public required bool IsPolicy { get; init; }

    public required int Count { get; init; }

    /// <summary>The nodes that saw the packets.</summary>
    public required IReadOnlyList<string> Nodes { get; init; }

    /// <summary>Addresses of the other side: senders for incoming packets, receivers for outgoing ones.</summary>
    public required IReadOnlyList<string> Addresses { get; init; }

    public required DateTimeOffset First { get; init; }

    public required DateTimeOffset Last { get; init; }
}
