using Slipway.Core.Daemon;
using Slipway.Core.Etcd;
using Slipway.Core.Failures;
using Slipway.Core.Identity;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Facts;

public sealed class EtcdMembershipTests
{
    private static readonly ClusterSpec s_spec = Sample.Desired().Spec;
    private static readonly List<NodeSpec> s_controlPlanes = [.. s_spec.ControlPlanes];
    private static readonly EtcdMember[] s_old = [Member("a1", 1), Member("a2", 2), Member("a3", 3)];

    [Fact]
    public void The_member_ID_is_the_one_that_etcd_computes_with_its_default_settings() =>
        Assert.Equal("8e9e05c52164694d", EtcdMemberIds.ForBootstrap(["http://localhost:2380"]));

    [Fact]
    public void A_restored_member_is_current_although_the_old_members_are_more_and_come_first()
    {
        var health = Decide(Runs(1, "a1", s_old), Runs(2, "a2", s_old), Runs(3, "b3", Member("b3", 3)));

        Assert.True(health.IsSplit);
        Assert.Equal(["cp1", "cp2"], health.StaleMembers);
        Assert.Equal((1, 1), (health.Up, health.Voters));
    }

    [Fact]
    public void One_old_member_and_a_removed_one_are_stale_without_a_split()
    {
        var removed = new EtcdNode("cp3", null, "etcd does not run") { HasStopped = true, HasData = true };

        var health = Decide(Runs(1, "b1", Member("b1", 1)), Runs(2, "a2"), removed);

        Assert.False(health.IsSplit);
        Assert.Equal(["cp2", "cp3"], health.StaleMembers);
    }

    [Fact]
    public void A_member_that_joins_between_two_queries_and_one_that_never_joined_are_not_stale()
    {
        var failed = new EtcdNode("cp3", null, "etcd does not run") { HasStopped = true, HasData = false };

        Assert.Empty(Decide(Runs(1, "a1", s_old[0]), Runs(2, "a2", s_old[..2]), failed).StaleMembers);
    }

    [Fact]
    public void No_wipe_is_suggested_for_the_sake_of_an_empty_cluster_or_one_without_a_leader()
    {
        var id = EtcdMemberIds.ForBootstrap(s_old[0].PeerUrls);
        foreach (var first in new[] { Runs(1, id, Member(id, 1)), Runs(1, "b1") })
        {
            var health = Decide(first, Runs(2, "a2", s_old), Runs(3, "a3", s_old));

            Assert.True(health.IsSplit);
            Assert.NotNull(health.FindSnapshotConflict(restore: null));
            Assert.Null(health.Members);
            Assert.Empty(health.StaleMembers);
        }
    }

    [Fact]
    public void A_second_restore_starts_on_another_node_than_the_first()
    {
        var observed = Sample.Converged(Sample.Desired());
        var first = s_controlPlanes.IndexOf(EtcdBootstrap.Choose(s_spec, observed.Nodes));
        var health = new EtcdHealth([Runs(first + 1, EtcdMemberIds.ForRestore(s_old[first].PeerUrls))], Members: null);

        Assert.NotEqual(s_controlPlanes[first], RestoreNodeSelector.Choose(s_controlPlanes, health, observed));
        var unknown = RestoreNodeSelector.FindWarning(s_controlPlanes[first], new([], Members: null), observed);
        Assert.StartsWith("it is unknown", unknown, StringComparison.Ordinal);
    }

    [Fact]
    public void The_node_of_an_unfinished_restore_is_avoided_once_it_runs_the_restored_cluster()
    {
        string[] privateUrls = ["https://192.168.0.1:2380"];
        var member = new EtcdMember(EtcdMemberIds.ForRestore(privateUrls), "cp1", privateUrls, IsLearner: false);
        var local = new LocalObservation { Restore = new(RestoreStage.Wiped, default, "cp1", "etcd.db", "") };
        var observed = Sample.Converged(Sample.Desired()) with { Local = local };

        Assert.Equal("cp2", RestoreNodeSelector.Choose(s_controlPlanes, Decide(Runs(1, member.Id, member)), observed).Name);
    }

