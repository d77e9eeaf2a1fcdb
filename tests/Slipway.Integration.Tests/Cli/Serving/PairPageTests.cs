using Slipway.Cli.Output;
using Slipway.Cli.Serving;
using Slipway.Core.Daemon;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Spec;
using Slipway.Core.Validators;

namespace Slipway.Integration.Tests.Cli.Serving;

/// <summary>These tests read holders, switches and the policies' mode on the status page.</summary>
public sealed class PairPageTests
{
    private static readonly DateTimeOffset s_asked = DateTimeOffset.UnixEpoch;

    private static readonly ValidatorSpec s_main = new()
    {
        Name = "main",
        Image = "agave",
        Nodes = ["w1", "w2"],
        Failover = FailoverMode.On,
    };

    private static readonly ValidatorReport s_holder = new()
    {
        Node = "w1",
        State = ValidatorState.CaughtUp,
        Detail = "",
        Pair = "main",
        Role = ValidatorRoles.Holder,
        Identity = "Staked1",
        Client = "Agave",
        Version = "4.5.0",
    };

    [Theory]
    [InlineData(-1, "w1")]
    [InlineData(1, "w2")]
    public void The_page_shows_each_switch_with_its_reason_and_the_holder_that_was_seen_last(int seconds, string holder)
    {
        var entry = new SwitchEntry(s_asked.AddSeconds(seconds), "w1", "w2", "<b>", "me") { IsFailover = true };

        var page = Render(s_holder, new(s_main, [entry with { Result = SwitchResult.Done, Holder = "w2" }]));

        Assert.Matches("client</dt><dd>Agave 4.5.0<.*identity</dt><dd>Staked1<", page);
        Assert.Matches($"failover: on<.*holder</dt><dd>{holder}<.*failover from w1 to w2 by me, done. Reason: &lt;b&gt;", page);
        Assert.DoesNotContain("changes nothing", page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ValidatorRoles.Holder, true)]
    [InlineData(ValidatorRoles.Spare, false)]
    public void Both_nodes_show_their_lag_and_only_the_holder_its_slot(string role, bool showsSlot)
    {
        var page = Render(s_holder with { Role = role, Slot = 240, SlotsBehind = 3 }, new(s_main, []));

        Assert.Contains(">behind</dt><dd>3<", page, StringComparison.Ordinal);
        Assert.Equal(showsSlot, page.Contains(">slot</dt>", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_daemon_without_keys_says_that_it_cannot_fail_over()
    {
        var pair = await FailoverStatus.ReadAsync(s_main, null, TestContext.Current.CancellationToken);

        Assert.Matches("not seen<.*No failover now: this daemon does not have the cluster", Render(s_holder with { Role = null }, pair));
    }

    [Theory]
    [InlineData(true, "class=\"info\">Validator main is stopped on purpose")]
    [InlineData(false, "class=\"bad\">Validator main does not vote")]
    public async Task A_stop_on_purpose_is_no_alarm(bool onPurpose, string headline)
    {
        var (report, metrics) = (s_holder with { State = ValidatorState.Stopped, StoppedOnPurpose = onPurpose }, new DriftMetrics());
        metrics.Validators.Set([report], s_asked);
        using var served = new MemoryStream();
        await metrics.Registry.CollectAndExportAsTextAsync(served, TestContext.Current.CancellationToken);

        Assert.Contains(headline, Render(report, new(s_main, [])), StringComparison.Ordinal);
        Assert.Equal(onPurpose, served.ToArray().AsSpan().IndexOf("slipway_validator_stopped{node=\"w1\"} 1"u8) >= 0);
    }

    [Theory]
    [InlineData(ValidatorState.Silent, null)]
    [InlineData(ValidatorState.Stopped, "its node is unreachable")]
    public async Task A_holder_that_is_only_unreachable_is_reported_as_missing_votes(ValidatorState state, string? loss)
    {
        var holder = s_holder with { State = state, Identity = null, Role = null, Loss = loss };
        var spare = s_holder with { Node = "w2", Identity = "unstaked", Role = ValidatorRoles.Spare, SlotsWithoutVote = 200 };
        var metrics = new DriftMetrics();
        using var served = new MemoryStream();

        metrics.Validators.Set([.. ValidatorRoles.JudgeAll([s_main], [holder, spare])], s_asked);

        await metrics.Registry.CollectAndExportAsTextAsync(served, TestContext.Current.CancellationToken);
        Assert.True(served.ToArray().AsSpan().IndexOf("slipway_validator_votes_missing{node=\"w2\"} 1"u8) >= 0);
    }

    [Theory]
    [InlineData(true, "warn", "audit (policies only log)")]
    [InlineData(false, "good", "enforced")]
    [InlineData(null, "none", "mode not checked")]
    public void Policies_are_green_only_when_they_are_enforced(bool? audits, string tone, string state) =>
        Assert.Contains(
            $"\"{tone}\"><header><h3>Network policies</h3><b>{state}<",
            Render(s_holder, new(s_main, []), audits),
            StringComparison.Ordinal
        );

    private static string Render(ValidatorReport report, FailoverStatus pair, bool? audits = false)
    {
        var status = new ClusterStatus
        {
            Cluster = "solana",
            Nodes = [],
            Etcd = [],
            ApiReady = true,
            Release = null,
            PoliciesPresent = 3,
            PoliciesWanted = 3,
            AuditsPolicies = audits,
            Gaps = new(),
            Bootstrapped = true,
            Pending = new([], []),
            Validators = [report],
        };
        return new StatusPage(new(new(status, s_asked, []), null, new RepairState()) { Pairs = [pair] }, new Redactor(), s_asked).Render();
    }
}
