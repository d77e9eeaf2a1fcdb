using Slipway.Core.Doctor;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Doctor.Checks;

public sealed class NetworkChecksTests
{
    [Theory]
    [InlineData("eth0", CheckOutcome.Pass)]
    [InlineData("eth7", CheckOutcome.Fail)]
    public void A_link_that_the_spec_names_has_to_be_there(string name, CheckOutcome outcome)
    {
        var subject = Subjects.Worker();
        subject = subject with { Node = subject.Node with { Interface = new InterfaceSpec { Name = name } } };

        Assert.Equal(outcome, subject.Line("link.there").Outcome);
    }

    [Fact]
    public void The_private_link_has_to_be_there_with_its_address_route_and_MTU()
    {
        const string config = """
            {apiVersion: v1alpha1, kind: LinkConfig, name: eth1, mtu: 9000, addresses: [{address: 10.7.0.5/24}, {address: 10.7.0.6/24}],
              routes: [{destination: 10.8.0.0/16, gateway: 10.7.0.1}, {destination: 10.9.0.0/16, gateway: 10.7.0.1}]}
            """;
        var subject = Subjects.Worker(links: [Subjects.Nic("eth0", "10.0.0.101", 9000), Subjects.Nic("eth1", "10.7.0.5", 1500, index: 3)]);
        subject = subject.Intending(config) with
        {
            Node = subject.Node with
            {
                Interface = new() { Name = "eth0" },
                PrivateInterface = new() { Name = "eth7" },
            },
        };
        var routed = subject with { Detail = new NodeDetail { Routes = [new("eth1", "10.8.0.0/16", "10.7.0.1")] } };

        Assert.Equal(CheckOutcome.Fail, subject.Line("link.there", "eth7").Outcome);
        Assert.Equal(CheckOutcome.Fail, subject.Line("link.mtu", "eth1").Outcome);
        Assert.Equal(CheckOutcome.Unknown, subject.Line("link.addresses", "route 10.8.0.0/16").Outcome);
        Assert.Equal(
            [CheckOutcome.Pass, CheckOutcome.Fail, CheckOutcome.Pass, CheckOutcome.Fail],
            routed.Lines("link.addresses").Select(line => line.Outcome)
        );
    }

    [Theory]
    [InlineData("52:54:00:00:00:01", CheckOutcome.Pass)]
    [InlineData("52:54:00:00:00:02", CheckOutcome.Fail)]
    public void A_machine_with_another_mac_than_the_specs_is_another_machine(string mac, CheckOutcome outcome)
    {
        var subject = Subjects.Worker();
        subject = subject with
        {
            Node = subject.Node with { Identity = new NodeIdentity { Mac = mac } },
            Seen = subject.Seen with { Macs = ["52:54:00:00:00:01"] },
        };

        Assert.Equal(outcome, subject.Line("node.identity").Outcome);
    }

    [Fact]
    public void Mtu_is_judged_on_the_vlan_on_its_bond_and_on_every_member()
    {
        var address = Subjects.Worker().Node.Address;
        var subject = Subjects
            .Worker(
                links:
                [
                    Subjects.Over("vlan", "bond0.7", address, 9000, index: 5, parent: 4),
                    Subjects.Over("bond", "bond0", null, 9000, index: 4),
                    Subjects.Nic("eth0", null, 9000, index: 2, master: 4),
                    Subjects.Nic("eth1", null, 1500, index: 3, master: 4),
                    Subjects.Nic("eth2", null, 1500, index: 6),
                ]
            )
            .Intending("{apiVersion: v1alpha1, kind: BondConfig, name: bond0, mtu: 9000}");

        var lines = subject.Lines("link.mtu");

        Assert.Equal(["bond0.7", "bond0", "eth0", "eth1"], lines.Select(line => line.Subject));
        Assert.Equal([CheckOutcome.Pass, CheckOutcome.Pass, CheckOutcome.Pass, CheckOutcome.Fail], lines.Select(line => line.Outcome));
    }

    [Theory]
    [InlineData(9000, CheckOutcome.Pass)]
    [InlineData(1500, CheckOutcome.Warn)]
    public void Ciliums_own_link_is_a_hop_too(int mtu, CheckOutcome outcome)
    {
        var subject = Subjects.Worker();
        subject = subject with
        {
            Seen = subject.Seen with { Links = [.. subject.Seen.Links, Subjects.Over("veth", "cilium_host", null, mtu, index: 9)] },
        };

        Assert.Equal(outcome, subject.Line("link.mtu", "cilium_host").Outcome);
    }

    [Theory]
    [InlineData("mlx5_core", 9000, CheckOutcome.Pass, "several pieces")]
    [InlineData("mlx5_core", 1500, CheckOutcome.Pass, "one piece")]
    [InlineData("ixgbe", 3000, CheckOutcome.Pass, "one piece")]
    [InlineData("ixgbe", 9000, CheckOutcome.Fail, "up to MTU 3050")]
    [InlineData("ena", 9000, CheckOutcome.Fail, "up to MTU 3498")]
    [InlineData("igc", 1500, CheckOutcome.Pass, "one piece")]
    [InlineData("i40e", 9000, CheckOutcome.Warn, "known bugs")]
    [InlineData("r8169", 1500, CheckOutcome.Warn, "has no native XDP")]
    [InlineData("tg3", 1500, CheckOutcome.Warn, "without known native XDP")]
    public void A_driver_is_judged_by_what_it_can_do_at_the_wanted_mtu(string driver, int mtu, CheckOutcome outcome, string got)
    {
        var subject = Subjects.Worker("firedancer");
        var line = (
            subject with
            {
                Spec = subject.Spec! with { Network = subject.Spec.Network with { Mtu = mtu } },
                Seen = subject.Seen with { Links = [Subjects.Nic("eth0", subject.Node.Address, mtu, driver: driver)] },
            }
        ).Line("link.xdp", "eth0");

        Assert.Equal(outcome, line.Outcome);
        Assert.Contains(got, line.Got, StringComparison.Ordinal);
    }

    [Fact]
    public void Where_only_the_filter_wants_xdp_a_poor_driver_is_a_warning_for_it_has_a_way_round()
    {
        var subject = Subjects.Worker(links: Subjects.Nic("eth0", null, 9000, driver: "ixgbe"));
        subject = subject with { Spec = subject.Spec! with { Xdp = new XdpSpec { Mode = FilterMode.Enforce } } };

        Assert.Equal(CheckOutcome.Warn, subject.Line("link.xdp", "eth0").Outcome);
        Assert.Equal(CheckOutcome.NotApplicable, (subject with { Node = subject.Node with { Profile = null } }).Line("link.xdp").Outcome);
    }
}
