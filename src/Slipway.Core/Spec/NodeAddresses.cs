namespace Slipway.Core.Spec;

/// <summary>Lists the nodes' source addresses, which the firewall, the network policies and the XDP filter must allow.</summary>
internal static class NodeAddresses
{
    private static readonly NetworkSpec s_defaultNetwork = new();

    /// <summary>
    /// Returns the <see cref="NodeNetwork.Sources"/> of the nodes, sorted so that reordering the nodes in the spec causes no change.
    /// </summary>
    public static IReadOnlyList<string> Collect(IEnumerable<NodeSpec> nodes) =>
        [
            .. nodes
                .SelectMany(node => Network(node).Sources)
                .Distinct(StringComparer.Ordinal)
                .OrderBy(range => Cidrs.SortKey(range.Split('/')[0]), StringComparer.Ordinal),
        ];

    /// <summary>
    /// Lists the address of the node's Talos API, followed by the static addresses that etcd, Kubernetes and Hubble may use for it.
    /// </summary>
    public static IEnumerable<string> List(NodeSpec node) =>
        Network(node)
            .Links.Where(link => link.Kind != LinkKind.Inner)
            .SelectMany(link => link.Addresses)
            .Select(own => $"{own.Address}")
            .Prepend(node.Address);

    /// <summary>Maps each address to the name of its node.</summary>
    public static Dictionary<string, string> Names(IEnumerable<NodeSpec> nodes) =>
        nodes.SelectMany(node => List(node).Select(address => (address, node.Name))).DistinctBy(pair => pair.address).ToDictionary();

    /// <summary>
    /// Returns the node's network. Default cluster settings are sufficient, because static addresses do not depend on them.
    /// </summary>
    private static NodeNetwork Network(NodeSpec node) => node.FinalNetwork ?? DeclaredNetwork.Read(node, s_defaultNetwork, classic: false);
}
