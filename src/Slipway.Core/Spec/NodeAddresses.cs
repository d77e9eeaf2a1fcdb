namespace Slipway.Core.Spec;

/// <summary>Where packets of nodes come from: what firewall, policies and filter must let in.</summary>
internal static class NodeAddresses
{
    /// <summary>
    /// The <see cref="NodeNetwork.Sources"/> of the nodes, in the order of the addresses: two specs that list the same nodes in another
    /// order are no change.
    /// </summary>
    public static IReadOnlyList<string> Collect(IEnumerable<NodeSpec> nodes) =>
        [
            .. nodes
                .SelectMany(node => Network(node).Sources)
                .Distinct(StringComparer.Ordinal)
                .OrderBy(range => Cidrs.SortKey(range.Split('/')[0]), StringComparer.Ordinal),
        ];

    /// <summary>The address of the node's Talos API, then the static ones by which etcd, Kubernetes and Hubble may know it.</summary>
    public static IEnumerable<string> List(NodeSpec node) =>
        Network(node)
            .Links.Where(link => link.Kind != LinkKind.Inner)
            .SelectMany(link => link.Addresses)
            .Select(own => $"{own.Address}")
            .Prepend(node.Address);

    /// <summary>The name of the node that has each address.</summary>
    public static Dictionary<string, string> Names(IEnumerable<NodeSpec> nodes) =>
        nodes.SelectMany(node => List(node).Select(address => (address, node.Name))).DistinctBy(pair => pair.address).ToDictionary();

    /// <summary>Static addresses do not depend on the cluster's settings.</summary>
    private static NodeNetwork Network(NodeSpec node) => node.FinalNetwork ?? DeclaredNetwork.Read(node, new NetworkSpec(), classic: false);
}
