using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Verdicts;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Plans;

/// <summary>What a plan says of what it could not look at, and of what the spec does not have any more.</summary>
public sealed class UnknownPartsTests
{
    private readonly DesiredState _desired = Sample.Desired();

    [Fact]
    public void Blank_machines_have_no_cluster_and_so_nothing_that_is_unknown() =>
        Assert.Empty(Planner.Plan(_desired, Sample.Blank(_desired)).Unknown);

    [Fact]
    public void A_silent_node_is_named_with_its_reason_and_the_plan_is_not_as_wanted()
    {
        var plan = Planner.Plan(_desired, With("w1", Silent("w1")));

        Assert.Equal(["w1: no route to host"], plan.Unknown.Select(part => part.ToString()));
        Assert.Empty(plan.Actions);
        Assert.False(plan.IsAsWanted);
    }

    [Fact]
    public void Nothing_is_bootstrapped_or_installed_while_control_planes_that_may_be_members_are_silent()
    {
        var blank = Sample.Blank(_desired);
        var silent = blank with
        {
            Nodes = new Dictionary<string, NodeObservation>(blank.Nodes) { ["cp3"] = Silent("cp3") },
            Local = new LocalObservation { HasSecrets = true },
        };

        var plan = Planner.Plan(_desired, silent);

        Assert.DoesNotContain(plan.Actions, action => action.Phase is PhaseIds.Bootstrap or PhaseIds.Cilium or PhaseIds.Policies);
        Assert.Contains(plan.Unknown, part => part.Target == "etcd");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Configured_machines_without_an_etcd_member_may_have_lost_a_cluster_unless_a_run_found_them_blank(bool foundBlank)
    {
        var observed = Sample.Converged(_desired) with
        {
            Cluster = ClusterObservation.Nothing,
            Local = new LocalObservation
            {
                HasSecrets = true,
                Bootstrap = foundBlank ? new BootstrapRecord(Node: null, Confirmed: false) : null,
            },
        };

        var plan = Planner.Plan(_desired, observed);

        Assert.Equal(foundBlank, plan.Actions.Any(action => action.Phase is PhaseIds.Bootstrap));
        Assert.Equal(foundBlank, plan.Actions.Any(action => action.Phase is PhaseIds.Cilium));
        Assert.Equal(!foundBlank, plan.Unknown.Any(part => part.Target == "etcd"));
        Assert.Equal(!foundBlank, plan.Warnings.Any(warning => warning.Contains("--bootstrap-etcd", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_second_checkout_without_access_files_is_as_wanted()
    {
        var plan = Planner.Plan(_desired, Sample.Converged(_desired) with { Local = new LocalObservation { HasSecrets = true } });

        Assert.Equal(["talosconfig", "kubeconfig"], plan.Actions.Select(action => action.Target));
        Assert.True(plan.IsAsWanted);
    }

    [Fact]
    public void A_release_that_helm_cannot_tell_of_is_not_installed_anew()
    {
        var converged = Sample.Converged(_desired);
        var plan = Planner.Plan(
            _desired,
            converged with
            {
                Cluster = converged.Cluster with
                {
                    Release = null,
                    Gaps = new ClusterGaps { Objects = [new("release/cilium", "there is no helm")] },
                },
            }
        );

        Assert.Empty(plan.Actions);
        Assert.Equal(["release/cilium: there is no helm"], plan.Unknown.Select(part => part.ToString()));
    }

    [Fact]
    public void Policies_that_the_spec_does_not_have_any_more_are_deleted_those_that_deny_first()
    {
        var converged = Sample.Converged(_desired);
        var owned = new Dictionary<ManifestId, JsonObject>(converged.Cluster.Objects)
        {
            [Policy("allow-old")] = new() { ["spec"] = new JsonObject { ["ingress"] = new JsonArray() } },
            [Policy("deny-old")] = new() { ["spec"] = new JsonObject { ["ingressDeny"] = new JsonArray() } },
        };

        var plan = Planner.Plan(_desired, converged with { Cluster = converged.Cluster with { OwnedPolicies = owned } });

        Assert.All(plan.Actions, action => Assert.Equal((ActionKind.Delete, PhaseIds.Policies), (action.Kind, action.Phase)));
        Assert.Equal(
            ["CiliumClusterwideNetworkPolicy/deny-old", "CiliumClusterwideNetworkPolicy/allow-old"],
            plan.Actions.Select(action => action.Target)
        );
    }

    [Fact]
    public void A_policy_that_the_spec_has_changed_is_updated_where_it_differs()
    {
        var desired = _desired;
        var wanted = (JsonObject)desired.Policies[0].Content.DeepClone();
        wanted["spec"] = JsonNode.Parse("""{"ingress": [{"fromCIDR": ["192.0.2.0/24"]}]}""");
        desired = desired with { Policies = [desired.Policies[0] with { Content = wanted }, desired.Policies[1]] };

        var action = Assert.Single(Planner.Plan(desired, Sample.Converged(_desired)).Actions);

        Assert.StartsWith("update: spec", action.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void Nodes_and_members_that_were_taken_out_of_the_spec_are_named_once_each()
    {
        var converged = Sample.Converged(_desired);
        var plan = Planner.Plan(
            _desired,
            converged with
            {
                Cluster = converged.Cluster with
                {
                    Etcd = [.. converged.Cluster.Etcd!, new EtcdMember("a1", "cp9", [], false), new EtcdMember("b2", "cp8", [], false)],
                    Nodes =
                    [
                        .. converged.Cluster.Nodes!,
                        new KubernetesNode("cp9", true, null, "v1.34.1", ["10.0.0.9"]),
                        new KubernetesNode("w9", true, null, "v1.34.1", ["10.0.0.109"]),
                    ],
                },
            }
        );

        Assert.Collection(
            plan.Leftovers,
            cp9 =>
                Assert.Contains(
                    "cp9 (10.0.0.9) is a node of the cluster and an etcd member, but not in the spec",
                    cp9,
                    StringComparison.Ordinal
                ),
            w9 => Assert.Contains("slipway node remove w9", w9, StringComparison.Ordinal),
            cp8 => Assert.Contains("slipway node remove cp8", cp8, StringComparison.Ordinal)
        );
        Assert.Empty(plan.Actions);
        Assert.False(plan.IsAsWanted);
    }

    [Theory]
    [InlineData("w1.example.com", null, 0)]
    [InlineData("old-w1", "w1", 1)]
    public void A_Node_of_a_specs_address_is_that_node_unless_there_is_one_by_its_name(string name, string? beside, int leftovers)
    {
        var converged = Sample.Converged(_desired);
        var address = _desired.Spec.Nodes.Single(node => node.Name == "w1").Address;
        var nodes = converged
            .Cluster.Nodes!.Where(node => node.Name != "w1" || beside is not null)
            .Select(node => node.Name == beside ? node with { InternalAddresses = [address] } : node)
            .Append(new KubernetesNode(name, true, null, "v1.34.1", [address]));

        var plan = Planner.Plan(_desired, converged with { Cluster = converged.Cluster with { Nodes = [.. nodes] } });

        Assert.Equal(leftovers, plan.Leftovers.Count);
        Assert.All(plan.Leftovers, leftover => Assert.StartsWith(name, leftover, StringComparison.Ordinal));
    }

    [Fact]
    public void Machines_that_were_swapped_are_not_the_nodes_and_nothing_is_planned_for_them()
    {
        var converged = Sample.Converged(_desired);
        var (w1, w2) = (converged.Nodes["w1"], converged.Nodes["w2"]);
        var swapped = converged with
        {
            Nodes = new Dictionary<string, NodeObservation>(converged.Nodes)
            {
                ["w1"] = w2 with { Name = "w1" },
                ["w2"] = w1 with { Name = "w2" },
            },
        };

        var plan = Planner.Plan(_desired, swapped);

        Assert.Equal(["w1", "w2"], plan.Unknown.Select(part => part.Target));
        Assert.All(plan.Unknown, part => Assert.Contains("another machine responds at 10.0.0.10", part.Reason, StringComparison.Ordinal));
        Assert.Empty(plan.Actions);
        Assert.False(plan.IsAsWanted);
    }

    [Theory]
    [InlineData(false, "secrets.yaml does not exist, but cp1, cp2, cp3, w1, w2 belong to a cluster")]
    [InlineData(true, "secrets.yaml does not match the cluster")]
    public void Without_the_clusters_secrets_one_line_says_so_and_no_new_ones_are_made(bool hasSecrets, string expected)
    {
        var nodes = _desired.Spec.Nodes.ToDictionary(
            node => node.Name,
            node => Silent(node.Name) with { Failure = new NodeFailure(FailureReason.UntrustedPeer, "…") { IsOfOtherCluster = true } }
        );

        var observed = ObservedState.Nothing with
        {
            Nodes = nodes,
            Local = new LocalObservation { HasSecrets = hasSecrets },
        };
        var plan = Planner.Plan(_desired, observed);

        Assert.StartsWith(expected, Assert.Single(plan.Unknown).ToString(), StringComparison.Ordinal);
        Assert.IsType<ManualStep.RestoreSecrets>(ClusterVerdict.Decide(new("test") { Pending = plan }).Findings[0].Step?.Manual);
        Assert.Equal(
            hasSecrets ? "the secrets belong to another cluster" : "secrets.yaml does not exist",
            UnknownParts.Gaps(_desired, observed).Etcd
        );
        Assert.Empty(plan.Actions);
    }

    [Fact]
    public void One_node_of_another_cluster_is_no_word_against_the_secrets()
    {
        var stranger = Silent("w1") with
        {
            Failure = new NodeFailure(FailureReason.WrongNode, "belongs to another cluster") { IsOfOtherCluster = true },
        };

        Assert.Equal(
            ["w1: belongs to another cluster"],
            Planner.Plan(_desired, With("w1", stranger)).Unknown.Select(part => part.ToString())
        );
    }

    private static ManifestId Policy(string name) => new("cilium.io/v2", "CiliumClusterwideNetworkPolicy", "", name);

    private static NodeObservation Silent(string name) =>
        new()
        {
            Name = name,
            Mode = NodeMode.Unreachable,
            Failure = new NodeFailure(FailureReason.Unreachable, "no route to host"),
        };

    private ObservedState With(string name, NodeObservation seen)
    {
        var converged = Sample.Converged(_desired);
        return converged with { Nodes = new Dictionary<string, NodeObservation>(converged.Nodes) { [name] = seen } };
    }
}
