using System.Globalization;
using Slipway.Machines.Tests.Agent;
using Slipway.Machines.Tests.Booting;
using Slipway.Testing.Packets;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Machines.Tests.Nics;

/// <summary>A machine whose links have been in use before the agent starts: two have received a download, and four are a bond.</summary>
public sealed class BusyNode : IAsyncLifetime
{
    private VirtualMachine? _machine;

    internal static byte[] LargeFrame { get; } =
        Parcel.Udp("large", TestNetwork.Closed, new byte[8900]).From(TestNetwork.Operator, Framing.PlainIpv4);

    internal VirtualMachine Machine => _machine!;

    internal GuestAgent Agent => new(Machine);

    public async ValueTask InitializeAsync()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var olderVirtio = VirtualNic.Virtio with { Driver = "older", Model = "virtio-net-pci,queue_reset=off" };
        _machine = await VirtualMachine.StartAsync(
            new MachineRequest { Kernel = "6.18", Nics = [VirtualNic.Virtio, olderVirtio, VirtualNic.Igb, VirtualNic.E1000e] },
            cancellationToken
        );
        // The veths get the bond's MAC and have no bus, so only their numbers tell them apart.
        await Machine.RunAsync(
            $"""
            set -e
            ip link set $(basename /sys/class/net/eth*) name older
            for nic in virtio_net older; do ip link set $nic mtu 9000 up; done
            modprobe bonding mode=balance-xor miimon=100
            for nic in member0 member1; do ip link add $nic type veth; done
            for nic in igb e1000e member0 member1; do ip link set $nic master bond0; done
            ip link set bond0 promisc on up
            ip link add link bond0 name vlan type vlan id {VlanTag.Inner.Control & 0xfff}
            ip link set vlan up
            echo '{TestNetworkConfig.Stake}' >{TestNetworkConfig.StakePath}
            """,
            cancellationToken
        );
        // virtio sizes its buffers by the frames that it has seen lately.
        await DeliverAsync("virtio_net", Enumerable.Repeat(LargeFrame, 500), cancellationToken);
        await DeliverAsync("older", Enumerable.Repeat(LargeFrame, 500), cancellationToken);
        await ConfigureAsync(interruptCpu: 1, cancellationToken);
        await Agent.StartAsync(cancellationToken);
        await Agent.UntilGuardedAsync(6, cancellationToken);
    }

    public ValueTask DisposeAsync() => _machine?.DisposeAsync() ?? ValueTask.CompletedTask;

    internal Task ConfigureAsync(int interruptCpu, CancellationToken cancellationToken) =>
        Agent.ConfigureAsync(
            TestNetworkConfig.Json(["virtio_net", "older", "bond0"], $$""", "affinity": {"irq": "{{interruptCpu}}"}"""),
            cancellationToken
        );

    /// <summary>Sends frames once the NIC has a carrier, and waits until its driver has counted them.</summary>
    internal async Task DeliverAsync(string nic, IEnumerable<byte[]> frames, CancellationToken cancellationToken)
    {
        await Machine.RunAsync($"until grep -q 1 /sys/class/net/{nic}/carrier; do usleep 50000; done", cancellationToken);
        using var cable = new TapSocket(Machine.Network, nic);
        var expected = await CountReceivedAsync(nic, cancellationToken);
        foreach (var frame in frames)
        {
            cable.Send(frame);
            expected++;
        }

        await Machine.RunAsync($"until [ $(cat {CounterOf(nic)}) -ge {expected} ]; do usleep 50000; done", cancellationToken);
    }

    internal async Task<int> CountReceivedAsync(string link, CancellationToken cancellationToken) =>
        int.Parse(await Machine.RunAsync($"cat {CounterOf(link)}", cancellationToken), CultureInfo.InvariantCulture);

    private static string CounterOf(string link) => $"/sys/class/net/{link}/statistics/rx_packets";
}

