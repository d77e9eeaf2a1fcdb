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

    public ContactKeeperTests() => _keeper = new(_time);

    [Fact]
    public void The_roles_outlast_a_restart_of_the_client_but_the_shred_version_does_not()
    {
        _keeper.Record(new(50093, [s_gossip]));
        var first = _keeper.Remembered;
        RecordAfter(seconds: 60, new(50093, [s_gossip]));
        Assert.Equal(first, _keeper.Remembered);

        RecordAfter(seconds: 60, null);
        Assert.NotEqual(first, _keeper.Remembered);
        RecordAfter(seconds: 3000, null);

        Assert.Null(_keeper.Current);
        Assert.Equal((0, s_gossip), ((int)_keeper.Remembered!.ShredVersion, Assert.Single(_keeper.Remembered.Ports)));
        RecordAfter(seconds: 600, null);
        Assert.Null(_keeper.Remembered);
    }

    [Fact]
    public void Only_unconfirmed_roles_are_forgotten()
    {
        _keeper.Record(new(50093, [s_gossip]));
        _keeper.ForgetUnconfirmed();
        _keeper.Record(null);
        Assert.NotNull(_keeper.Remembered);

        _keeper.ForgetUnconfirmed();

        Assert.Null(_keeper.Remembered);
    }

    private void RecordAfter(int seconds, OwnContact? contact)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        _keeper.Record(contact);
    }
}
