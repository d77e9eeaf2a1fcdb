using Microsoft.Extensions.Time.Testing;
using Slipway.Cli.Serving;
using Slipway.Core.Failover;

namespace Slipway.Integration.Tests.Cli.Serving;

public sealed class NotificationRelayTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<string> _sent = [];

    private NotificationRelay Relay => field ??= new(news => _sent.Add(news.Text), TimeSpan.FromSeconds(100), _time);

    [Theory]
    [InlineData("Leader", "Leader", "stopped resumed")]
    [InlineData("Standby", "Standby", "")]
    [InlineData("Leader", "Standby", "stopped")]
    [InlineData("CutOff", "Standby", "stopped resumed")]
    public void A_daemon_is_silent_only_while_another_is_known_to_speak(string first, string then, string sent)
    {
        Relay.Pass(new(ValidatorNotificationKind.StoppedVoting, "main", "stopped"), Enum.Parse<DaemonRole>(first));
        Relay.Pass(new(ValidatorNotificationKind.ResumedVoting, "main", "resumed"), Enum.Parse<DaemonRole>(then));
        Relay.CatchUp(Enum.Parse<DaemonRole>(then));

        Assert.Equal(sent, string.Join(' ', _sent));
    }

    [Theory]
    [InlineData("CannotFailOver", "CutOff", "fault well")]
    [InlineData("NeedsPerson", "CutOff", "fault well")]
    [InlineData("CannotFailOver", "Leader", "fault")]
    [InlineData("NeedsPerson", "Standby", "")]
    public void A_standby_reports_the_end_of_a_fault_only_if_it_reported_the_fault_while_cut_off(string kind, string role, string sent)
    {
        Relay.Pass(new(Enum.Parse<ValidatorNotificationKind>(kind), "main", "fault"), Enum.Parse<DaemonRole>(role));
        Relay.Pass(new(ValidatorNotificationKind.WellAgain, "main", "well"), DaemonRole.Standby);

        Relay.Pass(new(ValidatorNotificationKind.CannotFailOver, "main", "later fault"), DaemonRole.Standby);
        Relay.Pass(new(ValidatorNotificationKind.WellAgain, "main", "later well"), DaemonRole.Standby);

        Assert.Equal(sent, string.Join(' ', _sent));
    }

    [Theory]
    [InlineData(80, 1)]
    [InlineData(101, 0)]
    public void A_new_leader_sends_once_what_a_dead_one_may_have_missed(int seconds, int sent)
    {
        Relay.Pass(new(ValidatorNotificationKind.StoppedVoting, "main", "stopped"), DaemonRole.Standby);
        _time.Advance(TimeSpan.FromSeconds(seconds));
        Relay.CatchUp(DaemonRole.Leader);
        Relay.CatchUp(DaemonRole.Leader);

        Assert.Equal(sent, _sent.Count);
    }
}