public sealed class BusyNodeTests(BusyNode node) : IClassFixture<BusyNode>
{
    private const int Frames = 20;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("virtio_net", "driver-frags", "")]
    [InlineData("older", "tcx", "cannot reset its queues")]
    public async Task The_large_frames_of_a_download_still_arrive_after_the_attach(string nic, string attach, string why)
    {
        var before = await node.Agent.IdleStatusAsync(Cancellation);

        await node.DeliverAsync(nic, Enumerable.Repeat(BusyNode.LargeFrame, Frames), Cancellation);

        Assert.Equal((Passed: Frames, Dropped: 0), await CountAsync(before, Frames));
        var link = before.Interfaces.Single(link => link.Name == nic);
        Assert.Equal(attach, link.Attach);
        Assert.Contains(why, link.Why, StringComparison.Ordinal);
        // The ring is at its largest size again.
        Assert.Matches(@"(?s)maximums:(\s+RX:\s+\d+\n).*settings:\1", await node.Machine.RunAsync($"ethtool -g {nic}", Cancellation));
    }

    [Theory]
    [InlineData("igb")]
    [InlineData("e1000e")]
    public async Task No_banned_packet_reaches_the_VLAN_of_a_bond_by_any_member(string member)
    {
        var tagged = Framing.WithShape("tagged", Ipv4Shape.Plain, VlanTag.Inner);
        var packet = Parcel.Udp("", TestNetwork.Guarded, new byte[40]);
        var before = await node.Agent.IdleStatusAsync(Cancellation);
        var received = await node.CountReceivedAsync("vlan", Cancellation);

        await node.DeliverAsync(member, Enumerable.Repeat(packet.From(TestNetwork.Banned, tagged), Frames), Cancellation);
        await node.DeliverAsync(member, Enumerable.Repeat(packet.From(TestNetwork.Operator, tagged), Frames), Cancellation);

        Assert.Equal((Passed: Frames, Dropped: Frames), await CountAsync(before, 2 * Frames));
        Assert.Equal(received + Frames, await node.CountReceivedAsync("vlan", Cancellation));
    }

    [Fact]
    public async Task Members_that_look_alike_each_keep_their_filter()
    {
        var pins = await node.Machine.RunAsync("ls /sys/fs/bpf/slipway/nics/*veth*/xdp", Cancellation);

        Assert.Equal(2, pins.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
    }

    [Fact]
    public async Task Interrupts_return_to_their_CPU_after_the_queues_changed()
    {
        await node.Machine.RunAsync("ethtool -L igb combined 1", Cancellation);
        // A round may have been under way, so the next whole one counts.
        await node.Agent.IdleStatusAsync(Cancellation);
        await node.Agent.IdleStatusAsync(Cancellation);

        var cpus = await node.Machine.RunAsync(
            "for irq in $(ls /sys/class/net/igb/device/msi_irqs); do cat /proc/irq/$irq/smp_affinity_list; done | sort -u",
            Cancellation
        );
        Assert.Equal("1\n", cpus);
    }

    [Fact]
    public async Task A_CPU_that_the_kernel_refuses_for_interrupts_is_a_problem_until_it_is_corrected()
    {
        await node.ConfigureAsync(interruptCpu: 7, Cancellation);
        var refused = await node.Agent.UntilAsync(status => status.Config.Generation > 1, Cancellation);
        await node.ConfigureAsync(interruptCpu: 1, Cancellation);
        var corrected = await node.Agent.UntilAsync(status => status.Config.Generation > refused.Config.Generation, Cancellation);

        Assert.Contains("cpus.network", Assert.Single(refused.Problems), StringComparison.Ordinal);
        Assert.Empty(corrected.Problems);
    }

    private async Task<(int Passed, int Dropped)> CountAsync(AgentStatus before, int frames)
    {
        var cells = (await node.Agent.CountedSinceAsync(before, frames, Cancellation)).ToLookup(
            cell => cell.Key.Verdict,
            cell => cell.Value
        );
        return (cells[Verdict.Pass].Sum(), cells[Verdict.Drop].Sum());
    }
}
