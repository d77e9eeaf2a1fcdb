using System.Net;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Flows;

/// <summary>Selects flows by source and port. An empty list selects all flows.</summary>
internal sealed record FlowSelection(IReadOnlyList<FlowOrigin> Sources, IReadOnlyList<TrafficPort> Ports)
{
    public bool SelectsAll => Sources.Count + Ports.Count == 0;

    /// <summary>The source address, if only one is selected.</summary>
    public IPAddress? OnlyAddress =>
        Sources is [{ Networks: [var only], Node: null }] && Cidrs.IsSingle($"{only}") ? only.BaseAddress : null;

    public bool Matches(Flow flow) =>
        (Sources.Count == 0 || Sources.Any(source => source.Matches(flow))) && (Ports.Count == 0 || Ports.Any(port => IsOn(flow, port)));

    /// <summary>Compares the service's port, which is the source port in a reply.</summary>
    private static bool IsOn(Flow flow, TrafficPort port) =>
        (flow.Reply ? flow.SourcePort : flow.DestinationPort) == port.Ports.First
        && flow.Protocol.Equals($"{port.Transport}", StringComparison.OrdinalIgnoreCase);
}

/// <summary>A source of flows: networks, a node with its addresses, or the pods whose <c>NAMESPACE/NAME</c> has a prefix.</summary>
internal sealed record FlowOrigin(IReadOnlyList<IPNetwork> Networks, string? Node = null, string? PodPrefix = null)
{
    public bool Matches(Flow flow) =>
        (IPAddress.TryParse(flow.Source.Address, out var address) && Networks.Any(network => network.Contains(address)))
        || (flow.Source.Entity == "host" && flow.Node == Node)
        || (PodPrefix is not null && $"{flow.Source.Namespace}/{flow.Source.Pod}".StartsWith(PodPrefix, StringComparison.Ordinal));
}
