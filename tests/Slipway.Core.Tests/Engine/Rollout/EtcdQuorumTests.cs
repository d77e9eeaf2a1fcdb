using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Rollout;

public sealed class EtcdQuorumTests
{
    private static readonly DesiredState s_desired = Sample.Desired(controlPlanes: 5, workers: 0);

    [Theory]
    [InlineData("up", null)]
    [InlineData("up up up", null)]
    [InlineData("up up", "etcd has 2 members and needs 2 of them")]
    [InlineData("up up off", "cp3: off")]
    [InlineData("up up up up off", "cp5: off")]
    [InlineData("up up failing", "cp3: failing")]
    [InlineData("up up learner", "cp3: not yet voting")]
    [InlineData("up up leaderless", "cp3: its etcd has no leader")]
    [InlineData("up up full", "cp3: NOSPACE")]
    [InlineData("up up behind", "cp3: its etcd is 5001 entries behind")]
    [InlineData("up up up other-leader", "cp4: its etcd follows another leader than the others")]
    public void The_first_member_reboots_only_while_all_others_are_healthy_and_a_majority(string states, string? refusal) =>
        Assert.Equal(refusal, FindForReboot(Observe(states)));

    [Theory]
    [InlineData(NodeMode.Maintenance, NodeStage.Running, "cp3")]
    [InlineData(NodeMode.Configured, NodeStage.ShuttingDown, "cp3")]
    [InlineData(NodeMode.Configured, NodeStage.Running, null)]
    public void A_member_does_not_count_unless_its_node_is_up(NodeMode mode, NodeStage stage, string? memberId)
    {
        var observed = Observe("up up up");
        var nodes = observed.Nodes.ToDictionary();
        nodes["cp3"] = nodes["cp3"] with { Mode = mode, Stage = stage, EtcdMemberId = memberId };

        Assert.Equal("cp3: not up", FindForReboot(observed with { Nodes = nodes }));
    }

    [Fact]
    public void A_member_outside_the_spec_does_not_count()
    {
        var nodes = s_desired.Spec.Nodes;

        Assert.Equal("cp3: on no control plane of the spec", QuorumRule.FindForReboot(nodes.Take(2), Observe("up up up"), nodes[0]));
    }

    [Theory]
    [InlineData("up up", false, true)]
    [InlineData("up", false, false)]
    [InlineData("up up up up off", false, false)]
    [InlineData("off up up up off", true, true)]
    [InlineData("off up off", true, false)]
    public void Removing_the_first_member_requires_all_others_or_a_majority_if_it_is_dead(string states, bool isDead, bool isAllowed)
    {
        var nodes = s_desired.Spec.Nodes;

        Assert.Equal(isAllowed, QuorumRule.FindForRemoval(nodes, Observe(states), nodes[0], isDead) is null);
    }

    [Theory]
    [InlineData("up up off", true, false)]
    [InlineData("up up off off", false, false)]
    [InlineData("up learner off", false, false)]
    [InlineData("up stale off", false, false)]
    [InlineData("up leaderless off", false, false)]
    [InlineData("leaderless late off", false, false)]
    [InlineData("leaderless starting off", false, false)]
    [InlineData("off off off", false, false)]
    [InlineData("leaderless off off", false, true)]
    [InlineData("stopped off off", false, true)]
    public void Both_a_quorum_and_its_loss_require_evidence(string states, bool hasQuorum, bool hasLostQuorum)
    {
        var nodes = EtcdAnswers.Parse(states);
        var health = new EtcdHealth(nodes, EtcdAnswers.ListMembers(nodes));

        Assert.Equal((hasQuorum, hasLostQuorum), (health.HasQuorum, health.HasLostQuorum));
        Assert.False(new EtcdHealth(nodes, Members: null).HasQuorum);
    }

    [Theory]
    [InlineData("up stopped", true, false)]
    [InlineData("up unresponsive", true, false)]
    [InlineData("up late", false, false)]
    [InlineData("up left", false, true)]
    public void A_member_that_is_down_is_stale_only_if_it_has_run_and_is_no_longer_listed(string states, bool isListed, bool isStale)
    {
        var nodes = EtcdAnswers.Parse(states);
        nodes[0] = nodes[0] with { Members = EtcdAnswers.ListMembers(nodes.Take(isListed ? 2 : 1)) };

        Assert.Equal(isStale, CurrentEtcd.Decide(s_desired.Spec.Nodes, nodes).Nodes[1].IsStale);
    }

    [Fact]
    public void Of_two_clusters_that_do_not_list_each_other_neither_is_current()
    {
        var nodes = EtcdAnswers.Parse("up other-leader").ConvertAll(node => node with { Members = EtcdAnswers.ListMembers([node]) });

        var health = CurrentEtcd.Decide(s_desired.Spec.Nodes, nodes);

        Assert.True(health.IsSplit);
        Assert.Empty(health.StaleMembers);
    }

    [Fact]
    public void A_snapshot_comes_from_a_member_of_the_quorum_first_and_never_from_a_stale_one()
    {
        var health = new EtcdHealth(EtcdAnswers.Parse("stale leaderless up"), Members: null);

        Assert.Equal(["cp3", "cp2"], MemberData.Rank(s_desired.Spec.Nodes, health).Select(ranked => ranked.Node.Name));
    }

    [Theory]
    [InlineData("unresponsive")]
    [InlineData("late")]
    public void The_database_of_a_slow_member_is_not_copied_while_it_may_be_written(string state) =>
        Assert.True(MemberData.GivesSnapshot(EtcdAnswers.Parse(state)[0], lacksQuorum: false));

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void The_spec_must_keep_a_majority_of_four_members(int controlPlanes, bool isRefused)
    {
        var desired = Sample.Desired(controlPlanes, workers: 0);
        var observed = Sample.Converged(desired) with { Cluster = Observe("up up up up").Cluster };

        Assert.Equal(isRefused, RemovedControlPlanes.Find(desired, observed) is not null);
    }

    private static string? FindForReboot(ObservedState observed) =>
        QuorumRule.FindForReboot(s_desired.Spec.Nodes, observed, s_desired.Spec.Nodes[0]);

    private static ObservedState Observe(string states)
    {
        var observed = Sample.Converged(s_desired);
        var answers = EtcdAnswers.Parse(states);
        return observed with
        {
            Nodes = observed.Nodes.ToDictionary(node => node.Key, node => node.Value with { EtcdMemberId = node.Key }),
            Cluster = new() { Etcd = EtcdAnswers.ListMembers(answers), EtcdNodes = answers },
        };
    }
}
