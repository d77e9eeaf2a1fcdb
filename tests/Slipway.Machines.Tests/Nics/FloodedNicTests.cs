using System.Diagnostics;
using System.Net;
using Slipway.Agent;
using Slipway.Machines.Tests.Agent;
using Slipway.Machines.Tests.Booting;
using Slipway.Testing.Packets;
using Slipway.Xdp;

namespace Slipway.Machines.Tests.Nics;

/// <summary>
/// The kernels of Talos are flooded, too. The limits are so low that a flood fits into the NIC's ring, and all is counted.
/// </summary>
public abstract class FloodedNicTests : NicTests
{
    private const int Burst = 20;

    /// <summary>The stakeholder sends so many packets after each flood. All of them together are within its burst.</summary>
    private const int Honest = 5;

    private static readonly byte[] s_shortHeader = [0x40, .. new byte[36]];

    private readonly GuardedMachine _machine;

    protected FloodedNicTests(GuardedMachine machine)
        : base(machine) => _machine = machine;

    [Fact]
    public async Task Floods_of_short_headers_later_fragments_and_a_forged_stakeholder_meet_their_limits_and_a_stakeholder_passes()
    {
        await _machine.GuardAsync(1500, Cancellation);
        await _machine.Machine.RunAsync($"ip link set {VirtualNic.Virtio.Driver} promisc on", Cancellation);
        await ConfigureAsync(limits: LowLimits());
        try
        {
            var fragment = Framing.WithShape("later fragment", new Ipv4Shape { Fragment = 0x2001 });
            await FloodAsync(number => new([198, 18, 0, number]), Framing.PlainIpv4, PortRole.TpuQuic, Reason.ClassLimit);
            await FloodAsync(number => new([198, 18, 1, number]), fragment, PortRole.Fragment, Reason.ClassLimit);
            await FloodAsync(_ => TestNetworkConfig.OtherStakeholder, Framing.PlainIpv4, PortRole.TpuQuic, Reason.SourceLimit);
        }
        finally
        {
            await ConfigureAsync();
        }
    }

    private async Task FloodAsync(Func<byte, IPAddress> source, Framing framing, PortRole role, Reason reason)
    {
        using var cable = new TapSocket(_machine.Machine.Network, VirtualNic.Virtio.Driver);
        var before = await _machine.Agent.IdleStatusAsync(Cancellation);
        var clock = Stopwatch.StartNew();

        Send(cable, Window, source, framing);
        var flood = await _machine.Agent.CountedSinceAsync(before, Window, Cancellation);
        // A rate of one packet a second is rounded up for each tick of the kernel, and stays below two.
        var refilled = 2 * (int)Math.Ceiling(clock.Elapsed.TotalSeconds);
        Send(cable, Honest, _ => TestNetwork.Staked.Ipv4, Framing.PlainIpv4);
        var all = await _machine.Agent.CountedSinceAsync(before, Window + Honest, Cancellation);

        var dropped = Assert.Single(flood, cell => cell.Key.Verdict != Verdict.Pass);
        Assert.Equal((Verdict.Drop, role, reason), (dropped.Key.Verdict, dropped.Key.Role, dropped.Key.Reason));
        Assert.InRange(Window - dropped.Value, Burst, Burst + refilled);
        Assert.Equal(Window - dropped.Value + Honest, all.Where(cell => cell.Key.Verdict == Verdict.Pass).Sum(cell => cell.Value));
    }

    private static void Send(TapSocket cable, int packets, Func<byte, IPAddress> source, Framing framing)
    {
        for (byte number = 1; number <= packets; number++)
        {
            var flow = new Flow(source(number), 5000, TestNetwork.NodeIpv4, TestNetwork.TpuQuic);
            cable.Send(framing.Frame(flow, Headers.Udp, Headers.UdpTo(flow, s_shortHeader)));
        }
    }

    private static string LowLimits()
    {
        var limit = $$"""{"packetsPerSecond": 1, "burst": {{Burst}} }""";
        return $$"""{"weights": false, "roles": { {{Role(PortRole.TpuQuic)}}, {{Role(PortRole.Fragment)}} } }""";

        string Role(PortRole role) =>
            $$""" "{{EnumNames.Format(role)}}": {"unknown": {"newcomers": {{limit}} }, "staked": {"source": {{limit}} } }""";
    }
}
