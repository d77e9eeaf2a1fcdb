using System.Net;
using Slipway.Core.Spec;
using Slipway.Testing.Configs;

namespace Slipway.Core.Tests.Spec;

/// <summary>The picture of a node's network, read from machine configs as people write them.</summary>
public sealed class NodeNetworkTests
{
    private const string Old = """
        machine:
          type: controlplane
          network:
            interfaces:
              - interface: bond0
                mtu: 9000
                bond: {interfaces: [eth0, eth1]}
                addresses: [203.0.113.11/31, "2001:db8::11/64"]
                routes: [{network: 0.0.0.0/0, gateway: 203.0.113.10}, {network: "::/0", gateway: "fe80::1"}]
                vlans: [{vlanId: 7, mtu: 1400, cidr: 10.7.0.11/24, vip: {ip: 10.7.0.1}, routes: [{network: 10.8.0.0/24}]}]
              - {interface: wg0, addresses: [192.168.9.1/24], wireguard: {listenPort: 51820}}
              - {interface: lo, addresses: [198.51.100.53/32]}
              - {interface: eth5, ignore: true, addresses: [10.0.0.1/8]}
        """;

    private const string Documents = """
        machine: {type: controlplane}
        ---
        {apiVersion: v1alpha1, kind: Layer2VIPConfig, name: 10.7.0.1, link: bond0.7}
        ---
        apiVersion: v1alpha1
        kind: BondConfig
        name: bond0
        mtu: 9000
        links: [eth0, eth1]
        addresses: [{address: 203.0.113.11/31}, {address: "2001:db8::11/64"}]
        routes: [{gateway: 203.0.113.10}, {gateway: "fe80::1"}, {gateway: 203.0.113.99, table: "100"}]
        ---
        {apiVersion: v1alpha1, kind: VLANConfig, name: bond0.7, vlanID: 7, parent: bond0, mtu: 1400,
          addresses: [{address: 10.7.0.11/24}], routes: [{destination: 10.8.0.0/24}]}
        ---
        {apiVersion: v1alpha1, kind: WireguardConfig, name: wg0, addresses: [{address: 192.168.9.1/24}]}
        ---
        {apiVersion: v1alpha1, kind: LinkConfig, name: lo, addresses: [{address: 198.51.100.53/32}]}
        """;

    [Theory]
    [InlineData(Old)]
    [InlineData(Documents)]
    public void Both_forms_give_the_same_links_routes_and_sources(string config)
    {
        var network = NetworkText.Read(config);

        Assert.Equal(
            [
                "bond0 Bond 9000 203.0.113.11/31 2001:db8::11/64 0.0.0.0/0>203.0.113.10 ::/0>fe80::1",
                "bond0.7 Vlan 1400 10.7.0.11/24 10.8.0.0/24>",
                "lo Inner  198.51.100.53/32",
                "wg0 WireGuard  192.168.9.1/24",
            ],
            NetworkText.Describe(network)
        );
        Assert.Equal(
            ["10.7.0.11/32", "192.168.9.1/32", "2001:db8::11/128", "203.0.113.11/32"],
            network.Sources.Order(StringComparer.Ordinal)
        );
        Assert.Equal("bond0.7", network.ClusterLink!.Name);
        Assert.Equal([IPAddress.Parse("10.7.0.1")], network.VirtualIps);
        Assert.True(network.IsOnLink(IPAddress.Parse("10.8.0.5")));
        Assert.False(network.IsOnLink(IPAddress.Parse("203.0.113.12")));
    }

    [Theory]
    [InlineData("", "", "10.1.0.5")]
    [InlineData("", "serviceSubnets: ['fd00:1::/112', 10.96.0.0/12]", "2001:db8::11 10.1.0.5")]
    [InlineData("", "podSubnets: [10.1.0.0/16]", "10.2.0.5")]
    [InlineData("kubelet: {nodeIP: {validSubnets: [203.0.113.0/24, 10.0.0.0/8]}},", "", "203.0.113.11")]
    [InlineData("kubelet: {nodeIP: {validSubnets: [0.0.0.0/0, '!10.1.0.5']}},", "", "10.2.0.5")]
    [InlineData("kubelet: {nodeIP: {validSubnets: ['!10.0.0.0/8']}},", "", "")]
    [InlineData("features: {nodeAddressSortAlgorithm: v2},", "", "10.2.0.5")]
    [InlineData("kubelet: {nodeIP: {validSubnets: [10.0.0.0/8]}, extraArgs: {node-ip: 203.0.113.11}},", "", "203.0.113.11")]
    [InlineData("kubelet: {extraArgs: {node-ip: '10.2.0.5,2001:db8::11'}},", "", "10.2.0.5 2001:db8::11")]
    public void Kubelet_chooses_by_the_rules_of_Talos(string machine, string cluster, string expected)
    {
        var network = NetworkText.Read(
            $$$"""
            machine: { {{{machine}}} network: {interfaces: [
              {interface: eth0, addresses: [203.0.113.11/24, "2001:db8::11/64", 169.254.0.1/16]},
              {interface: eth1, addresses: [10.2.0.5/24, 10.1.0.5/8]}]}}
            cluster: {network: { {{{cluster}}} }}
            """
        );

        Assert.Equal(expected, string.Join(' ', network.KubeletAddresses));
    }

    [Theory]
    [InlineData("10.0.0.0/16", "203.0.113.11/32 10.0.0.0/16")]
    [InlineData("198.51.100.0/24", "203.0.113.11/32 198.51.100.0/24")]
    [InlineData("198.0.0.0/8", "203.0.113.11/32")]
    public void A_lease_is_unknown_and_only_a_narrow_or_private_subnet_stands_in_for_it(string subnet, string sources)
    {
        var network = NetworkText.Read("machine: {kubelet: {nodeIP: {validSubnets: [" + subnet + "]}}}");

        Assert.Empty(network.KubeletAddresses);
        Assert.Null(network.IsOnLink(IPAddress.Parse("203.0.113.12")));
        Assert.Equal(sources, string.Join(' ', network.Sources));
    }

    [Theory]
    [InlineData("machine: {network: {interfaces: [{deviceSelector: {driver: ice}, addresses: [10.0.0.5/24]}]}}")]
    [InlineData(
        "{apiVersion: v1alpha1, kind: LinkAliasConfig, name: net%d, selector: {match: 'true'}}\n---\n"
            + "{apiVersion: v1alpha1, kind: LinkConfig, name: net1, addresses: [{address: 10.0.0.5/24}]}"
    )]
    public void A_link_behind_a_selector_has_addresses_but_no_known_name(string config) =>
        Assert.True(NetworkText.Read(config).ClusterLink is { IsSelected: true, Addresses.Count: 1 });

    [Theory]
    [InlineData("enp129s0f0", 4094, true, "enp129s0f0.4094")]
    [InlineData("enp1s0f0np0", 100, false, "enp1s0f0np0.100")]
    [InlineData("enp1s0f0np0", 100, true, "enp1837f68.100")]
    [InlineData("enp1s0f0np0", 4000, false, "enp1837f68.4000")]
    public void A_VLAN_has_a_name_that_the_kernel_takes(string parent, int id, bool classic, string expected) =>
        Assert.Equal(expected, DeclaredNetwork.VlanName(parent, id, classic));
}
