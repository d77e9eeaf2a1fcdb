using System.Text.Json.Nodes;
using Slipway.Core.Daemon;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Refusals;
using Slipway.Core.Registration;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Kubernetes.Nodes;

public sealed class TaintPlannerTests
{
    private static readonly NodeTaint s_dedicated = new("dedicated", "solana", "NoSchedule");
    private static readonly NodeTaint s_foreign = new("maintenance", "", "NoSchedule");

    [Theory]
    [InlineData("machine: {nodeTaints: {dedicated: 'solana:NoSchedule'}}")]
    [InlineData("{apiVersion: v1alpha1, kind: KubeNodeConfig, taints: {dedicated: 'solana:NoSchedule'}}")]
    public void A_new_cluster_gets_the_taints_of_its_workers_in_either_form_of_config(string config)
    {
        var desired = Sample.Desired(1, 2);
        desired = desired with { Configs = desired.Configs.ToDictionary(pair => pair.Key, _ => new Sensitive(config)) };

        var actions = TaintPlanner.Plan(desired, Sample.Blank(desired));

        Assert.Equal(["w1", "w2"], actions.Select(action => action.Target));
        Assert.All(actions, action => Assert.Equal("taints of its Node: add dedicated=solana:NoSchedule", action.Summary));
    }

    [Fact]
    public void Taints_that_are_there_and_those_of_others_are_left_alone() =>
        Assert.Empty(TaintPlanner.Plan(Want("dedicated: 'solana:NoSchedule'"), Observe([s_foreign, s_dedicated])));

    [Fact]
    public void A_taint_that_left_the_config_goes_only_if_it_came_from_there()
    {
        var action = Assert.Single(TaintPlanner.Plan(Want(""), Observe([s_foreign, s_dedicated], ofTalos: "dedicated")));

        Assert.Equal("taints of its Node: remove dedicated=solana:NoSchedule", action.Summary);
    }

    [Fact]
    public void Another_effect_replaces_the_taint_and_the_plan_says_that_it_evicts()
    {
        var (desired, observed) = (Want("dedicated: NoExecute"), Observe([s_dedicated]));

        var action = Assert.Single(Planner.Plan(desired, observed).Actions, action => action.Phase == PhaseIds.Taints);

        Assert.Equal("taints of its Node: remove dedicated=solana:NoSchedule, add dedicated:NoExecute", action.Summary);
        Assert.Equal(["pods on w1 that do not tolerate dedicated:NoExecute are evicted at once"], action.Consequences);
        Assert.NotNull(new RepairRules(desired, observed, new DaemonRecord()).FindOperatorReason(action));
    }

    [Fact]
    public void A_taint_for_the_start_is_left_to_the_controller_that_removes_it()
    {
        const string Key = "node.cilium.io/agent-not-ready";

        var plan = Planner.Plan(Want($"{Key}: 'true:NoExecute'"), Observe([]));

        Assert.DoesNotContain(plan.Actions, action => action.Phase == PhaseIds.Taints);
        Assert.Contains(plan.Warnings, warning => warning.Contains("registerWithTaints", StringComparison.Ordinal));
        Assert.Empty(TaintPlanner.Plan(Want(""), Observe([new(Key, "true", "NoExecute")], Key)));
    }

    [Fact]
    public void Nothing_is_planned_for_Nodes_that_were_not_seen()
    {
        var observed = Observe([]);
        observed = observed with { Cluster = observed.Cluster with { ApiReady = false, Nodes = null } };

        Assert.Empty(TaintPlanner.Plan(Want("dedicated: NoSchedule"), observed));
    }

    [Fact]
    public void The_daemon_puts_back_taints_that_the_config_of_the_node_has_also_on_a_Node_that_it_registers()
    {
        var desired = Want("dedicated: NoSchedule");
        var observed = Sample.Converged(desired);
        var deleted = observed with
        {
            Cluster = observed.Cluster with { Nodes = [.. observed.Cluster.Nodes!.Where(node => node.Name != "w1")] },
        };
        var booting = deleted with
        {
            Nodes = deleted.Nodes.ToDictionary(pair => pair.Key, pair => pair.Value with { Stage = NodeStage.Booting }),
        };

        Assert.Equal(
            [null, null, "Kubernetes has no such Node"],
            new[] { observed, deleted, booting }.Select(seen =>
                new RepairRules(desired, seen, new DaemonRecord()).FindOperatorReason(
                    Planner.Plan(desired, seen).Actions.Single(action => action.Phase == PhaseIds.Taints)
                )
            )
        );
    }

