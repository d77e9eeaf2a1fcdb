using System.Diagnostics;
using Slipway.Kernel.Tests.Agent;
using Slipway.Kernel.Tests.Machine;
using Slipway.Testing.Kernel;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Kernel.Tests.Recorded;

/// <summary>
/// The packets of a real validator's life pass the real agent's filter while it drops. One sender sends all kinds at once, each at twice
/// its peak, or at its peak if all kinds share the limit of one role. The agent has the default limits and the recorded answers of the
/// validator's RPC, and a socket overflows meanwhile. Mode enforce drops everything that mode guard would.
/// </summary>
[Collection(nameof(Alone))]
public sealed class AgaveTrafficTests : IDisposable
{
    private const int StepsPerSecond = 100;
    private const int Seconds = 2;

    private readonly VethPair _wire = new();
    private readonly AgentHome _home;

    public AgaveTrafficTests() => _home = new AgentHome(_wire.Node);

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void Nothing_is_dropped_or_called_malformed(bool learnsPorts, bool alpenglow)
    {
        var recording = new AgaveRecording(alpenglow);
        // A stakeholder, a node in gossip, and a node that joined after the last refresh of the stake table.
        (string Address, PeerGroup Group)[] senders =
        [
            (alpenglow ? "198.51.100.11" : "198.51.100.13", PeerGroup.Staked),
            (alpenglow ? "198.51.100.13" : "198.51.100.14", PeerGroup.Known),
            ("198.51.100.77", PeerGroup.Unknown),
        ];
        using var rpc = new SolanaRpc(_wire.Node, "127.0.0.1:8899", new SolanaCluster("45.0.0")) { Answers = recording.Answer };
        using var overload = new FullSocket(_wire.Node, port: 8030);
        using var wire = new FrameSender(_wire);
        _home.Configure(
            $$"""
            "mode": "enforce", "interfaces": [{"name": "{{VethPair.NodeLink}}"}], "ownAddresses": ["{{AgaveRecording.Validator}}"],
            "ports": [{"ports": "8000-8030/udp", "role": "guarded"}, {"ports": "8899-8900/tcp", "role": "rpc"}],
            "learnPorts": {{(learnsPorts ? "true" : "false")}}
            """
        );
        using var agent = _home.StartUntil(status =>
            AttachMatrixTests.Attached(status, "driver-frags") && status.Stake is { HasNode: true, Stale: null }
        );

        var sent = senders.Sum(sender => Replay(recording, wire, sender.Address, times: learnsPorts ? 2 : 1));
        // The one frame that must be dropped shows that the filter did drop meanwhile.
        wire.Send(recording.Frames.First(frame => frame.Port == "tvu").From("127.0.0.1"));

        var status = _home.Until(status => status.Counters.Any(cell => cell.Reason == Reason.Martian));
        Assert.Equal(
            ["Drop Martian: 1"],
            status
                .Counters.Where(cell => cell.Verdict != Verdict.Pass)
                .Select(cell =>
                    cell.Reason == Reason.Martian
                        ? $"{cell.Verdict} {cell.Reason}: {cell.Packets}"
                        : $"{cell.Verdict} {cell.Reason} {cell.Role} {cell.Group}: {cell.Packets}"
                )
                .ToList()
        );
        Assert.Equal(sent, Count(status, cell => cell is { Verdict: Verdict.Pass, Reason: not (Reason.NotIp or Reason.NotOurs) }));
        Assert.All(senders, sender =>
            Assert.InRange(Count(status, cell => cell.Group == sender.Group && cell.Role != PortRole.None), sent * 0.32, sent * 0.34)
        );
        Assert.Equal(learnsPorts, status.Counters.Any(cell => cell.Role == PortRole.ServeRepair));
        Assert.Equal(0, status.Guard?.StandDowns ?? 0);
    }

    public void Dispose()
    {
        _home.Dispose();
        _wire.Dispose();
    }

    /// <summary>
    /// Packets a second from one sender. Repair requests are Agave's budget of 12 MB a second (2,799 were measured); the answers
    /// are as measured.
    /// Shreds are all those of a load test with 3,000 data shreds a slot; gossip is 1,024 pull requests twice a second. Votor's is
    /// VOTOR_RATE_LIMIT_PPS (8 were measured).
    /// </summary>
    private static int Peak(string port, bool isHandshake) =>
        port switch
        {
            _ when isHandshake => 3,
            "serve-repair" => 9_700,
            "repair" => 5_045,
            "tvu" => 15_000,
            "gossip" => 2_048,
            "tpu-quic" or "tpu-forwards-quic" or "rpc-send-client" => 1_000,
            "tpu-vote" => 500,
            "alpenglow" or "alpenglow-client" => 50,
            _ => 20,
        };

    private static long Count(AgentStatus status, Func<CounterStatus, bool> which) =>
        status.Counters.Where(which).Sum(cell => (long)cell.Packets);

    /// <returns>How many frames were sent; every recorded one is among them.</returns>
    private static long Replay(AgaveRecording recording, FrameSender wire, string source, int times)
    {
        var streams = recording
            .Frames.GroupBy(frame => (frame.Port, IsHandshake: frame.Kind is "quic-initial" or "tcp-syn"))
            .Select(kind =>
                (Rate: times * Peak(kind.Key.Port, kind.Key.IsHandshake), Frames: kind.Select(frame => frame.From(source)).ToList())
            )
            .ToList();
        Assert.All(streams, stream => Assert.InRange(stream.Frames.Count, 1, stream.Rate * Seconds));
        var (clock, step, due) = (Stopwatch.StartNew(), TimeSpan.FromSeconds(1.0 / StepsPerSecond), TimeSpan.Zero);
        for (var number = 0; number < Seconds * StepsPerSecond; number++)
        {
            foreach (var (rate, frames) in streams)
            {
                for (var index = rate * number / StepsPerSecond; index < rate * (number + 1) / StepsPerSecond; index++)
                {
                    wire.Send(frames[index % frames.Count]);
                }
            }

            // A stall of this thread is not made up for: that would be a burst of the test's own making. So a busy machine
            // replays more slowly.
            due = TimeSpan.FromTicks(Math.Max((due + step).Ticks, (clock.Elapsed - (5 * step)).Ticks));
            Thread.Sleep(TimeSpan.FromTicks(Math.Max((due - clock.Elapsed).Ticks, 0)));
        }

        return streams.Sum(stream => (long)stream.Rate * Seconds);
    }
}
