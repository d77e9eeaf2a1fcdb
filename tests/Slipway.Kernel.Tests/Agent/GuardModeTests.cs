using System.Net;
using System.Net.Sockets;
using Slipway.Kernel.Tests.Machine;
using Slipway.Kernel.Tests.Recorded;
using Slipway.Xdp;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Maps;
using Slipway.Xdp.Status;

namespace Slipway.Kernel.Tests.Agent;

/// <summary>Mode guard with real sockets that overflow. Alone, because the kernel counts softnet drops for all networks together.</summary>
[Collection(nameof(Alone))]
public sealed class GuardModeTests : IDisposable
{
    private const string Stranger = "10.77.0.9";
    private const int SecondPort = 8030;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    private readonly VethPair _wire = new();
    private readonly AgentHome _home;

    public GuardModeTests()
    {
        _home = new AgentHome(_wire.Node);
        _home.Configure(
            Wishes.Guard(
                mode: "guard",
                more: """, "limits": {"unknown": {"source": {"packetsPerSecond": 1, "burst": 1}}}""",
                ports: $"{GuardedTraffic.Port}-{SecondPort}"
            )
        );
    }

    [Fact]
    public void A_flood_that_overflows_a_socket_arms_it_once_and_its_end_stands_it_down()
    {
        using var rpc = StartRpc();
        using var agent = _home.StartUntil(IsReady);
        using (var bearable = new UdpInbox(_wire, GuardedTraffic.Port, Stranger))
        {
            bearable.Send(200);
            Assert.Equal(200, bearable.Receive(200));
        }

        using var map = OpenConfig();
        using var program = new ConfigMap(map);
        using (var victim = _wire.Node.Inside(NewSocket))
        using (var flooder = _wire.World.Inside(NewSocket))
        {
            victim.ReceiveBufferSize = 16 << 10;
            victim.BindWhenFree(new IPEndPoint(IPAddress.Parse("10.77.0.1"), GuardedTraffic.Port));
            flooder.Bind(new IPEndPoint(IPAddress.Parse(Stranger), 0));
            flooder.Connect(victim.LocalEndPoint!);
            Assert.Equal(FilterMode.Observe, program.Mode);

            // Counted in the pauses of the flood, so that a stall of the whole machine is not held against the agent.
            var unarmed = TimeSpan.Zero;
            // Longer than the 10 s after which a guard that only looked at losses would stand down.
            for (var flood = TimeSpan.Zero; flood < TimeSpan.FromSeconds(13); flood += s_pause)
            {
                FloodAndRead(flooder, victim);
                unarmed += program.Mode == FilterMode.Enforce ? TimeSpan.Zero : s_pause;
            }

            Assert.InRange(unarmed, TimeSpan.Zero, TimeSpan.FromSeconds(1));
            var during = _home.Status()!;
            Assert.Equal((true, 1, 0), (during.Guard!.Armed, during.Guard.Arms, during.Guard.StandDowns));
            Assert.Equal(Stranger, during.Observation!.Senders[0].Address);
        }

        var after = _home.Until(status => status.Guard is { Armed: false, StandDowns: 1 });
        using var stranger = new UdpInbox(_wire, GuardedTraffic.Port, Stranger);
        stranger.Send(200);
        Assert.Equal(200, stranger.Receive(200));
        Assert.Empty(after.Problems);
        Assert.Matches(
            @"guard: armed: \d+ UDP receive errors\nguard: stood down for peers: .*\nguard: stood down: no loss and no flood for 10 s",
            agent.Said
        );
    }

    [Fact]
    public void A_flood_of_strangers_that_the_kernel_bears_arms_it_against_them_and_costs_peers_nothing()
    {
        const string Limit = """{"source": {"packetsPerSecond": 1, "burst": 1}}""";
        _home.Configure(
            Wishes.Guard(
                mode: "guard",
                more: $$""", "limits": {"unknown": {{Limit}}, "known": {{Limit}} }""",
                ports: $"{GuardedTraffic.Port}-{SecondPort}"
            )
        );
        using var rpc = StartRpc();
        using var agent = _home.StartUntil(IsReady);
        using var peer = new UdpInbox(_wire, GuardedTraffic.Port, GuardedTraffic.Operator);
        using var flooder = new FrameSender(_wire);
        // No socket has this port, so none can overflow.
        var frame = Frames.Udp(IPAddress.Parse(Stranger), IPAddress.Parse("10.77.0.1"), 5000, SecondPort, new byte[40]);

        var armed = _home.Until(status =>
        {
            for (var sent = 0; sent < 5000; sent++)
            {
                flooder.Send(frame);
            }

            return status.Counters.Any(cell => cell is { Group: PeerGroup.Unknown, Verdict: Verdict.Drop });
        });
        peer.Send(200);

        Assert.Equal(200, peer.Receive(200));
        Assert.StartsWith("armed against strangers", armed.DescribeGuard(), StringComparison.Ordinal);
        _home.Until(status => status.Counters.Any(cell => cell is { Group: PeerGroup.Known, Verdict: Verdict.WouldDrop }));
    }

