using Slipway.Core.Configs;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Doctor;
using Slipway.Core.Importing;
using Slipway.Core.Observing;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Documents;
using Slipway.Testing.Credentials;

namespace Slipway.Core.Tests.Authoring.Importing;

/// <summary>Imports of nodes whose links were configured without Slipway.</summary>
public sealed partial class ClusterImportTests
{
    private const string DefaultDhcp = "machine: {certSANs: {$patch: delete}}";
    private const string Items = "machine: {network: {interfaces: [";
    private const string Route = "routes: [{network: 0.0.0.0/0, gateway: 10.0.0.1}]";
    private const string StaticItem = Items + "{interface: eth0, addresses: [10.0.0.21/24], " + Route + "}]}}";
    private const string SelectedItem = Items + "{deviceSelector: {physical: true}, dhcp: true}]}}";
    private const string StaticDocument =
        "{apiVersion: v1alpha1, kind: LinkConfig, name: eth0, addresses: [{address: 10.0.0.21/24}], routes: [{gateway: 10.0.0.1}]}";

    public static TheoryData<string, string> HandMadeLinks =>
        new()
        {
            { "v1.11.5", DefaultDhcp },
            { "v1.11.5", StaticItem },
            { "v1.13.9", DefaultDhcp },
            { "v1.13.9", StaticItem },
            { "v1.13.9", StaticDocument },
            { "v1.13.9", SelectedItem },
            { "v1.13.9", Items + "{interface: eth0, dhcp: true, mtu: 1500}]}}" },
            { "v1.13.9", Items + "{interface: eth0, dhcp: true, dhcpOptions: {routeMetric: 7}}]}}" },
            { "v1.14.0", "{apiVersion: v1alpha1, kind: DHCPv4Config, name: eth0}" },
        };

    [Theory]
    [MemberData(nameof(HandMadeLinks))]
    public void A_link_follows_the_MTU_key_of_the_imported_spec(string talos, string links)
    {
        var imported = ClusterImport.Create(CreateHandMade(talos, links));

        var edited = imported with { Text = imported.Text.Replace("mtu: 1500", "mtu: 9000", StringComparison.Ordinal) };

        Assert.Equal(9000, ReadNetwork(RenderWorker(edited)).MtuOf("eth0"));
    }

    [Theory]
    [MemberData(nameof(HandMadeLinks))]
    public void Naming_a_link_is_no_change_but_another_MTU_is(string talos, string links)
    {
        var cluster = CreateHandMade(talos, links);
        var worker = cluster.Nodes[1];

        var plain = ClusterImport.Create(cluster);
        var jumbo = ClusterImport.Create(cluster, new DraftChoices { Mtu = 9000 });

        Assert.Empty(plain.Notes);
        Assert.Empty(jumbo.LeftOut);
        Assert.True(ImplicitSettings.AreOnlyDifference(worker.Seen, worker.Config.Reveal(), RenderWorker(plain)));
        Assert.False(ImplicitSettings.AreOnlyDifference(worker.Seen, worker.Config.Reveal(), RenderWorker(jumbo)));
        var network = ReadNetwork(RenderWorker(jumbo));
        Assert.Equal(9000, network.MtuOf("eth0"));
        Assert.Equal(worker.Network.Links.SelectMany(link => link.AllRoutes), network.Links.SelectMany(link => link.AllRoutes));
        Assert.Equal(!links.Contains("addresses", StringComparison.Ordinal), network.Links.Any(link => link.Dhcp4));
    }

    [Theory]
    [InlineData(DefaultDhcp, false)]
    [InlineData(SelectedItem, true)]
    [InlineData(Items + "{interface: eth0, dhcp: true}]}}", true)]
    public void A_link_keeps_its_DHCP_client_identifier(string links, bool sendsNone)
    {
        var config = RenderWorker(ClusterImport.Create(CreateHandMade("v1.13.9", links)));

        Assert.Equal(sendsNone, config.Contains("clientIdentifier: none", StringComparison.Ordinal));
    }

    [Fact]
    public void Other_NICs_stay_up_and_keep_their_leases()
    {
        var cluster = CreateHandMade("v1.13.9", DefaultDhcp, Nic("eth0", "10.0.0.21/24"), Nic("eth1", "10.9.0.21/24"), Nic("eth2"));

        var network = ReadNetwork(RenderWorker(ClusterImport.Create(cluster, new DraftChoices { Mtu = 9000 })));

        Assert.Equal(["eth0 9000 True", "eth1  True", "eth2  False"], network.Links.Select(link => $"{link.Name} {link.Mtu} {link.Dhcp4}"));
    }

    [Fact]
    public void A_jumbo_MTU_that_the_config_has_lost_is_a_change()
    {
        var cluster = CreateHandMade("v1.13.9", DefaultDhcp, Nic("eth0", "10.0.0.21/24") with { Mtu = 9000 });
        var worker = cluster.Nodes[1];

        var wanted = RenderWorker(ClusterImport.Create(cluster, new DraftChoices { Mtu = 9000 }));

        Assert.False(ImplicitSettings.AreOnlyDifference(worker.Seen, worker.Config.Reveal(), wanted));
    }

