using System.Net;
using Slipway.Xdp;
using Slipway.Xdp.Maps;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Guarding;

/// <summary>
/// Collects the data that 'slipway xdp report' evaluates. The program's counters persist across agent restarts and configuration changes,
/// so only their increase describes the active configuration.
/// </summary>
/// <param name="before">The counters at the start of the observation.</param>
internal sealed class TrafficObservation(IReadOnlyList<CounterStatus> before, TimeProvider time)
{
    /// <summary>
    /// The number of senders tracked by the Misra-Gries heavy-hitters algorithm. It retains every sender with more than 1/256 of the
    /// samples.
    /// </summary>
    private const int KeptSenders = 256;

    private const int ReportedSenders = 20;

    private readonly Dictionary<Sender, long> _senders = [];
    private readonly Dictionary<int, CounterStatus> _floodDrops = [];
    private readonly DateTimeOffset _since = time.GetUtcNow();
    private readonly long _beganAt = time.GetTimestamp();
    private TimeSpan _elapsed;
    private TimeSpan _withStake;
    private LossStatus _lost = new();
    private long _samples;

    public void Add(LossStatus lost) =>
        _lost = new LossStatus
        {
            UdpReceiveErrors = _lost.UdpReceiveErrors + lost.UdpReceiveErrors,
            SoftnetDrops = _lost.SoftnetDrops + lost.SoftnetDrops,
            NicMissed = _lost.NicMissed + lost.NicMissed,
        };

    public void AddFloodDrops(IEnumerable<CounterStatus> drops)
    {
        foreach (var drop in drops)
        {
            var key = CounterGrowth.KeyFor(drop);
            var sum = _floodDrops.GetValueOrDefault(key);
            _floodDrops[key] = drop with { Packets = drop.Packets + (sum?.Packets ?? 0), Bytes = drop.Bytes + (sum?.Bytes ?? 0) };
        }
    }

    public void Add(DropSample sample)
    {
        _samples++;
        var sender = new Sender(sample.Source, sample.Class, sample.Role, sample.Reason);
        if (_senders.TryGetValue(sender, out var count) || _senders.Count < KeptSenders)
        {
            _senders[sender] = count + 1;
            return;
        }

        foreach (var kept in _senders.Keys.ToList())
        {
            if (--_senders[kept] == 0)
            {
                _senders.Remove(kept);
            }
        }
    }

    /// <param name="hasStake">Whether the time since the last call counts for <see cref="ObservationStatus.SecondsWithStake"/>.</param>
    public ObservationStatus Advance(IReadOnlyList<CounterStatus> counters, bool hasStake)
    {
        var elapsed = time.GetElapsedTime(_beganAt);
        _withStake += hasStake ? elapsed - _elapsed : TimeSpan.Zero;
        _elapsed = elapsed;
        return new ObservationStatus
        {
            Since = _since,
            Seconds = elapsed.TotalSeconds,
            SecondsWithStake = _withStake.TotalSeconds,
            Lost = _lost,
            Counters = [.. CounterGrowth.Between(before, counters)],
            FloodDrops = [.. _floodDrops.Values],
            Samples = _samples,
            Senders =
            [
                .. _senders
                    .Keys.OrderByDescending(sender => _senders[sender])
                    .Take(ReportedSenders)
                    .Select(sender => new SenderStatus
                    {
                        Address = sender.Address.ToString(),
                        Class = sender.Class,
                        Role = sender.Role,
                        Reason = sender.Reason,
                        Samples = _senders[sender],
                    }),
            ],
        };
    }

    private sealed record Sender(IPAddress Address, PeerClass Class, PortRole Role, Reason Reason);
}
