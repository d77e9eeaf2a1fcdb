using Slipway.Core.Guard;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.Tests.Planning;

namespace Slipway.Tests.Guard;

public sealed class ReusedAddressTests
{
    private static readonly DesiredState s_desired = Sample.Desired();

    [Theory]
    [InlineData("w2", false)]
    [InlineData("w2", true)]
    [InlineData("cp3", false)]
    public void Of_a_leftover_whose_address_another_node_has_only_the_Node_is_deleted(string owner, bool isDead)
    {
        var plan = RemoveLeftover(owner, hostname: owner, isDead);

        Assert.Null(plan.Refusal);
        Assert.Equal("delete the node old from Kubernetes", Assert.Single(plan.Plan.Actions).Summary);
        Assert.EndsWith($"is {owner}, not old: it is left as it is", Assert.Single(plan.Plan.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_leftover_member_leaves_etcd_and_the_member_that_has_its_address_stays()
    {
        var plan = RemoveLeftover("cp3", hostname: "cp3", member: true);

        Assert.Null(plan.Refusal);
        Assert.Equal([DeparturePlanner.EtcdId, DeparturePlanner.DeleteId], plan.Plan.Actions.Select(action => action.Phase));
        Assert.StartsWith("remove its member 0d from etcd", plan.Plan.Actions[0].Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_was_renamed_in_the_spec_leaves_by_its_old_name_and_the_plan_names_the_new_one()
    {
        var plan = RemoveLeftover("w2", hostname: "old");

        Assert.Null(plan.Refusal);
        Assert.Contains(plan.Plan.Actions, action => action.Phase == DeparturePlanner.ResetId);
        Assert.Contains("is w2 in the spec: it is wiped", Assert.Single(plan.Plan.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_machine_that_does_not_tell_its_name_is_not_wiped_as_a_leftover() => Assert.NotNull(RemoveLeftover("w2", null).Refusal);

    /// <summary>Two nodes have swapped their addresses, or the machine was installed anew under a name that this spec lacks.</summary>
    [Theory]
    [InlineData("w2", false, false)]
    [InlineData("w2", false, true)]
    [InlineData("w9", true, false)]
    public void A_node_of_the_spec_is_not_wiped_when_its_machine_goes_by_another_name(string hostname, bool hasMarks, bool isDead)
    {
        var node = s_desired.Spec.Workers.First();
        var seen = Sample.Converged(s_desired);
        seen = seen with
        {
            Nodes = seen.Nodes.ToDictionary(
                pair => pair.Key,
                pair => pair.Key == "w1" ? pair.Value with { Hostname = hostname } : pair.Value
            ),
        };
        var departure = new Departure(hasMarks ? node : node with { Identity = new NodeIdentity() }) { IsDead = isDead };

        var refusal = DepartureRefusals.Find(departure, s_desired.Spec, s_desired.Spec, seen);

        Assert.Equal(("hostname w1", hostname), (refusal?.Expected, refusal?.Found));
    }

    [Fact]
    public void The_refusal_of_a_machine_that_replaced_the_node_does_not_point_to_a_command_that_wipes_it()
    {
        var node = s_desired.Spec.Workers.First();
        var seen = Sample.Configured(s_desired, node) with { Uuid = "another" };

        Assert.DoesNotContain("node remove", DataLossRules.FindOtherMachine(s_desired.Spec, node, seen)!.Hint, StringComparison.Ordinal);
    }

    /// <param name="owner">The node of the spec that has the address of the Node 'old'.</param>
    private static LeavingPlan RemoveLeftover(string owner, string? hostname, bool isDead = false, bool member = false)
    {
        var (seen, address) = (Sample.Converged(s_desired), s_desired.Spec.Nodes.First(node => node.Name == owner).Address);
        var cluster = seen.Cluster with
        {
            Nodes = [.. seen.Cluster.Nodes!, new KubernetesNode("old", false, null, "v1.34.1", [address])],
            Etcd =
            [
                .. s_desired.Spec.ControlPlanes.Select(node => new EtcdMember(
                    node.Name,
                    node.Name,
                    [$"https://{node.Address}:2380"],
                    false
                )),
                .. member ? [new EtcdMember("0d", "old", [$"https://{address}:2380"], false)] : (EtcdMember[])[],
            ],
        };
        var nodes = seen.Nodes.ToDictionary(
            pair => pair.Key,
            pair => pair.Value with { EtcdMemberId = pair.Key[0] == 'c' ? pair.Key : null }
        );
        nodes["old"] = nodes[owner] with { Hostname = hostname };
        var departure = new Departure(Leftovers.FindNode(cluster, "old")!) { IsDead = isDead, IsRemoved = true };
        return LeavingPlan.Create([departure], s_desired, s_desired, seen with { Nodes = nodes, Cluster = cluster }, goesOn: false);
    }
}
