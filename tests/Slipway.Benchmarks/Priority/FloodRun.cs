using System.Diagnostics;
using Slipway.Benchmarks.Xdp;
using Slipway.Testing.Kernel;

namespace Slipway.Benchmarks.Priority;

internal enum Phase
{
    /// <summary>Only honest traffic, so that the filter has seen the unknown sender before the flood.</summary>
    BeforeFlood,

    /// <summary>The first seconds of a steady flood, or the first pulse.</summary>
    FirstSeconds,

    /// <summary>The time in which the agent adapts to a steady flood, or the pauses between pulses.</summary>
    Unmeasured,
    Settled,
}

/// <param name="Rate">The packets per second that arrive during the flood, including the honest ones.</param>
/// <param name="SettleSeconds">The time from the start of a steady flood to the start of the measurement.</param>
internal sealed record FloodLoad(int Rate, double SettleSeconds, double MeasuredSeconds)
{
    public const int FirstSeconds = 4;
}

/// <summary>Floods a node once. One thread both sends and reads at fixed rates, so the result does not depend on the machine.</summary>
internal sealed class FloodRun(VethPair wire, BpfObject programs, FloodKind flood, Client client) : IDisposable
{
    /// <summary>A phase that takes longer than planned by more than this factor had a lower rate than reported.</summary>
    private const double MaxSlowdown = 1.05;

    private const int LaterPulses = 3;

    private readonly TrafficSource _source = new(wire, programs, flood);
    private readonly Stopwatch _clock = new();

    /// <summary>The time at which the last packet was due.</summary>
    private double _playedSeconds;

    public void RunSteadily(FloodLoad load) =>
        Run(() =>
        {
            Play(Phase.BeforeFlood, HonestSenders.PerSecond, seconds: 1);
            Play(Phase.FirstSeconds, load.Rate, FloodLoad.FirstSeconds);
            Play(Phase.Unmeasured, load.Rate, load.SettleSeconds - FloodLoad.FirstSeconds);
            Play(Phase.Settled, load.Rate, load.MeasuredSeconds);
        });

    public void RunPulses(int rate, double pulseSeconds, double pauseSeconds) =>
        Run(() =>
        {
            Play(Phase.BeforeFlood, HonestSenders.PerSecond, seconds: 1);
            Play(Phase.FirstSeconds, rate, pulseSeconds);
            for (var pulse = 0; pulse < LaterPulses; pulse++)
            {
                Play(Phase.Unmeasured, HonestSenders.PerSecond, pauseSeconds);
                Play(Phase.Settled, rate, pulseSeconds);
            }
        });

    /// <summary>Plays mainnet's traffic without a flood.</summary>
    /// <param name="rates">The packets in each second.</param>
    public void RunMainnet(IEnumerable<int> rates) =>
        Run(() =>
        {
            foreach (var rate in rates)
            {
                Play(Phase.Settled, rate, seconds: 1);
            }
        });

    /// <summary>Returns the share of a sender's packets that the client did not process in time; null if the sender sent none.</summary>
    public double? GetLoss(Phase phase, Sender sender)
    {
        double sent = _source.CountSent(phase, sender);
        return sent > 0 ? 1 - client.CountProcessed(phase, sender) / sent : null;
    }

    public void Dispose() => _source.Dispose();

    private void Run(Action play) =>
        wire.World.Inside(() =>
        {
            Libc.Favour();
            _clock.Start();
            play();
            if (_clock.Elapsed.TotalSeconds > MaxSlowdown * _playedSeconds)
            {
                throw new InvalidOperationException("this machine cannot send so many packets per second; lower --rate");
            }

            client.Finish(_clock.Elapsed.TotalSeconds);
        });

    private void Play(Phase phase, int rate, double seconds)
    {
        for (var sent = 0.0; sent < rate * seconds; sent += PacketGenerator.Batch)
        {
            var dueAt = _playedSeconds + sent / rate;
            while (_clock.Elapsed.TotalSeconds < dueAt)
            {
                Thread.Sleep(1);
            }

            _source.SendBatch(phase, flood.IsNone ? HonestSenders.PerSecond : rate);
            client.Work(dueAt, _clock.Elapsed.TotalSeconds);
        }

        _playedSeconds += seconds;
    }
}
