using Slipway.Core.Etcd;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Tests.Planning;

namespace Slipway.Tests.Etcd;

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

        Assert.NotEqual(s_controlPlanes[first], RestoreOrigin.Choose(s_spec, s_controlPlanes, health, observed));
    }

    [Theory]
    [InlineData("data off off", "cp2", "etcd restore --dead cp2 --dead cp3")]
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
                "blank" => Sample.Maintenance(node),
                "other" => Sample.Maintenance(node) with { Uuid = "11111111-0000-0000-0000-000000000000" },
                _ => nodes[node.Name],
            };
            answers.Add(new(node.Name, null, null) { HasData = state == "data" });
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
