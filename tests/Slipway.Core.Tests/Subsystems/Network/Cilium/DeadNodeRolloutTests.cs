using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Network.Cilium;

/// <summary>The dead node w2 uses up the maxUnavailable of a DaemonSet, so Kubernetes replaces none of its pods.</summary>
public sealed class DeadNodeRolloutTests : RunTestBase
{
    private readonly List<string> _deleted = [];

    [Fact]
    public async Task A_change_reaches_the_living_nodes_and_the_policies_behind_it()
    {
        await LoseNodeAsync();
        Fake.OnUpgrade = () => Stall();
        Fake.Desired = Fake.Desired with { CiliumValues = new JsonObject { ["MTU"] = 1500 } };
        await Fake.DeleteAsync(Fake.Desired.Policies[0].Id, Cancel);

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Unreachable, "w2"), (error.Reason, error.Node));
        Assert.Equal(["cilium-operator-a", "cilium-envoy-cp1", "cilium-envoy-cp2", "cilium-envoy-cp3", "cilium-envoy-w1"], _deleted);
        Assert.NotNull(await Fake.GetAsync(Fake.Desired.Policies[0].Id, Cancel));
        Assert.Equal(TimeSpan.Zero, Fake.Reporter.Events.OfType<PhaseFinished>().Last(phase => phase.Phase == PhaseIds.Cilium).Elapsed);
    }

    [Fact]
    public async Task A_rollout_that_an_earlier_run_left_is_planned_and_ended_without_helm()
    {
        await LoseNodeAsync();
        Stall();

        var action = Assert.Single((await JudgeAsync()).Pending.Actions);
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal("restart outdated agents on cp1, cp2, cp3, w1, one at a time", action.Summary);
        Assert.Empty((await JudgeAsync()).Pending.Actions);
        Assert.Equal(1, Fake.Upgrades);
    }

    [Fact]
    public async Task A_new_pod_that_is_not_ready_keeps_the_change_from_all_other_nodes()
    {
        await LoseNodeAsync();
        Stall(areNewPodsReady: false);

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.TimedOut, PhaseIds.Cilium), (error.Reason, error.Phase));
        Assert.Equal(["cilium-operator-a", "cilium-envoy-cp1"], _deleted);
    }

    [Fact]
    public async Task A_run_for_one_node_neither_waits_for_the_rollout_nor_restarts_a_pod()
    {
        await LoseNodeAsync();
        Stall();
        Fake.Desired = Fake.Desired with { Scope = new HashSet<string> { "w1" } };

        await UpAsync();

        Assert.Empty(_deleted);
    }

    /// <summary>The template went from A to a bad one and back, which is generation 4. A pod is its generation and hash.</summary>
    [Theory]
    [InlineData("2A 2A 4A 1Z", 3, "1Z")]
    [InlineData("2A 2A 2A 1Z", 3, "1Z")]
    [InlineData("3B 2A 2A 1Z", 2, "3B 1Z")]
    [InlineData("3B 3B 3B 3B", 0, "3B 3B 3B 3B")]
    public void After_an_undone_change_older_pods_with_the_present_template_are_not_outdated(string pods, int updated, string outdated)
    {
        var set = new Workload("DaemonSet", "cilium", 4, 3, false) { TemplateGeneration = "4", Updated = updated };

        var found = set.FindOutdated(
            pods.Split(' ').Select(pod => new ClusterPod("", pod, "", "", true) { TemplateGeneration = pod[..1], TemplateHash = pod[1..] })
        );

        Assert.Equal(outdated, string.Join(' ', found.Select(pod => pod.Name)));
    }

    private async Task LoseNodeAsync()
    {
        await UpAsync();
        Fake.Nodes["w2"].IsDead = true;
    }

    private void Stall(bool areNewPodsReady = true)
    {
        Fake.Beside.Add(new Workload("DaemonSet", "cilium-envoy", 5, 4, false) { TemplateGeneration = "2", MaxUnavailable = 1 });
        Fake.PodsBeside.AddRange(Fake.Nodes.Keys.Select(node => Pod(node, "1", node != "w2")));
        Fake.PodsBeside.Add(new("kube-system", "cilium-operator-a", "w2", "", false));
        Fake.OnDeleted = id =>
        {
            var at = Fake.PodsBeside.FindIndex(pod => pod.Name == id.Name);
            var old = Fake.PodsBeside[at];
            Fake.PodsBeside[at] = old.Node == "w2" ? old with { IsTerminating = true } : Pod(old.Node, "2", areNewPodsReady);
            _deleted.Add(id.Name);
        };

        static ClusterPod Pod(string node, string generation, bool isReady) =>
            new("kube-system", $"cilium-envoy-{node}", node, "", isReady) { DaemonSet = "cilium-envoy", TemplateGeneration = generation };
    }
}
