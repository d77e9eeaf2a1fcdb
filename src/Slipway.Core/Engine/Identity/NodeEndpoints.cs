using Slipway.Core.Access;

namespace Slipway.Core.Observing;

/// <summary>Finds and suggests endpoints that are the address of a single control plane.</summary>
internal static class NodeEndpoints
{
    public static bool IsAddressOf(NodeSpec node, Uri endpoint) =>
        NodeAddresses.List(node).Contains(endpoint.DnsSafeHost, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the URL of a control plane's own API server.</summary>
    public static string Format(NodeSpec node) =>
        KubernetesAccess.FormatEndpoint(new UriBuilder(Uri.UriSchemeHttps, node.Address, ClusterSpec.ApiServerPort).Uri);

    /// <summary>Finds a control plane with a working etcd member, other than the one that is the spec's endpoint.</summary>
    public static NodeSpec? FindAlternative(ClusterSpec spec, ObservedState observed) =>
        spec.ControlPlanes.FirstOrDefault(node =>
            !IsAddressOf(node, spec.Endpoint)
            && observed.Nodes.GetValueOrDefault(node.Name)?.EtcdMemberId is not null
            && NodeCondition.Decide(spec, node, observed).State == NodeState.Running
        );

    /// <param name="introduction">Words that precede the instruction, with a trailing space.</param>
    public static NextStep SuggestMove(NodeSpec target, string introduction = "") =>
        NextStep.Do(
            new ManualStep.EditSpec(Node: null, "endpoint", Format(target)),
            $"{introduction}set endpoint to {Format(target)} in the spec, then run",
            AdvisedCommand.Up
        );
}
