using System.Net;
using Microsoft.Extensions.Time.Testing;
using Slipway.Agent.Guarding;
using Slipway.Testing.Clusters;
using Slipway.Xdp.Maps;

namespace Slipway.Xdp.Tests.Agent.Guarding;

public sealed class ObservationTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void Packets_from_before_and_time_without_stake_do_not_count()
    {
        var cell = Samples.Full.Counters[0];
        var observation = new TrafficObservation([cell], _time);
        _time.Advance(TimeSpan.FromSeconds(30));
        Assert.Empty(observation.Advance([cell], hasStake: false).Counters);
        _time.Advance(TimeSpan.FromSeconds(10));

        var status = observation.Advance([cell with { Packets = cell.Packets + 2, Bytes = cell.Bytes + 90 }], hasStake: true);

        Assert.Equal((40, 10), (status.Seconds, status.SecondsWithStake));
        Assert.Equal([cell with { Packets = 2, Bytes = 90 }], status.Counters);
    }

    [Fact]
    public void A_sender_with_one_sample_in_fifty_stands_out_of_a_forged_flood()
    {
        var observation = new TrafficObservation([], _time);
        for (var number = 0; number < 50_000; number++)
        {
            var source = number % 50 == 49 ? IPAddress.Parse("198.51.100.14") : new IPAddress(45 + ((long)number << 8));
            observation.Add(
                new DropSample(
                    0,
                    2,
                    Verdict.WouldDrop,
                    PortRole.Tvu,
                    PeerClass.Unknown,
                    Reason.SourceLimit,
                    source,
                    source,
                    0,
                    0,
                    17,
                    0,
                    default
                )
            );
        }

        var first = observation.Advance([], hasStake: true).Senders[0];

        Assert.Equal("198.51.100.14", first.Address);
        Assert.InRange(first.Samples, 800, 1000);
    }
}