    [Theory]
    [InlineData("x:NoExecute", "", 1, "would evict the validator")]
    [InlineData("x:NoExecute", """{"key": "dedicated", "value": "y"}""", 1, "would evict the validator")]
    [InlineData("x:NoExecute", """{"key": "dedicated", "value": "x", "effect": "NoSchedule"}""", 1, "would evict the validator")]
    [InlineData("x:NoExecute", """{"operator": "Exists", "tolerationSeconds": 60}""", 1, "would evict the validator")]
    [InlineData("x:NoExecute", """{"key": "dedicated", "value": "x"}""", 0, "could evict the validator")]
    [InlineData("x:NoExecute", """{"key": "dedicated", "value": "x", "effect": "NoExecute"}""", 1, null)]
    [InlineData("x:NoExecute", """{"operator": "Exists"}""", 1, null)]
    [InlineData("x:NoSchedule", "", 1, "would keep the validator from starting")]
    [InlineData("x:NoSchedule", """{"key": "dedicated", "value": "x"}""", 0, null)]
    [InlineData("x:PreferNoSchedule", "", 1, null)]
    public void A_taint_that_stops_a_validator_is_refused(string taint, string toleration, int currentPods, string? refused) =>
        Assert.Equal(
            refused is null ? [] : [$"w1: the taint dedicated={taint} {refused}"],
            ChangeRefusals.Find(Want($"dedicated: '{taint}'"), WithValidator(Observe([]), toleration, currentPods)).Select(one => $"{one}")
        );

    [Fact]
    public void It_is_refused_also_for_a_Node_that_is_yet_to_register()
    {
        var observed = WithValidator(Observe([]));
        observed = observed with { Cluster = observed.Cluster with { Nodes = [] } };

        var refusal = Assert.Single(TaintRefusals.Find(Want("dedicated: NoExecute"), observed));

        Assert.Equal("the taint dedicated:NoExecute would keep the validator from starting", refusal.Message);
        Assert.DoesNotContain("restart", refusal.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void The_hint_leads_to_a_manifest_with_the_toleration_and_never_to_a_pod_that_cannot_be_scheduled()
    {
        const string Steps = "apply the output of 'slipway validator manifest --node w1' again, then run 'slipway validator restart w1'";
        var patched = Want("dedicated: NoExecute");
        var taints = new Dictionary<string, string> { ["dedicated"] = "NoExecute" };
        var named = patched with
        {
            Spec = patched.Spec with { Nodes = [.. patched.Spec.Nodes.Select(node => node with { Taints = taints })] },
        };

        Assert.Equal($"first {Steps}", Hint(named, Observe([])));
        Assert.Equal($"first name it under the taints of w1 in the spec, then {Steps}", Hint(patched, Observe([])));
        Assert.Contains("remove dedicated=solana:NoSchedule", Hint(named, Observe([s_dedicated], "dedicated")), StringComparison.Ordinal);

        static string Hint(DesiredState desired, ObservedState observed) =>
            Assert.Single(TaintRefusals.Find(desired, WithValidator(observed))).Hint;
    }

    private static ObservedState WithValidator(ObservedState observed, string toleration = "", int currentPods = 1)
    {
        var set = JsonNode.Parse(
            $$"""
            {"metadata": {"labels": {"{{PolicyJson.ManagedBy}}": "slipway"} },
             "spec": {"template": {"spec": {"nodeSelector": {"kubernetes.io/hostname": "w1"}, "tolerations": [{{toleration}}] } } },
             "status": {"replicas": 1, "updatedReplicas": {{currentPods}} } }
            """
        )!;
        return observed with
        {
            Cluster = observed.Cluster with { StatefulSets = [new(new("apps/v1", "StatefulSet", "validators", "w1"), set.AsObject())] },
        };
    }

    private static DesiredState Want(string taints)
    {
        var desired = Sample.Desired(1, 2);
        var configs = desired.Configs.ToDictionary();
        configs["w1"] = new(
            configs["w1"].Reveal().Replace("    token:", $"    nodeTaints: {{{taints}}}\n    token:", StringComparison.Ordinal)
        );
        return desired with { Configs = configs };
    }

    private static ObservedState Observe(NodeTaint[] taints, params string[] ofTalos)
    {
        var observed = Sample.Converged(Sample.Desired(1, 2));
        var nodes = observed.Cluster.Nodes!.Select(node =>
            node.Name == "w1" ? node with { Taints = taints, TaintKeysOfTalos = ofTalos } : node
        );
        return observed with { Cluster = observed.Cluster with { Nodes = [.. nodes] } };
    }
}
