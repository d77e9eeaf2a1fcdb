using System.Net;
using Slipway.Kernel.Tests.Machine;
using Slipway.Kernel.Tests.Recorded;
using Slipway.Testing.Kernel;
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

    private const string SmallPools = """
        "unknown": {"total": {"packetsPerSecond": 2000, "burst": 500}}, "known": {"total": {"packetsPerSecond": 2000, "burst": 500}}
        """;

    private readonly VethPair _wire = new();
    private readonly AgentHome _home;

    public GuardModeTests()
    {
        _home = new AgentHome(_wire.Node);
        Configure("guard", """ "unknown": {"source": {"packetsPerSecond": 1, "burst": 1}, "total": {"packetsPerSecond": 200}} """);
    }

    [Fact]
    public void A_flood_that_overflows_a_socket_shrinks_its_pool_and_normal_traffic_passes_afterwards_despite_other_loss()
    {
        Configure("guard", SmallPools);
        using var rpc = StartRpc();
        using var agent = _home.StartUntil(IsReady);
        using var peer = new SteadyStream(_wire, GuardedTraffic.Operator, GuardedTraffic.Port) { Rate = 4000, Capacity = 600 };

        var shrunk = _home.Until(status => status.PoolPercent <= 35);
        var during = WaitFor(seconds: 2);

        Assert.True(during.Floods is [{ Role: PortRole.Guarded, Group: PeerGroup.Known }]);
        var passed = Count(during, Verdict.Pass) - Count(shrunk, Verdict.Pass);
        Assert.InRange(passed / (during.WrittenAt - shrunk.WrittenAt).TotalSeconds, 100, 1000);
        Assert.True(Count(during, Verdict.Drop) > Count(shrunk, Verdict.Drop));

        // This rate is normal, but above the small pool and the capacity, so the socket keeps overflowing.
        peer.Rate = 800;
        peer.Capacity = 300;
        var restored = _home.Until(status => status.PoolPercent >= 40);
        var after = WaitFor(seconds: 2);

        Assert.InRange(
            Count(after, Verdict.Drop) - Count(restored, Verdict.Drop),
            0,
            (Count(after, Verdict.Pass) - Count(restored, Verdict.Pass)) / 10
        );
        Assert.True(after.Observation!.Lost.UdpReceiveErrors > restored.Observation!.Lost.UdpReceiveErrors);
        Assert.Equal(
            Count(after, Verdict.Drop),
            after.Observation.FloodDrops!.Where(cell => cell.Verdict == Verdict.Drop).Sum(cell => (long)cell.Packets)
        );
        Assert.Equal(GuardedTraffic.Operator, after.Observation.Senders[0].Address);
        Assert.Empty(after.Problems);
        Assert.Matches(@"guard: armed: .* from known senders .* UDP receive errors", agent.Said);
    }

    [Theory]
    [InlineData("guard")]
    [InlineData("enforce")]
    public void Loss_without_a_flood_drops_nothing(string mode)
    {
        Configure(mode, SmallPools);
        using var rpc = StartRpc();
        using var agent = _home.StartUntil(IsReady);
        using var full = new FullSocket(_wire.Node, SecondPort);
        using var peer = new SteadyStream(_wire, GuardedTraffic.Operator, GuardedTraffic.Port) { Rate = 800 };

        var status = WaitFor(seconds: 3);

        Assert.True(status.Observation!.Lost.UdpReceiveErrors > 500);
        Assert.True(Count(status, Verdict.Pass) > 1000);
        Assert.Null(status.PoolPercent);
        Assert.Empty(status.Floods);
        Assert.All(status.Counters, cell => Assert.Equal(Verdict.Pass, cell.Verdict));
    }

    [Fact]
    public void Mode_observe_counts_what_a_smaller_pool_would_drop_and_drops_nothing()
    {
        Configure("observe", SmallPools);
        using var rpc = StartRpc();
        using var agent = _home.StartUntil(IsReady);

        // The whole pool would pass all of this.
        using var stranger = new SteadyStream(_wire, Stranger, GuardedTraffic.Port) { Rate = 1800, Capacity = 600 };
        var status = _home.Until(status => status.Observation?.FloodDrops is [{ Packets: > 500 }, ..]);

        Assert.True(status.Floods is [{ Group: PeerGroup.Unknown, PoolPercent: < 100 }]);
        Assert.Equal(0, Count(status, Verdict.Drop));
    }

    [Fact]
    public void A_flood_of_strangers_that_the_kernel_bears_arms_it_against_them_and_costs_peers_nothing()
    {
        const string Limit = """{"source": {"packetsPerSecond": 1, "burst": 1}}""";
        Configure("guard", $""" "unknown": {Limit}, "known": {Limit} """);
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
        Assert.StartsWith("armed against unknown senders", armed.DescribeGuard(), StringComparison.Ordinal);
        _home.Until(status => status.Counters.Any(cell => cell is { Group: PeerGroup.Known, Verdict: Verdict.WouldDrop }));

        Configure("enforce", $""" "known": {Limit} """);
        _home.Until(status => status.Mode == FilterMode.Enforce);
        peer.Send(200);
        _home.Until(status => status.Counters.Any(cell => cell is { Group: PeerGroup.Known, Verdict: Verdict.Drop }));
    }

    [Fact]
    public void While_the_stake_table_is_missing_limits_that_are_too_low_for_validators_drop_nothing()
    {
        using var agent = _home.StartUntil(status => AttachMatrixTests.Attached(status, "driver-frags"));
        using var flood = StartFlood();
        using var full = new FullSocket(_wire.Node, SecondPort);

        var status = _home.Until(status => status.Observation is { Lost.UdpReceiveErrors: > 1000 });

        Assert.Equal(new GuardStatus { Armed = false }, status.Guard);
        AssertStrangersPass();
    }

    [Fact]
    public void A_banned_address_is_dropped_without_a_flood()
    {
        using var agent = _home.StartUntil(status => AttachMatrixTests.Attached(status, "driver-frags"));
        using var banned = new UdpInbox(_wire, SecondPort, GuardedTraffic.Banned);

        banned.Send(10);
        var status = _home.Until(status => status.Counters.Any(cell => cell is { Reason: Reason.Banned, Packets: 10 }));

        Assert.Equal((10, 0), (Count(status, Verdict.Drop), banned.Waiting));
        Assert.Equal(new GuardStatus { Armed = false }, status.Guard);
        AssertStrangersPass();
    }

    [Fact]
    public void Stray_packets_to_a_socket_that_nobody_reads_do_not_arm_it()
    {
        using var rpc = StartRpc();
        using var agent = _home.StartUntil(IsReady);
        using var flood = StartFlood();
        using var sendOnly = new FullSocket(_wire.Node, SecondPort, datagrams: 1, isRead: false);

        var status = _home.Until(status => status.Observation is { Lost.UdpReceiveErrors: > 5 });

        Assert.Equal(new GuardStatus { Armed = false }, status.Guard);
    }

    [Fact]
    public void A_full_socket_of_another_program_does_not_arm_it()
    {
        using var rpc = StartRpc();
        using var agent = _home.StartUntil(IsReady);
        using var flood = StartFlood();
        using var full = new FullSocket(_wire.Node, port: 5353);

        var status = WaitFor(seconds: 1);

        Assert.Equal((new GuardStatus { Armed = false }, 0UL), (status.Guard, status.Observation!.Lost.UdpReceiveErrors));
    }

    [Fact]
    public void An_agent_that_ends_or_dies_while_armed_leaves_no_limit_behind()
    {
        using var rpc = StartRpc();
        using var full = new FullSocket(_wire.Node, SecondPort);
        using var flood = StartFlood();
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

    private static long Count(AgentStatus status, Verdict verdict) =>
        status.Counters.Where(cell => cell.Verdict == verdict).Sum(cell => (long)cell.Packets);

    private void Configure(string mode, string limits)
    {
        // Known senders share the reserves equally. Alone, the operator would have half of the pool as its reserve.
        var known = string.Join(", ", Enumerable.Range(1, 50).Select(host => $"\"198.51.100.{host}\""));
        var more = $$""", "known": [{{known}}], "limits": { {{limits}} }""";
        _home.Configure(Wishes.Guard(mode: mode, more: more, ports: $"{GuardedTraffic.Port}-{SecondPort}"));
    }

    /// <summary>Starts traffic that is abnormally high for the configured pool, but loses nothing itself.</summary>
    private SteadyStream StartFlood() => new(_wire, "10.77.0.10", SecondPort - 1) { Rate = 1000 };

    private AgentStatus WaitFor(int seconds)
    {
        var end = DateTimeOffset.UtcNow.AddSeconds(seconds);
        return _home.Until(status => status.WrittenAt > end);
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
