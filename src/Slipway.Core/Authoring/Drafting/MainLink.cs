using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec.Drafting;

/// <summary>Finds the link that carries a node's address.</summary>
internal static class MainLink
{
    /// <summary>
    /// Returns the link with the address, or else the only link that is up. Otherwise returns null, because a wrong guess would disconnect
    /// the node.
    /// </summary>
    public static LinkObservation? Choose(IReadOnlyList<LinkObservation> links, string address)
    {
        var wanted = IpText.Canonical(address);
        var up = links.Where(link => link.Up).ToList();
        return links.FirstOrDefault(link => link.Addresses.Any(own => IpText.Canonical(own.Split('/')[0]) == wanted))
            ?? (up.Count == 1 ? up[0] : null);
    }
}
