using Slipway.Core.Doctor;
using Slipway.Core.Troubles.Effects;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Checks.NetworkDiagnosis;

public sealed class NetworkExaminerTests
{
    // Else a hundred nodes with the same trouble would be a hundred troubles.
    [Fact]
    public async Task What_is_said_of_a_nodes_agent_stands_with_the_node_in_the_same_words_for_all()
    {
        using var world = new FakeCluster(1, 2);

        var report = await new NetworkExaminer(world, world).ExamineAsync(
            world.Desired,
            world.Desired.Spec.Nodes,
            TestContext.Current.CancellationToken
        );

        var lines = report.Nodes.Select(node => Assert.Single(node.Checks, line => line.Check == "cilium.agent")).ToList();
        Assert.Equal("no pod", Assert.Single(lines.Distinct()).Got);
        Assert.Empty(report.ClusterChecks);
    }

    [Fact]
    public async Task A_log_that_cannot_be_read_is_told_and_a_silent_node_has_one_line_for_all()
    {
        using var world = new FakeCluster(1, 2);
        foreach (var node in world.Nodes.Values)
        {
            node.Folders["/var/log/pods"] = ["kube-system_cilium-abcde_uid"];
            node.Folders["/var/log/pods/kube-system_cilium-abcde_uid/cilium-agent"] = ["0.log"];
        }

        world.Nodes["w2"].IsDead = true;

        var report = await new NetworkExaminer(world, world).ExamineAsync(
            world.Desired,
            world.Desired.Spec.Nodes,
            TestContext.Current.CancellationToken
        );

        var line = Assert.Single(report.Nodes.Single(node => node.Node == "w1").Checks, line => line.Check == "cilium.log");
        Assert.Equal(CheckOutcome.Unknown, line.Outcome);
        Assert.Contains("0.log", line.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain(report.Nodes.Single(node => node.Node == "w2").Checks, line => line.Check == "cilium.log");
    }
}
