using Slipway.Cli.Filter;
using Slipway.Cli.Output.Views;
using Slipway.Core.Filter;
using Slipway.Integration.Tests.Cli.Output;
using Slipway.Testing.Clusters;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Integration.Tests.Cli.Filter;

public sealed class ArmingReportTests
{
    private static readonly TimeSpan s_day = TimeSpan.FromDays(1);

    private static readonly CounterStatus[] s_honest =
    [
        Cell(PortRole.Tvu, PeerGroup.Staked, Reason.Accepted, 700_000_000),
        Cell(PortRole.Gossip, PeerGroup.Staked, Reason.Accepted, 90_000_000),
        Cell(PortRole.Gossip, PeerGroup.Known, Reason.Accepted, 4_000_000),
        Cell(PortRole.ServeRepair, PeerGroup.Unknown, Reason.Accepted, 7_903),
        Cell(PortRole.None, PeerGroup.Unknown, Reason.NotGuarded, 55),
    ];

    [Fact]
    public void The_page_of_a_node_that_a_newcomer_asked_for_repairs()
    {
        var filter = Observed(
            [Cell(PortRole.ServeRepair, PeerGroup.Unknown, Reason.SourceLimit, 30_659)],
            Sender("198.51.100.14", PortRole.ServeRepair)
        );

        Assert.Equal(
            """
            w1: mode observe, observed for 26 h since 2026-11-23 00:00:00Z
              stake   the stake table was fresh and included this node for 25 h
              losses  12 UDP receive errors

              PACKETS TO             STAKED           KNOWN         UNKNOWN           OTHER
              tvu               700,000,000               -               -               -
              gossip             90,000,000       4,000,000               -               -
              serve-repair                -               -          38,562               -

              TO            FROM          WOULD DROP  WHY
              serve-repair  unknown           30,659  over the per-sender rate limit

              TO            FROM     OF SAMPLES  TOP SENDER
              serve-repair  unknown      96.0 %  198.51.100.14

            w1: do not arm yet
              against 30,659 of 38,562 serve-repair packets from unknown senders, such as
                      198.51.100.14, exceeded the per-sender rate limit; they may come from
                      a legitimate feed or a new node
                fix   add legitimate senders to xdp.known and all others to
                      policies.denyCIDRs, or raise
                      xdp.limits.roles.serve-repair.unknown.source

            """,
            Print(ArmingReport.Create(filter, s_day))
        );
    }

    [Theory]
    [InlineData(PortRole.Gossip, PeerGroup.Unknown, Reason.GossipTag, 9_000_000_000, true)]
    [InlineData(PortRole.Tvu, PeerGroup.Unknown, Reason.ClassLimit, 9_000_000_000, true)]
    [InlineData(PortRole.TpuQuic, PeerGroup.Unknown, Reason.SourceLimit, 5_000_000, true)]
    [InlineData(PortRole.Tvu, PeerGroup.Special, Reason.Banned, 5_000_000, true)]
    [InlineData(PortRole.Tvu, PeerGroup.Staked, Reason.ShredVersion, 100, true)]
    [InlineData(PortRole.Tvu, PeerGroup.Staked, Reason.ShredVariant, 5_000_000, false)]
    [InlineData(PortRole.Tvu, PeerGroup.Staked, Reason.SourceLimit, 1, false)]
    [InlineData(PortRole.Gossip, PeerGroup.Known, Reason.ClassLimit, 50_000, false)]
    [InlineData(PortRole.Tvu, PeerGroup.Unknown, Reason.SourceLimit, 5_000_000, false)]
    public void Floods_do_not_speak_against_arming_but_drops_of_honest_senders_do(
        PortRole role,
        PeerGroup group,
        Reason reason,
        long packets,
        bool isSafe
    )
    {
        var report = ArmingReport.Create(Observed([Cell(role, group, reason, (ulong)packets)]), s_day);

        Assert.Equal(isSafe ? ArmingDecision.Safe : ArmingDecision.Unsafe, report.Decision);
        Assert.Equal(isSafe, Print(report).Contains("safe to arm", StringComparison.Ordinal));
        Assert.All(Print(report).Split('\n'), line => Assert.InRange(line.Length, 0, 80));
    }

    [Fact]
    public void Stake_that_was_never_known_is_not_called_fresh()
    {
        var report = ArmingReport.Create(Observed([]), s_day) with { SecondsWithStake = 0 };

        Assert.Contains("\n  stake   no fresh stake table that includes this node\n", Print(report), StringComparison.Ordinal);
    }

    [Fact]
    public void A_stranger_that_is_in_the_stake_table_by_now_was_honest()
    {
        var filter = Observed([Cell(PortRole.Gossip, PeerGroup.Unknown, Reason.SourceLimit, 900)], Sender("192.0.2.2", PortRole.Gossip));

        var finding = Assert.Single(ArmingReport.Create(filter, s_day).Findings);

        Assert.Equal((ArmingDecision.Unsafe, "raise xdp.limits.roles.gossip.unknown.source"), (finding.Decision, finding.Fix));
    }

