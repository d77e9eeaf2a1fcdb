using System.Net;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec;

/// <summary>
/// Describes a node that would lose its address, because its config sets a different static address in the same subnet. Addresses in
/// different subnets are not reported, because a NAT could explain them.
/// </summary>
internal sealed record LostAddress(NodeSpec Node, NetworkLink Link, IPAddress Static)
{
    public string Problem => $"{Node.Name} would be unreachable at {Node.Address}, because its config gives it {Static} instead";

    public string Fix =>
        $"{DescribeSteps(Node.MaintenanceAddress ?? Node.Address, Static)}. To keep both addresses, assign both to the link";

    public static LostAddress? Find(NodeSpec node, NodeNetwork network)
    {
        if (!IpText.TryParse(node.Address, out var reached))
        {
            return null;
        }

        if (network.LinkWith(reached) is not null || network.Links.Any(link => link.Dhcp4))
        {
            return null;
        }

        // IPv6 addresses from router advertisements remain in addition to static ones.
        var replacements =
            from link in network.Links
            from own in link.Addresses
            where link.HasCable && !own.IsIpv6 && own.Network.Contains(reached)
            select new LostAddress(node, link, own.Address);
        return replacements.FirstOrDefault();
    }

    public static string DescribeSteps(string lease, IPAddress wanted) =>
        $"to install the machine at {lease} and continue at {wanted}, set 'address: {wanted}' and 'maintenanceAddress: {lease}'";
}
