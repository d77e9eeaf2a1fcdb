using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.Core.Spec.Editing;
using Slipway.Integration.Tests.Cli.Commands;
using Slipway.Testing.Clusters;

namespace Slipway.Integration.Tests.Core.Operations.NodeLifecycle;

public sealed class ReplacementRefusalsTests
{
    private static readonly ClusterSpec s_spec = SpecReader.Read("cluster.yaml", HostedNetworkTests.Hosted).Spec!;

    [Theory]
    [InlineData("w1", "198.51.100.7", "enp1s0f0np0", "198.51.100.7", "203.0.113.21/31")]
    // Behind a NAT, and by name.
    [InlineData("w1", "198.51.100.7", "enp1s0f0np0", "192.168.1.7", "203.0.113.21/31")]
    [InlineData("w1", "new.example.org", "eno1", "198.51.100.7", "203.0.113.21/31")]
    [InlineData("w1", "new.example.org", "enp1s0f0np0", "203.0.113.21", null)]
    [InlineData("w1", "203.0.113.21", "enp1s0f0np0", "203.0.113.21", null)]
    // DHCP.
    [InlineData("w2", "198.51.100.7", "eth0", "198.51.100.7", null)]
    public void A_machine_keeps_the_address_that_it_has(string name, string at, string link, string has, string? refused) =>
        Assert.Equal(refused, Find(name, at, Subjects.Nic(link, has, 1500))?.Split(',')[0]);

    [Theory]
    [InlineData("198.51.100.7", "203.0.113.11/32")]
    [InlineData("203.0.113.11", null)]
    public void So_does_the_public_link_of_one_that_is_reached_on_the_private_network(string has, string? refused) =>
        Assert.Equal(
            refused,
            Find("cp1", "10.7.0.11", Subjects.Nic("eth0", has, 1500), Subjects.Nic("eth1", "10.7.0.11", 1500, index: 3))?.Split(',')[0]
        );

    [Fact]
    public void A_private_VLAN_follows_the_link_to_its_new_name()
    {
        var values = NodeDraft.ForMachine(s_spec, s_spec.Nodes[1], "203.0.113.21", Blank(Subjects.Nic("eno1", "203.0.113.21", 1500)));

        Assert.Equal(["interface.name", "privateInterface.name"], values.Where(value => value.Value == "eno1").Select(value => value.Key));
    }

    [Fact]
    public void Each_volume_gets_an_empty_disk_of_the_new_machine_unless_the_spec_names_one_of_its_disks()
    {
        var disks = new Dictionary<string, DataDiskSpec>
        {
            ["accounts"] = new() { Serial = "OLD1", Filesystem = "ext4" },
            ["ledger"] = new() { Serial = "CHOSEN" },
            ["snapshots"] = new() { Serial = "OLD2" },
        };
        var machine = Blank() with
        {
            Disks = [Disk("SYSTEM", 500, ""), Disk("CHOSEN", 4000, ""), Disk("USED", 3000, "xfs"), Disk("FREE", 2000, "")],
        };

        var values = NodeDraft.ForMachine(s_spec, s_spec.Nodes[1] with { Disks = disks }, "203.0.113.21", machine);

        Assert.Equal(
            [("disks.accounts", "{serial: FREE, filesystem: ext4}")],
            values.Where(value => value.Key.Contains("disks.", StringComparison.Ordinal))
        );

        static DiskObservation Disk(string serial, ulong gigabytes, string content) =>
            new($"/dev/{serial}", serial, null, "NVMe", gigabytes * 1_000_000_000, false, false) { Content = content };
    }

    [Fact]
    public void The_comments_that_list_the_disks_of_the_old_machine_are_removed()
    {
        const string Text = """
            nodes:
              - name: w1
                # Rack 4.
                # not selected: /dev/nvme1n1, serial OLD1
                install: {serial: OLD0}
                #disks:
                #  ledger: {serial: OLD1}
              - name: w2
                #disks:
                #  ledger: {serial: OTHER}

            """;

        var edited = NodeStanzas.WithoutDiskComments("cluster.yaml", Text, "w1");

        Assert.Equal(Text.Split('\n').Where((_, line) => line is not (3 or 5 or 6)), edited.Split('\n'));
    }

    private static string? Find(string name, string at, params LinkObservation[] links)
    {
        var dead = s_spec.Nodes.First(node => node.Name == name);
        return ReplacementRefusals.Find(dead, s_spec.NetworkOf(dead with { Address = at }), at, Blank(links))?.Found;
    }

    private static NodeObservation Blank(params LinkObservation[] links) =>
        new()
        {
            Name = "new",
            Mode = NodeMode.Maintenance,
            Links = links,
        };
}