    [Theory]
    [InlineData("v1.11.5")]
    [InlineData("v1.13.9")]
    public void The_chosen_MTU_reaches_a_VLAN_and_the_bond_beneath_it(string talos)
    {
        const string Vlan = "vlans: [{vlanId: 7, addresses: [10.0.0.21/24], " + Route + "}]";
        var cluster = CreateHandMade(
            talos,
            Items + "{interface: bond0, bond: {mode: 802.3ad, interfaces: [eth0]}, " + Vlan + "}]}}",
            Nic("eth0") with
            {
                Index = 1,
                MasterIndex = 2,
            },
            Nic("bond0") with
            {
                IsPhysical = false,
                Kind = "bond",
                Index = 2,
            },
            Nic("bond0.7", "10.0.0.21/24") with
            {
                IsPhysical = false,
                Kind = "vlan",
                VlanId = 7,
                Index = 3,
                ParentIndex = 2,
            }
        );

        var imported = ClusterImport.Create(cluster, new DraftChoices { Mtu = 9000 });

        Assert.Empty(imported.LeftOut);
        var network = ReadNetwork(RenderWorker(imported));
        Assert.All(cluster.Nodes[1].Seen.Links, link => Assert.Equal(9000, network.MtuOf(link.Name)));
    }

    [Fact]
    public void An_address_from_the_platform_is_not_mistaken_for_a_lease()
    {
        var cluster = CreateHandMade("v1.13.9", DefaultDhcp);
        var worker = cluster.Nodes[1] with { Detail = NodeDetail.Nothing with { StaticAddresses = ["10.0.0.21/24"] } };
        cluster = cluster with { Nodes = [cluster.Nodes[0], worker] };

        var plain = ReadNetwork(RenderWorker(ClusterImport.Create(cluster)));
        var jumbo = ReadNetwork(RenderWorker(ClusterImport.Create(cluster, new DraftChoices { Mtu = 9000 })));

        Assert.Empty(plain.Links);
        Assert.Equal(["10.0.0.21/24 9000 False"], jumbo.Links.Select(link => $"{link.Addresses[0]} {link.Mtu} {link.Dhcp4}"));
    }

    [Fact]
    public void An_MTU_that_cannot_be_applied_makes_the_import_incomplete()
    {
        var imported = ClusterImport.Create(CreateHandMade("v1.11.5", SelectedItem), new DraftChoices { Mtu = 9000 });

        Assert.StartsWith("w1: --mtu does not apply to eth0", Assert.Single(imported.LeftOut), StringComparison.Ordinal);
    }

    [Fact]
    public void A_patch_that_only_deletes_holds_no_secret()
    {
        var patch = Assert.Single(ClusterImport.Create(CreateHandMade("v1.13.9", DefaultDhcp)).Files.Values).Reveal();

        Assert.Contains("$patch: delete", patch, StringComparison.Ordinal);
        Assert.False(PlainSecrets.MayBeIn(patch));
        Assert.False(PlainSecrets.MayBeIn("{apiVersion: v1alpha1, kind: HostnameConfig, $patch: delete}"));
    }

    private static LinkObservation Nic(string name, params string[] addresses) =>
        new(name, "", 1500, true, null, 0, addresses) { IsPhysical = true };

    /// <summary>Creates a control plane on DHCP, and a worker with this patch and these links.</summary>
    private static LiveCluster CreateHandMade(string talos, string patch, params LinkObservation[] links)
    {
        var text = $$"""
            name: solana
            endpoint: https://10.0.0.11:6443
            talos: {version: {{talos}} }
            kubernetes: {version: v1.33.5}
            network: {operatorCIDRs: [192.0.2.0/24], mtu: 1500}
            nodes:
              - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: A} }
              - {name: w1, address: 10.0.0.21, role: worker, install: {serial: B} }
            """;
        var cluster = Patched(CreateFrom(text, "eth0", "").Living, "w1", patch);
        return cluster with { Nodes = [WithLinks(cluster.Nodes[0], []), WithLinks(cluster.Nodes[1], links)] };

        static LiveNode WithLinks(LiveNode node, LinkObservation[] own) =>
            node with
            {
                Seen = node.Seen with { Links = own.Length > 0 ? own : [Nic("eth0", $"{node.Address}/24")] },
            };
    }

    private static string RenderWorker(ImportedSpec imported)
    {
        var read = SpecReader.ReadForInstallers("cluster.yaml", imported.Text);
        Assert.True(read.Spec is not null, $"{string.Join('\n', read.Findings)}\n{imported.Text}");
        var patches = imported.Files.Where(file => !file.Key.Contains("cp1", StringComparison.Ordinal));
        var rendered = NodeRenderer.Render(
            new RenderRequest
            {
                Spec = read.Spec,
                Node = read.Spec.Nodes[1],
                Secrets = TestSecrets.Bundle,
                CiliumValues = null,
                Patches = [.. patches.Select(file => new PatchSource(file.Key, file.Value.Reveal()))],
            }
        );
        Assert.True(rendered.Config is not null, string.Join('\n', rendered.Findings));
        return rendered.Config.Reveal();
    }

    private static NodeNetwork ReadNetwork(string config) => NodeNetworkReader.Read(MachineConfigText.ParseOrThrow("config", config), "");
}