    [Theory]
    [InlineData("data off off", "cp2", "etcd restore --dead cp2 --dead cp3")]
    [InlineData("late off off", "cp2", "etcd restore --dead cp2 --dead cp3")]
    [InlineData("late empty blank", null, "etcd restore")]
    [InlineData("data blank other", null, "etcd restore")]
    [InlineData("empty blank off", "cp3", "etcd restore SNAPSHOT --dead cp3")]
    [InlineData("off blank off", "cp1", "etcd restore SNAPSHOT --dead cp1 --dead cp3 --trust-fingerprint cp2=FINGERPRINT")]
    [InlineData("off off off", "cp1", "node replace cp1 --with ADDRESS --trust-fingerprint cp1=FINGERPRINT")]
    public void Without_a_quorum_the_options_fit_the_machines_that_are_left(string machines, string? started, string command)
    {
        var options = NodeCondition.Decide(s_spec, s_controlPlanes[2], LoseQuorum(machines)).Advice!.Step.Options;

        Assert.Equal(started, (options[0].Manual as ManualStep.PowerOn)?.Node);
        Assert.Equal(command, options[^1].Command!.Arguments);
    }

    [Fact]
    public void Control_planes_that_a_restore_left_out_are_not_started_when_the_restored_one_is_off()
    {
        var observed = LoseQuorum("off off off");
        var restore = new RestoreRecord(RestoreStage.Finished, default, "cp3", "etcd.db", "") { Dead = ["cp1", "cp2"] };
        observed = observed with { Local = observed.Local with { Restore = restore } };

        var options = NodeCondition.Decide(s_spec, s_controlPlanes[0], observed).Advice!.Step.Options;

        Assert.Equal([new("cp3")], options.Select(option => option.Manual).OfType<ManualStep.PowerOn>());
    }

    [Theory]
    [InlineData("late late off", true)]
    [InlineData("late empty empty", false)]
    public void Timeouts_are_waited_for_only_while_a_majority_may_be_left(string machines, bool waits)
    {
        var observed = LoseQuorum(machines);

        Assert.Equal(waits, new QuorumRecovery(s_spec, observed).SuggestRestore().Manual is ManualStep.Wait);
        Assert.NotEqual(waits, EtcdProblems.Find(s_spec, observed).Any());
        Assert.NotEqual(waits, Decide([.. observed.Cluster.EtcdNodes!]).AwaitsQuorum);
    }

    [Theory]
    [InlineData("foreign foreign blank", true)]
    [InlineData("foreign foreign off", true)]
    [InlineData("off off off", false)]
    public void Missing_or_wrong_secrets_lead_to_no_restore(string machines, bool hasSecrets)
    {
        var observed = LoseQuorum(machines);
        observed = observed with { Local = observed.Local with { HasSecrets = hasSecrets } };

        var step = NodeCondition.Decide(s_spec with { Nodes = s_controlPlanes }, s_controlPlanes[2], observed).Advice!.Step;

        Assert.IsType<ManualStep.RestoreSecrets>(Assert.Single(step.Options).Manual);
    }

    [Fact]
    public void A_restored_member_that_follows_an_old_leader_is_a_split()
    {
        var restored = Runs(1, "a1", s_old) with { Members = [s_old[0]] };
        EtcdNode[] nodes = [restored, Runs(2, "a2", s_old), Runs(3, "a3", s_old)];
        var record = new RestoreRecord(RestoreStage.Finished, default, "cp1", "etcd.db", "") { PreviousMembers = ["a2"] };

        var health = Decide([.. nodes.Select(node => node with { Status = node.Status! with { LeaderId = "a2" } })]);

        Assert.True(health.IsSplit);
        Assert.Equal(["cp2", "cp3"], health.StaleMembers);
        Assert.True(record.IsUndoneBy(health.Nodes));
    }

    [Fact]
    public void An_undone_restore_is_still_detected_after_the_next_one_was_interrupted_before_its_wipe()
    {
        var undone = new RestoreRecord(RestoreStage.Finished, default, "cp1", "etcd.db", "") { PreviousMembers = ["a2"] };
        var interrupted = undone with { Stage = RestoreStage.Wiping, Earlier = undone };

        Assert.True(interrupted.IsUndoneBy([Runs(2, "a2", s_old)]));
        Assert.True(interrupted.IsOldMember(Runs(2, "a2", s_old)));
    }

    [Fact]
    public void A_run_that_skips_a_stale_member_reports_its_membership()
    {
        var desired = Sample.Desired();
        var observed = Sample.Converged(desired);
        observed = observed with { Cluster = observed.Cluster with { StaleMembers = ["cp3"] } };

        var error = SkippedNodes.CreateError(SkippedNodes.Find(desired, observed), desired, observed);

        Assert.Equal("every control plane is a member of etcd", error.Expected);
        Assert.StartsWith("cp3 is no longer a member of etcd", error.Found, StringComparison.Ordinal);
    }

