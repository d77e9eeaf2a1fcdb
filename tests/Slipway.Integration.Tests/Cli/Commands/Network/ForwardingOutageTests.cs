using Microsoft.Extensions.Time.Testing;
using Slipway.Cli.Commands.Network;
using Slipway.Core.Timing;

namespace Slipway.Integration.Tests.Cli.Commands.Network;

public sealed class ForwardingOutageTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ForwardingOutage _outage;

    public ForwardingOutageTests() => _outage = new ForwardingOutage(_time);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_outage_is_reported_once_after_a_minute(bool forwards)
    {
        Assert.Equal(0, CountWarnings(exits: 30, secondsEach: 2, forwards));
        Assert.Equal(1, CountWarnings(exits: 1, secondsEach: 2, forwards));
        Assert.Equal(0, CountWarnings(exits: 100, secondsEach: 2, forwards));
    }

    [Fact]
    public void Exits_after_stable_forwarding_are_not_reported() =>
        Assert.Equal(0, CountWarnings(exits: 5, secondsEach: 60, forwards: true));

    [Fact]
    public void A_long_attempt_that_never_forwards_does_not_end_the_outage() =>
        Assert.Equal(1, CountWarnings(exits: 2, secondsEach: 150, forwards: false));

    [Fact]
    public void A_new_outage_after_stable_forwarding_is_reported_again()
    {
        Assert.Equal(1, CountWarnings(exits: 40, secondsEach: 2, forwards: false));
        Assert.Equal(0, CountWarnings(exits: 1, secondsEach: 600, forwards: true));
        Assert.Equal(1, CountWarnings(exits: 40, secondsEach: 2, forwards: false));
    }

    private int CountWarnings(int exits, int secondsEach, bool forwards)
    {
        var warnings = 0;
        for (var exit = 0; exit < exits; exit++)
        {
            var forwardingSince = forwards ? new Moment(_time) : null;
            _time.Advance(TimeSpan.FromSeconds(secondsEach));
            if (_outage.RecordExit(forwardingSince))
            {
                warnings++;
            }
        }

        return warnings;
    }
}
