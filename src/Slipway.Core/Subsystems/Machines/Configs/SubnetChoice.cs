using System.Net;
using Slipway.Core.Doctor;

namespace Slipway.Core.Configs;

/// <summary>Chooses the <see cref="NodeSubnets"/> of one node.</summary>
/// <param name="live">The settings of the node's config; null for a blank machine.</param>
/// <param name="peer">For a blank machine, the settings of a running node, whose subnets the machine joins if it can.</param>
internal sealed class SubnetChoice(ClusterSpec spec, NodeSpec node, NodeObservation seen, NetworkSettings? live, NetworkSettings? peer)
{
    private readonly NodeNetwork _after = LiveNetwork.WithLeases(spec.NetworkOf(node), seen, node.Address);

    private NodeNetwork Now => field ??= live is null ? _after : LiveNetwork.Read(seen, NodeDetail.Nothing, live, node.Address);

    /// <param name="rendered">The settings of the config that the spec renders. Subnets that it has are left to it.</param>
    public NodeSubnets Choose(NetworkSettings rendered) =>
        new(
            rendered.KubeletSubnets.Count == 0 ? Keep(live?.KubeletSubnets) ?? FindKubeletSubnets(rendered.ServiceCidrs) : [],
            rendered is { EtcdSubnets.Count: 0, IsControlPlane: true } ? Keep(live?.EtcdSubnets) ?? FindEtcdSubnets() : []
        );

    /// <summary>Keeps the subnets of the live config for as long as they select an address.</summary>
    private IReadOnlyList<string>? Keep(IReadOnlyList<string>? subnets) =>
        subnets is [var first, ..] && _after.Filter([first]).Count > 0 ? subnets : null;

    /// <summary>Finds one subnet for each address family of the Services. A family without an address stays unrestricted.</summary>
    private List<string> FindKubeletSubnets(IEnumerable<string> serviceCidrs)
    {
        var used = ListSubnets([.. ListAddressesIn(peer?.KubeletSubnets), .. Now.KubeletAddresses, .. _after.KubeletAddresses]).ToList();
        var families = serviceCidrs.Select(NetworkSettings.WholeFamily);
        return used.Count == 0 ? [] : [.. families.Select(all => used.Find(subnet => NetworkSettings.WholeFamily(subnet) == all) ?? all)];
    }

    private List<string> FindEtcdSubnets()
    {
        var shared = ListAddressesIn(peer?.EtcdSubnets).Concat(ListAddressesIn(peer?.KubeletSubnets));
        if (ListSubnets([.. shared, .. Now.EtcdAddresses, .. _after.EtcdAddresses]).FirstOrDefault() is not { } subnet)
        {
            return [];
        }

        // etcd advertises all its addresses in the subnet, so an endpoint that may move between the nodes is excluded.
        return spec.FindForeignEndpoint() is { } endpoint && IPNetwork.Parse(subnet).Contains(endpoint)
            ? [subnet, $"!{Cidrs.Single($"{endpoint}")}"]
            : [subnet];
    }

    private IReadOnlyList<IPAddress> ListAddressesIn(IReadOnlyList<string>? subnets) => subnets is [_, ..] ? _after.Filter(subnets) : [];

    /// <summary>Lists the subnet of each address, except for the addresses that the node loses with its new config.</summary>
    private IEnumerable<string> ListSubnets(IEnumerable<IPAddress> addresses) =>
        from address in TalosFirewall.IsOn(spec) ? addresses.Except(_after.VirtualIps) : []
        from own in _after.LinkWith(address)?.Addresses ?? []
        where own.Address.Equals(address)
        select $"{own.Network}";
}
