using System.Net;
using Microsoft.Extensions.Time.Testing;
using Slipway.Agent.Configuration;
using Slipway.Agent.Stake;

namespace Slipway.Xdp.Tests.Agent.Stake;

public sealed class ContactKeeperTests
{
    private static readonly LearntPort s_gossip = new(IPAddress.Parse("192.0.2.9"), TransportProtocol.Udp, 8001, PortRole.Gossip);

    private readonly FakeTimeProvider _time = new();
    private readonly ContactKeeper _keeper;
    private bool _isDown;

    public ContactKeeperTests() =>
        _keeper = new(
            _ =>
                _isDown
                    ? Task.FromException<OwnContact?>(new StakeException("down"))
                    : Task.FromResult<OwnContact?>(new(50093, [s_gossip])),
            TimeSpan.FromMinutes(1),
            _time
        );

    [Fact]
    public void The_roles_outlast_a_restart_of_the_client_but_the_shred_version_does_not()
    {
        Assert.True(PollAfter(seconds: 0));
        Assert.False(PollAfter(seconds: 60));
        _isDown = true;

        Assert.True(PollAfter(seconds: 60));
        Assert.False(PollAfter(seconds: 3000));

        Assert.Null(_keeper.Current);
        Assert.Equal((0, s_gossip), ((int)_keeper.Remembered!.ShredVersion, Assert.Single(_keeper.Remembered.Ports)));
        Assert.True(PollAfter(seconds: 600));
        Assert.Null(_keeper.Remembered);
    }

    [Fact]
    public void A_validator_that_did_not_answer_is_asked_again_after_ten_seconds()
    {
        _isDown = true;
        Assert.False(PollAfter(seconds: 0));
        _isDown = false;

        Assert.False(PollAfter(seconds: 9));
        Assert.True(PollAfter(seconds: 1));
        Assert.Equal(50093, _keeper.Current!.ShredVersion);
    }

    private bool PollAfter(int seconds)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        return _keeper.Poll(TestContext.Current.CancellationToken);
    }
}