    [Fact]
    public void A_split_blocks_repairs_and_the_removal_of_a_current_node()
    {
        var observed = Sample.Converged(Sample.Desired());
        observed = observed with { Cluster = observed.Cluster with { IsEtcdSplit = true, StaleMembers = ["cp2", "cp3"] } };

        var refusal = DepartureRefusals.Find(new Departure(s_spec.Workers.First()), s_spec, s_spec, observed);

        Assert.Contains("node reset cp2", refusal?.Hint, StringComparison.Ordinal);
        Assert.Contains("two etcd clusters", RepairBlocks.FindGap(Sample.Desired(), new([], []), observed), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_snapshot_is_preferred_to_the_data_of_a_member_that_the_last_restore_left_out(bool reportsId)
    {
        var observed = AfterRestore(LoseQuorum("off late off"));
        if (reportsId)
        {
            observed = observed with { Cluster = new() { EtcdNodes = [Runs(2, "a2")] } };
        }

        var options = new QuorumRecovery(s_spec, observed).SuggestRestore().Options;

        Assert.Equal("etcd restore SNAPSHOT --dead cp1 --dead cp3", options[0].Command!.Arguments);
        Assert.Equal(reportsId ? 1 : 2, options.Count);
    }

    [Fact]
    public void An_undone_restore_blocks_snapshots_and_the_removal_of_the_restored_node()
    {
        var health = Decide(Runs(2, "a2", s_old), Runs(3, "a3", s_old));
        var observed = AfterRestore(LoseQuorum("off data data")) with
        {
            Cluster = new() { Etcd = s_old, EtcdNodes = health.Nodes },
        };

        var refusal = DepartureRefusals.Find(new Departure(s_controlPlanes[0]) { IsDead = true }, s_spec, s_spec, observed);

        Assert.Contains("etcd restore --resume", refusal?.Hint, StringComparison.Ordinal);
        Assert.NotNull(health.FindSnapshotConflict(observed.Local.Restore));
    }

    private static ObservedState AfterRestore(ObservedState observed)
    {
        var restore = new RestoreRecord(RestoreStage.Finished, default, "cp1", "etcd.db", "") { Dead = ["cp2"], PreviousMembers = ["a2"] };
        return observed with { Local = observed.Local with { Restore = restore } };
    }

    private static ObservedState LoseQuorum(string machines)
    {
        var observed = Sample.Converged(Sample.Desired());
        var nodes = observed.Nodes.ToDictionary();
        var answers = new List<EtcdNode>();
        foreach (var (node, state) in s_controlPlanes.Zip(machines.Split(' ')))
        {
            nodes[node.Name] = state switch
            {
                "off" => new() { Name = node.Name, Mode = NodeMode.Unreachable },
                "foreign" => new()
                {
                    Name = node.Name,
                    Mode = NodeMode.Unreachable,
                    Failure = new(FailureReason.Rejected, "unknown authority") { IsOfOtherCluster = true },
                },
                "blank" => Sample.Maintenance(node),
                "other" => Sample.Maintenance(node) with { Uuid = "11111111-0000-0000-0000-000000000000" },
                _ => nodes[node.Name],
            };
            FailureReason? cause = state == "late" ? FailureReason.TimedOut : null;
            answers.Add(new(node.Name, null, null) { HasData = state is "data" or "late", Cause = cause });
        }

        return observed with
        {
            Nodes = nodes,
            Cluster = new() { EtcdNodes = answers },
        };
    }

    private static EtcdHealth Decide(params EtcdNode[] answers) => CurrentEtcd.Decide(s_controlPlanes, answers);

    private static EtcdMember Member(string id, int number) =>
        new(id, $"cp{number}", [EtcdMemberIds.PeerUrl(s_controlPlanes[number - 1].Address)], IsLearner: false);

    /// <param name="members">The first is the leader. Empty for a member without a leader.</param>
    private static EtcdNode Runs(int number, string id, params EtcdMember[] members)
    {
        var status = new EtcdStatus
        {
            MemberId = id,
            LeaderId = members.FirstOrDefault()?.Id,
            DatabaseBytes = 0,
            DatabaseBytesInUse = 0,
            RaftIndex = 0,
            RaftAppliedIndex = 0,
            IsLearner = false,
        };
        return new($"cp{number}", status, null) { Members = members.Length > 0 ? members : null };
    }
}
