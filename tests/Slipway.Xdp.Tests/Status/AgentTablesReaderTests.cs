using System.Net;
using Slipway.Testing.Clusters;
using Slipway.Xdp.Reference;
using Slipway.Xdp.Status;

namespace Slipway.Xdp.Tests.Status;

public sealed class AgentTablesReaderTests
{
    [Theory]
    [InlineData("192.0.2.0/24", PeerClass.Operator, "192.0.2.7/32", PeerClass.Banned, PeerClass.Operator)]
    [InlineData("192.0.2.0/24", PeerClass.Operator, "192.0.2.7/32", PeerClass.Node, PeerClass.Operator)]
    [InlineData("192.0.2.0/24", PeerClass.Banned, "192.0.2.7/32", PeerClass.Staked, PeerClass.Staked)]
    [InlineData("192.0.2.0/24", PeerClass.Banned, "192.0.2.0/24", PeerClass.Node, PeerClass.Node)]
    [InlineData("2001:db8::/64", PeerClass.Node, "2001:db8::7/128", PeerClass.Staked, PeerClass.Node)]
    public void Overlapping_peers_get_the_class_that_the_maps_hold(
        string outer,
        PeerClass outerClass,
        string inner,
        PeerClass innerClass,
        PeerClass expected
    )
    {
        var tables = Samples.Tables with
        {
            Peers = [new() { Network = outer, Class = outerClass }, new() { Network = inner, Class = innerClass }],
        };

        var read = AgentTablesReader.Read(tables, agentIsSilent: false);

        Assert.Equal(expected, read.Find(PacketAddress.From(IPNetwork.Parse(inner).BaseAddress)).Class);
    }

    [Fact]
    public void Of_very_many_overlapping_port_ranges_the_first_counts_without_delay()
    {
        var all = new PortStatus
        {
            Protocol = "udp",
            First = int.MinValue,
            Last = int.MaxValue,
            Role = PortRole.Guarded,
        };
        var gossip = all with { First = 8001, Last = 8002, Role = PortRole.Gossip };
        var tables = Samples.Tables with { Ports = [gossip, gossip with { Protocol = "tcp" }, .. Enumerable.Repeat(all, 200_000)] };

        var read = CpuTime.AssertShort(() => AgentTablesReader.Read(tables, agentIsSilent: false));

        Assert.Equal((65_536, 2), (read.UdpRoles.Count, read.TcpRoles.Count));
        Assert.Equal((PortRole.Gossip, PortRole.Guarded), (read.UdpRoles[8002], read.UdpRoles[8003]));
    }
}
