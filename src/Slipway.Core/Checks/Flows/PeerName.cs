namespace Slipway.Core.Flows;

/// <summary>Names one end of a flow in the words of somebody who knows pods and nodes, not identities.</summary>
internal static class PeerName
{
    /// <param name="flow">Tells which node <c>host</c> is.</param>
    public static string Describe(FlowPeer peer, Flow flow, IReadOnlyDictionary<string, string> nodes) =>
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
}