    [Theory]
    [InlineData(Reason.SourceLimit, "raise xdp.limits.roles.tvu.known.source (now 1 per second)")]
    [InlineData(Reason.ClassLimit, "raise xdp.limits.roles.tvu.known.total (now 3 per second)")]
    public void A_fix_names_the_rate_that_the_key_must_exceed(Reason reason, string fix)
    {
        var report = ArmingReport.Create(Observed([Cell(PortRole.Tvu, PeerGroup.Known, reason, 900)]), s_day);

        Assert.StartsWith(fix, Assert.Single(report.Findings).Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void Strangers_over_a_common_limit_may_have_hit_that_of_newcomers()
    {
        var limit = new LimitStatus
        {
            Role = PortRole.TpuQuic,
            Group = PeerGroup.Unknown,
            TotalRate = 900,
            NewcomerRate = 50,
        };
        var filter = Observed([Cell(limit.Role, limit.Group, Reason.ClassLimit, 900)]);

        var report = ArmingReport.Create(filter with { Tables = Samples.Tables with { Limits = [limit] } }, s_day);

        Assert.EndsWith(
            "raise xdp.limits.roles.tpu-quic.unknown.newcomers (now 50 per second) or .total (now 900 per second)",
            Assert.Single(report.Findings).Fix,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(0, "floods  mode guard would have dropped no packets")]
    [InlineData(400, "floods  mode guard would have dropped up to 400 packets from unknown senders")]
    public void Only_the_drops_during_floods_are_predicted_for_mode_guard(ulong duringFloods, string line)
    {
        var drop = Cell(PortRole.Gossip, PeerGroup.Unknown, Reason.ClassLimit, 900);
        var filter = Observed([drop]);
        var seen = filter.Status!.Observation! with { FloodDrops = duringFloods > 0 ? [drop with { Packets = duringFloods }] : [] };

        var report = ArmingReport.Create(filter with { Status = filter.Status with { Observation = seen } }, s_day);

        Assert.Contains(line, Print(report), StringComparison.Ordinal);
    }

    [Fact]
    public void Not_seen_is_never_safe()
    {
        var well = Observed([]);
        var (status, seen) = (well.Status!, well.Status!.Observation!);
        Assert.Equal(ArmingDecision.Safe, ArmingReport.Create(well, s_day).Decision);

        var oldAgent = new FilterAgentObservation(default, HasFile: true, Slipway.Core.Spec.FilterMode.Observe)
        {
            IsAttached = true,
            StakeProblem = "xdp.stake is not set",
        };
        (NodeFilterReport Filter, string Message)[] gaps =
        [
            (well with { Status = null, Tables = null, Problems = ["no answer"] }, "no answer"),
            (well with { Problems = ["the last status of the agent is 90 s old"] }, "90 s old"),
            (well with { Tables = null }, "tables.json cannot be read"),
            (With(status with { Mode = FilterMode.Off }), "the XDP filter is off"),
            (With(status with { Observation = null }), "too old"),
            (With(status with { Interfaces = [status.Interfaces[0] with { Attach = "none" }] }), "not attached"),
            (well with { Protection = FilterProtection.Decide(oldAgent) }, "an extension before 0.7.0"),
            (With(status with { Stake = null, Observation = seen with { Seconds = 60 } }), "observed for only 1 min"),
            (With(status with { Stake = status.Stake! with { Stale = "the list is old" } }), "the list is old"),
            (With(status with { Observation = seen with { SecondsWithStake = 600 } }), "observed for only 10 min"),
            (With(status with { Observation = seen with { Counters = [] } }), "no packet from a staked sender"),
        ];
        Assert.All(gaps, gap =>
        {
            var report = ArmingReport.Create(gap.Filter, s_day);
            Assert.Equal(ArmingDecision.Unknown, report.Decision);
            Assert.Contains(gap.Message, Assert.Single(report.Findings).Message, StringComparison.Ordinal);
            Assert.DoesNotContain("safe to arm", Print(report), StringComparison.Ordinal);
        });

        NodeFilterReport With(AgentStatus other) => well with { Status = other };
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_filter_without_a_stake_table_can_be_safe_to_arm(bool hasSource)
    {
        var filter = Observed([Cell(PortRole.Guarded, PeerGroup.Unknown, Reason.Accepted, 1000)]);
        var status = filter.Status! with
        {
            LimitsWithoutStake = true,
            Stake = hasSource ? filter.Status.Stake! with { Stale = "this node is not in the stake table" } : null,
            Observation = filter.Status.Observation! with { SecondsWithStake = 0 },
        };

        Assert.Equal(ArmingDecision.Safe, ArmingReport.Create(filter with { Status = status }, s_day).Decision);
    }

    [Fact]
    public void The_page_says_that_the_filter_runs_at_tc()
    {
        var filter = Observed([]);

        var report = ArmingReport.Create(filter with { Protection = filter.Protection with { AtTc = "it runs at tc" } }, s_day);

        Assert.Contains("hook    it runs at tc", Print(report), StringComparison.Ordinal);
    }

    private static NodeFilterReport Observed(CounterStatus[] drops, params SenderStatus[] senders) =>
        new()
        {
            Node = "w1",
            Address = "192.0.2.1",
            Tables = Samples.Tables,
            Status = Samples.Full with
            {
                Guard = null,
                Stake = Samples.Full.Stake! with { HasNode = true },
                Observation = new ObservationStatus
                {
                    Since = Samples.Full.StartedAt,
                    Seconds = 26 * 3600,
                    SecondsWithStake = 25 * 3600,
                    Lost = new LossStatus { UdpReceiveErrors = 12 },
                    Counters = [.. s_honest, .. drops],
                    Samples = 500,
                    Senders = senders,
                },
            },
        };

    private static SenderStatus Sender(string address, PortRole role) =>
        new()
        {
            Address = address,
            Class = PeerClass.Unknown,
            Role = role,
            Reason = Reason.SourceLimit,
            Samples = 480,
        };

    private static CounterStatus Cell(PortRole role, PeerGroup group, Reason reason, ulong packets) =>
        new()
        {
            Role = role,
            Group = group,
            Verdict = reason.IsDrop() ? Verdict.WouldDrop : Verdict.Pass,
            Reason = reason,
            Packets = packets,
            Bytes = packets * 1200,
        };

    private static string Print(ArmingReport report) => Screens.OnTerminal(console => XdpReportView.Write(console, [report]));
}
