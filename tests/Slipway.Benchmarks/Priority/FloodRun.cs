using System.Diagnostics;
using Slipway.Benchmarks.Xdp;
using Slipway.Testing.Kernel;

namespace Slipway.Benchmarks.Priority;

internal enum Phase
{
    /// <summary>Only honest traffic, so that the filter has seen the unknown sender before the flood.</summary>
    BeforeFlood,
    FirstSeconds,
    Settling,
    Settled,
}

/// <param name="Capacity">The datagrams per second that the node reads from its socket.</param>
/// <param name="Rate">The packets per second that arrive during the flood, including the honest ones.</param>
/// <param name="SettleSeconds">The time from the start of the flood to the start of the measurement.</param>
internal sealed record FloodLoad(int Capacity, int Rate, double SettleSeconds, double MeasuredSeconds)
{
    public const int FirstSeconds = 4;
}

/// <summary>
/// Floods a node once. One thread both sends and reads at fixed rates, so the result does not depend on the speed of the machine. What
/// passes the filter beyond the node's capacity overflows a real socket, where the agent sees the loss.
/// </summary>
internal sealed class FloodRun(VethPair wire, BpfObject programs, FloodKind flood, FloodLoad load) : IDisposable
{
    /// <summary>A phase that takes longer than planned by more than this factor had a lower rate than reported.</summary>
    private const double MaxSlowdown = 1.05;

    private readonly TrafficSource _source = new(wire, programs, flood);
    private readonly ValidatorSocket _socket = new(wire.Node, flood.Port);

    public void Run() =>
        wire.World.Inside(() =>
        {
            Libc.Favour();
            Play(Phase.BeforeFlood, HonestSenders.PerSecond, seconds: 1);
            Play(Phase.FirstSeconds, load.Rate, FloodLoad.FirstSeconds);
            Play(Phase.Settling, load.Rate, load.SettleSeconds - FloodLoad.FirstSeconds);
            var elapsed = Play(Phase.Settled, load.Rate, load.MeasuredSeconds);
            if (elapsed.TotalSeconds > MaxSlowdown * load.MeasuredSeconds)
            {
                throw new InvalidOperationException($"this machine cannot send {load.Rate} packets per second; lower --rate");
            }

            while (_socket.ReadBatch() > 0)
            {
                // Datagrams that still wait in the socket are not lost.
            }
        });

    /// <summary>Plays a validator's first minute: every sender is new, and a spike overloads the node in every tenth second.</summary>
    /// <param name="beforeSecond">Called with the number of each second.</param>
    public void RunFirstMinute(Action<int> beforeSecond) =>
        wire.World.Inside(() =>
        {
            Libc.Favour();
            for (var second = 0; second < 60; second++)
            {
                beforeSecond(second);
                Play(Phase.Settled, second % 10 == 9 ? HonestSenders.MainnetSpikePerSecond : HonestSenders.MainnetPerSecond, seconds: 1);
            }
        });

    /// <summary>Returns the share of a sender's packets that the node did not read; null if the sender sent none.</summary>
    public double? GetLoss(Phase phase, Sender sender)
    {
        double sent = _source.CountSent(phase, sender);
        return sent > 0 ? 1 - _socket.CountReceived(phase, sender) / sent : null;
    }

    public void Dispose()
    {
        _socket.Dispose();
        _source.Dispose();
    }

    /// <returns>The time that the phase took.</returns>
    private TimeSpan Play(Phase phase, int rate, double seconds)
    {
        var clock = Stopwatch.StartNew();
        var usedCapacity = 0.0;
        for (var sent = 0.0; sent < rate * seconds; sent += PacketGenerator.Batch)
        {
            var dueAt = sent / rate;
            while (clock.Elapsed.TotalSeconds < dueAt)
            {
                Thread.Sleep(1);
            }

            _source.SendBatch(phase, flood.IsNone ? HonestSenders.PerSecond : rate);

            // After a stall of this thread, reading catches up at once, as the filter's token buckets do.
            while (usedCapacity < load.Capacity * clock.Elapsed.TotalSeconds)
            {
                var read = _socket.ReadBatch();
                usedCapacity += read;
                if (read < ValidatorSocket.Batch)
                {
                    // An idle node cannot save its capacity for later.
                    usedCapacity = Math.Max(usedCapacity, load.Capacity * dueAt);
                    break;
                }
            }
        }

        return clock.Elapsed;
    }
}
