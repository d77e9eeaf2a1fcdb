using Slipway.Core.Spec;

namespace Slipway.Core.Policies;

/// <summary>The addresses of nodes as networks of one address each.</summary>
internal static class NodeNetworks
{
    /// <summary>
    /// Where the Talos API answers, and every static address; names are left out, since they are no addresses. In the order of the
    /// addresses: two specs that list the same nodes in another order are no change.
    /// </summary>
    public static IReadOnlyList<string> Collect(IEnumerable<NodeSpec> nodes) =>
        [
            .. nodes
                .SelectMany(node =>
                    (IEnumerable<string>)[node.Address, .. node.Interface?.Addresses ?? [], .. node.Interface?.Vlan?.Addresses ?? []]
                )
                .Select(Cidrs.Single)
                .OfType<string>()
                .Distinct(StringComparer.Ordinal)
                .OrderBy(range => Cidrs.SortKey(range.Split('/')[0]), StringComparer.Ordinal),
        ];
}
