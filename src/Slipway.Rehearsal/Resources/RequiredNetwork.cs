using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Resources;

/// <summary>
/// The network settings that a machine needs to be reachable, derived from its last config. A link with static addresses is assumed to have
/// no DHCP, and the switch is assumed to require the bond and the VLAN.
/// </summary>
/// <param name="Path">The link and the links below it, as text: VLAN, then bond, then NICs.</param>
/// <param name="Addresses">The static addresses; empty if the link uses DHCP.</param>
internal sealed record RequiredNetwork(string Path, IReadOnlyList<string> Addresses, IReadOnlyList<string> Gateways)
{
    /// <summary>Returns the required settings, or null if Talos' default of DHCP on every NIC is enough.</summary>
    public static RequiredNetwork? FindNeeded(RehearsedNode node)
    {
        var links = NodeAddressing.Links(node);
        var name = links.FirstOrDefault(link => link.Addresses.Any(own => own.Split('/')[0] == $"{node.Info.Address}"))?.Name;
        name ??= NodeAddressing.FindMainLink(node);
        var hasDhcp = links.Concat(node.Info.Hardware.Hosted).Any(link => link.Name == name && link.IsLeased);
        var way = Read(node, name);
        return links.All(link => link.Name != name) || (hasDhcp && way.Path == name) ? null : way;
    }

    public bool IsOpen(RehearsedNode node) =>
        NodeAddressing
            .Links(node)
            .Where(link => Addresses.Count > 0 ? link.Addresses.Intersect(Addresses).Any() : link.IsLeased)
            .Select(link => Read(node, link.Name))
            .Any(way => way.Path == Path && !Gateways.Except(way.Gateways).Any());

    private static RequiredNetwork Read(RehearsedNode node, string name)
    {
        var own = NodeAddressing.Links(node).Where(link => link.Name == name && !link.IsLeased).ToList();
        return new(
            FindPath(node, name),
            [.. own.SelectMany(link => link.Addresses)],
            [.. own.SelectMany(NodeAddressing.Routes).Select(route => route.Gateway).OfType<string>()]
        );
    }

    private static string FindPath(RehearsedNode node, string name)
    {
        var (_, parent, id) = NodeLinks.Vlans(node).FirstOrDefault(vlan => vlan.Name == name);
        var lower = parent ?? name;
        var members = NodeLinks.Bonds(node).FirstOrDefault(bond => bond.Name == lower).Members;
        return (parent is null ? "" : $"VLAN {id} on ")
            + (
                members is null ? lower : $"{NodeLinks.BondMode(node, lower)} of {string.Join(", ", members.Order(StringComparer.Ordinal))}"
            );
    }
}