    [Fact]
    public void Without_a_stake_table_it_observes_whatever_the_node_loses()
    {
        using var agent = _home.StartUntil(status => AttachMatrixTests.Attached(status, "driver-frags"));
        using var full = new FullSocket(_wire.Node, SecondPort);

        var status = _home.Until(status => status.Observation is { Lost.UdpReceiveErrors: > 1000 });

        Assert.Equal(new GuardStatus { Armed = false }, status.Guard);
        AssertStrangersPass();
    }

    [Fact]
    public void Stray_packets_to_a_socket_that_nobody_reads_do_not_arm_it()
    {
        using var rpc = StartRpc();
        using var agent = _home.StartUntil(IsReady);
        using var sendOnly = new FullSocket(_wire.Node, SecondPort, datagrams: 1, isRead: false);

        var status = _home.Until(status => status.Observation is { Lost.UdpReceiveErrors: > 5 });

        Assert.Equal(new GuardStatus { Armed = false }, status.Guard);
    }

    [Fact]
    public void A_full_socket_of_another_program_does_not_arm_it()
    {
        using var rpc = StartRpc();
        using var agent = _home.StartUntil(IsReady);
        using var full = new FullSocket(_wire.Node, port: 5353);
        var began = DateTimeOffset.UtcNow;

        var status = _home.Until(status => status.WrittenAt > began + TimeSpan.FromSeconds(1));

        Assert.Equal((new GuardStatus { Armed = false }, 0UL), (status.Guard, status.Observation!.Lost.UdpReceiveErrors));
    }

    [Fact]
    public void An_agent_that_ends_or_dies_while_armed_leaves_no_limit_behind()
    {
        using var rpc = StartRpc();
        using var full = new FullSocket(_wire.Node, SecondPort);
        using (var ended = _home.StartUntil(status => IsReady(status) && status.Guard!.Armed))
        {
            Assert.Equal(0, ended.Stop());
            AssertStrangersPass();
        }

        using var killed = _home.StartUntil(status => IsReady(status) && status.Guard!.Armed);
        killed.Kill();
        using (var map = OpenConfig())
        using (var program = new ConfigMap(map))
        {
            Assert.Equal(FilterMode.Enforce, program.Mode);
            // As if 16 seconds had passed.
            program.Heartbeat -= (ulong)(16 * KernelTicks.PerSecond);
        }

        AssertStrangersPass();
    }

    public void Dispose()
    {
        _home.Dispose();
        _wire.Dispose();
    }

    private static bool IsReady(AgentStatus status) =>
        AttachMatrixTests.Attached(status, "driver-frags") && status.Stake is { Stale: null };

    private static Socket NewSocket() => new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);

    /// <summary>More datagrams come between two reads than the socket holds.</summary>
    private static void FloodAndRead(Socket flooder, Socket victim)
    {
        var datagram = new byte[1000];
        for (var sent = 0; sent < 100; sent++)
        {
            flooder.Send(datagram);
        }

        Thread.Sleep(s_pause);
        while (victim.Available > 0)
        {
            victim.Receive(datagram);
        }
    }

    private SolanaRpc StartRpc() => new(_wire.Node, "127.0.0.1:8899", new SolanaCluster("45.0.0"));

    private FileDescriptor OpenConfig() => Bpf.OpenPin(Path.Combine(Directory.GetDirectories(_home.Pins, "tables-*")[0], "data-config"))!;

    private void AssertStrangersPass()
    {
        using var stranger = new UdpInbox(_wire, GuardedTraffic.Port, Stranger);
        stranger.Send(100);
        Assert.Equal(100, stranger.Receive(100));
    }
}
