using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Daemon.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Operations.Daemon;

public sealed class LeaderElectionTests
{
    private static readonly TimeSpan s_lease = TimeSpan.FromSeconds(60);

    private readonly FakeTimeProvider _time = new();
    private readonly Dictionary<string, SharedLease> _leases = [];
    private int _version;

    [Theory]
    [InlineData(60)]
    [InlineData(6)]
    public async Task A_leader_that_cannot_renew_stops_before_another_starts_whatever_lease_that_one_has(int seconds)
    {
        var (first, second) = (Start("a"), Start("b", lease: TimeSpan.FromSeconds(seconds)));
        await first.StepAsync();
        var term = first.Election.Term!;
        first.IsCutOff = true;
        List<(bool First, bool Second)> acting = [];

        for (var passed = 0; passed <= 60; passed++, _time.Advance(TimeSpan.FromSeconds(1)))
        {
            await first.StepAsync();
            acting.Add((!term.Ended.IsCancellationRequested, (await second.StepAsync()).Leads));
        }

        Assert.Equal([.. Enumerable.Repeat((true, false), 40), .. Enumerable.Repeat((false, false), 20), (false, true)], acting);
        first.IsCutOff = false;
        Assert.Equal(new LeaderState("a", "b", Leads: false), await first.StepAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(false, "cp1")]
    [InlineData(true, "cpl")]
    public void A_daemon_notices_that_its_node_is_not_in_the_spec(bool isUnknown, params string[] runsOn)
    {
        using var leadership = new Leadership(runsOn, s_lease, _time);

        Assert.Equal(isUnknown, leadership.IsOnUnknownNode(SpecReader.Read("cluster.yaml", CommandFolder.Spec).Spec!));
    }

    [Fact]
    public async Task A_renewal_whose_answer_comes_late_counts_from_its_request()
    {
        var daemon = Start("a");
        daemon.WriteTime = TimeSpan.FromSeconds(15);
        await daemon.StepAsync();

        _time.Advance(TimeSpan.FromSeconds(24));
        Assert.NotNull(daemon.Election.Term);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(daemon.Election.Term);
    }

    [Fact]
    public async Task A_restarted_leader_leads_at_once_and_the_wait_of_the_others_begins_again()
    {
        var other = Start("b");
        await Start("a").StepAsync();
        await other.StepAsync();
        _time.Advance(s_lease / 2);

        Assert.True((await Start("a").StepAsync()).Leads);
        _time.Advance(s_lease / 2);
        Assert.False((await other.StepAsync()).Leads);
    }

    [Fact]
    public async Task A_deleted_lease_stays_its_holders()
    {
        var (first, second) = (Start("a"), Start("b"));
        await first.StepAsync();
        await second.StepAsync();
        var term = first.Election.Term;

        _leases.Clear();

        Assert.False((await second.StepAsync()).Leads);
        await first.StepAsync();
        Assert.Same(term, first.Election.Term);
    }

    [Fact]
    public async Task A_leader_that_resigns_leaves_the_lease_to_another_and_takes_it_back_if_nobody_comes()
    {
        var (first, second) = (Start("a"), Start("b"));
        await first.StepAsync();

        await first.HandOverAsync();

        Assert.False((await first.StepAsync()).Leads);
        Assert.True((await second.StepAsync()).Leads);
        await second.HandOverAsync();
        _time.Advance(s_lease);
        Assert.True((await second.StepAsync()).Leads);
    }

    [Theory]
    [InlineData("cp2", "b@cp2")]
    [InlineData(null, "b")]
    [InlineData("cp1", null)]
    public async Task A_standby_is_a_living_daemon_elsewhere(string? node, string? standby)
    {
        var (leader, other) = (Start("a", "cp1"), Start("b", node));
        _leases[LeaderElection.StandbyName] = new SharedLease("dead@cp3", "0");
        Assert.Null((await leader.StepAsync()).Standby);

        await other.StepAsync();

        Assert.Equal(standby, (await leader.StepAsync()).Standby);
        _time.Advance(s_lease / 2);
        Assert.Null((await leader.StepAsync()).Standby);
    }

    private Candidate Start(string name, string? node = null, TimeSpan? lease = null) =>
        new(this, new LeaderElection(name, node, lease ?? s_lease, _time));

    private sealed record Candidate(LeaderElectionTests Test, LeaderElection Election)
    {
        public bool IsCutOff { get; set; }

        public TimeSpan WriteTime { get; set; }

        public Task<LeaderState> StepAsync() =>
            Election.StepAsync(name => new Lease(Test, this, name), TestContext.Current.CancellationToken);

        public Task HandOverAsync() => Election.ResignAsync(name => new Lease(Test, this, name), standsBack: true);
    }

    private sealed class Lease(LeaderElectionTests test, Candidate caller, string name) : ILeases
    {
        public Task<SharedLease> LeaseAsync(CancellationToken cancellationToken) =>
            caller.IsCutOff
                ? throw new SlipwayException(FailureReason.Unreachable, "no route")
                : Task.FromResult(test._leases.GetValueOrDefault(name) ?? new SharedLease(null, null));

        public async Task<bool> TryHoldAsync(SharedLease seen, string? holder, TimeSpan duration, CancellationToken cancellationToken)
        {
            if (seen != await LeaseAsync(cancellationToken))
            {
                return false;
            }

            test._leases[name] = new SharedLease(holder, $"{++test._version}") { Duration = holder is null ? null : duration };
            test._time.Advance(caller.WriteTime);
            return true;
        }
    }
}
