using System.Net;
using System.Text;
using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Core.Evidence;
using Slipway.Core.Filter;
using Slipway.Testing.Clusters;
using Slipway.Xdp.Status;

namespace Slipway.Core.Tests.Checks.Verify;

/// <summary>Priority is proven only by a comparison of staked and unstaked senders under load.</summary>
public sealed class PriorityTrialTests
{
    [Theory]
    [InlineData(
        10_000,
        10,
        40_000,
        20_000,
        0,
        EvidenceOutcome.Proven,
        "lost 10 of 10,000 UDP packets (0.1 %), and unknown senders 20,000 of"
    )]
    [InlineData(10_000, 11, 40_000, 20_000, 0, EvidenceOutcome.Failed, "staked senders lost 11 of")]
    [InlineData(10_000, 0, 40_000, 9, 0, EvidenceOutcome.Failed, "a pod sent twice its rate limit")]
    [InlineData(1, 0, 40_000, 20_000, 0, EvidenceOutcome.Unknown, "staked senders sent too little")]
    [InlineData(10_000, 0, 9, 9, 0, EvidenceOutcome.Unknown, "too few of the pod's datagrams")]
    [InlineData(10_000, 0, 40_000, 20_000, 11, EvidenceOutcome.Unknown, "the node lost 11 more")]
    public void The_losses_decide(uint staked, uint lost, uint strangers, uint dropped, int missed, EvidenceOutcome outcome, string told)
    {
        var line = Evaluate(SampleTrials.Trial(staked, lost, strangers, dropped, missed));

        Assert.Equal(outcome, line.Outcome);
        Assert.Contains(told, line.Proofs[0].Value, StringComparison.Ordinal);
    }

    [Fact]
    public void Staked_packets_that_pass_without_a_load_prove_nothing()
    {
        var line = Evaluate(trial: null);

        Assert.True(line.Skipped);
        Assert.StartsWith("not measured", line.Proofs[0].Value, StringComparison.Ordinal);
        Assert.Contains("--provoke-guard", line.Proofs[0].Value, StringComparison.Ordinal);
        Assert.True(Evaluate(SampleTrials.Trial() with { Datagrams = null }).Skipped);
    }

    [Fact]
    public void A_guard_that_only_the_load_has_armed_proves_nothing()
    {
        var trial = SampleTrials.Trial();
        var (before, after) = (Read(arms: 0), Read(arms: 1));

        var line = Evaluate(trial with { Before = trial.Before with { Guard = before }, After = trial.After with { Guard = after } });

        Assert.Equal(EvidenceOutcome.Failed, line.Outcome);

        static FilterGuard? Read(int arms) =>
            FilterStatus.Read($$"""{"schema": 1, "config": {}, "guard": {"arms": {{arms}}, "armsByLoss": 0} }""")!.Guard;
    }

    [Fact]
    public void A_quarantined_packet_is_not_lost()
    {
        var trial = SampleTrials.Trial(strangers: 30_000);
        FilterCounter[] counters = [.. trial.After.Counters!, new("Unknown", "Quarantine", "QuarantineSource", 10_000) { Role = "Gossip" }];

        var line = Evaluate(trial with { After = trial.After with { Counters = counters } });

        Assert.EndsWith("unknown senders 20,000 of 40,000 UDP packets (50 %)", line.Proofs[0].Value, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Gossip", 4096, true, "send 10.0.0.1:8001 --rate 29010 --seconds 5")]
    [InlineData("Guarded", 1000, false, "send 10.0.0.1:8001 --rate 12818 --seconds 5")]
    [InlineData("Guarded", 154_064, false, "")]
    [InlineData("Vote", 1000, false, "")]
    public void The_load_follows_the_limit_in_force_and_is_never_a_flood(string role, int limit, bool hasQuarantine, string command)
    {
        var load = PriorityTrial.PlanLoad(PortLimits.Read(SampleTrials.Tables(role, limit))!, IPAddress.Parse("10.0.0.1"), hasQuarantine);

        Assert.Equal(command, string.Join(' ', load?.Arguments ?? []));
    }

    [Theory]
    [InlineData(false, "19010")]
    [InlineData(true, "29010")]
    public void With_the_agents_own_defaults_the_load_is_far_above_a_strangers_limit(bool hasQuarantine, string rate)
    {
        PortStatus[] ports =
        [
            new()
            {
                Protocol = "udp",
                First = 8001,
                Last = 8001,
                Role = Slipway.Xdp.PortRole.Gossip,
            },
        ];
        var limits = PlannedLimits.Create(new LimitsConfig(), ports, isOurs: true, isCurrent: true);
        var file = StatusJson.Write(
            new AgentTables
            {
                WrittenAt = default,
                Mode = default,
                Ports = ports,
                Limits = limits,
            }
        );

        var load = PriorityTrial.PlanLoad(PortLimits.Read(Encoding.UTF8.GetString(file))!, IPAddress.Loopback, hasQuarantine);

        Assert.Equal(rate, load?.Arguments[3]);
    }

    private static EvidenceLine Evaluate(GuardTrial? trial)
    {
        var node = ProvenCluster.Answers.Nodes[^1] with { Trial = trial is null ? null : ProvenCluster.Told(trial) };
        return CriteriaList.Evaluate(ProvenCluster.Answers with { Nodes = [node] }).Single(line => line.Id == "xdp.priorities");
    }
}
