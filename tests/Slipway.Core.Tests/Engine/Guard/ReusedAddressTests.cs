using Slipway.Core.Guard;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Guard;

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
    public void Of_a_leftover_whose_machine_is_blank_and_has_a_new_name_in_the_spec_only_the_Node_is_deleted()
    {
        var plan = RemoveLeftover("w2", hostname: null, mode: NodeMode.Maintenance);

        Assert.Null(plan.Refusal);
        Assert.Equal("delete the node old from Kubernetes", Assert.Single(plan.Plan.Actions).Summary);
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

    [Theory]
    [InlineData("w2", true, true, false, "w2 is Ready at 192.0.2.5")]
    [InlineData("cp3", true, true, false, "cp3 is Ready at 192.0.2.5")]
    [InlineData("cp3", true, false, false, "cp3 is a member of etcd at https://192.0.2.5:2380")]
    [InlineData("w2", true, false, false, null)]
    [InlineData("w2", false, true, false, null)]
    [InlineData("cp3", false, true, false, null)]
    [InlineData("cp3", true, false, true, null)]
    public void A_blank_machine_at_an_old_address_is_not_the_wiped_node(string name, bool moved, bool ready, bool isDead, string? found)
    {
        var node = s_desired.Spec.Nodes.First(node => node.Name == name) with { Identity = new NodeIdentity() };
        var (seen, address) = (Sample.Converged(s_desired), moved ? "192.0.2.5" : node.Address);
        var nodes = seen.Nodes.ToDictionary(pair => pair.Key, pair => pair.Value with { EtcdMemberId = pair.Key });
        nodes[name] = Sample.Maintenance(node);
        var cluster = seen.Cluster with
        {
            Nodes = [new KubernetesNode(name, ready, null, "v1.34.1", [address])],
            Etcd =
            [
                .. seen.Cluster.Etcd!.Select(member =>
                    member.Hostname == name ? member with { PeerUrls = [$"https://{address}:2380"] } : member
                ),
            ],
        };
        var departure = new Departure(node) { IsDead = isDead, Returns = true };

        var refusal = DepartureRefusals.Find(departure, s_desired.Spec, s_desired.Spec, seen with { Nodes = nodes, Cluster = cluster });

        Assert.Equal(found, refusal?.Found);
    }

    [Theory]
    [InlineData(true, "correct the address of w1 in the spec: 'kubectl get nodes -o wide' shows it")]
    [InlineData(false, "'slipway node remove w3', which wipes the machine")]
    public void A_wrong_address_is_not_taken_for_a_new_name(bool runsElsewhere, string hint)
    {
        var (node, seen) = (s_desired.Spec.Workers.First(), Sample.Converged(s_desired));
        var nodes = seen.Nodes.ToDictionary();
        nodes["w1"] = nodes["w1"] with
        {
            Hostname = "w3",
            Config = new("version: v1alpha1\nmachine: {type: worker, network: {hostname: w3}}\n"),
        };
        var cluster = seen.Cluster with
        {
            Nodes =
            [
                .. seen
                    .Cluster.Nodes!.Where(other => runsElsewhere || other.Name != "w1")
                    .Select(other => other.Name == "w1" ? other with { InternalAddresses = ["192.0.2.5"] } : other),
                new("w3", true, null, "v1.34.1", [node.Address]),
            ],
        };

        var refusals = ChangeRefusals.Find(s_desired, seen with { Nodes = nodes, Cluster = cluster });

        Assert.Contains(refusals, refusal => refusal.Hint.Contains(hint, StringComparison.Ordinal));
        Assert.Empty(Leftovers.Find(s_desired.Spec, cluster));
    }

    [Fact]
    public void A_dead_node_is_removed_although_another_blank_machine_has_its_address() =>
        Assert.Null(RemoveDeadWorkerWithReusedAddress(isReady: false));

    [Fact]
    public void A_Ready_node_is_not_removed_as_dead_although_another_blank_machine_has_its_address()
    {
        var refusal = RemoveDeadWorkerWithReusedAddress(isReady: true);

        Assert.StartsWith("another machine responds", refusal?.Message, StringComparison.Ordinal);
    }

    private static ChangeRefusal? RemoveDeadWorkerWithReusedAddress(bool isReady)
    {
        var node = s_desired.Spec.Workers.First();
        var seen = Sample.Converged(s_desired);
        var nodes = seen.Nodes.ToDictionary();
        nodes[node.Name] = Sample.Maintenance(node) with { Uuid = "another" };
        var cluster = seen.Cluster with { Nodes = [new(node.Name, isReady, null, "v1.34.1", [node.Address])] };
        var departure = new Departure(node) { IsDead = true, IsRemoved = true };
        return DepartureRefusals.Find(departure, s_desired.Spec, s_desired.Spec, seen with { Nodes = nodes, Cluster = cluster });
    }

    /// <param name="owner">The node of the spec that has the address of the Node 'old'.</param>
    private static LeavingPlan RemoveLeftover(
        string owner,
        string? hostname,
        bool isDead = false,
        bool member = false,
        NodeMode mode = NodeMode.Configured
    )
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
        nodes["old"] = nodes[owner] with { Hostname = hostname, Mode = mode };
        var departure = new Departure(Leftovers.FindNode(cluster, "old")!) { IsDead = isDead, IsRemoved = true };
        return LeavingPlan.Create([departure], s_desired, s_desired, seen with { Nodes = nodes, Cluster = cluster }, goesOn: false);
    }
}
