using System.Text.Json.Nodes;
using Slipway.Core.Daemon;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Operations.Daemon;

/// <summary>Each rule that keeps the daemon from an action, tested alone on a cluster that is otherwise healthy.</summary>
public sealed class RepairRulesTests
{
    private static readonly DateTimeOffset s_now = new(2026, 3, 2, 12, 0, 0, TimeSpan.Zero);
    private static readonly ConfigChange s_edit = new()
    {
        Kind = ChangeKind.Changed,
        Document = "cilium-config",
        Path = "data.enable-policy",
    };

    private DesiredState _desired = Sample.Desired();
    private ObservedState _observed;
    private DaemonRecord _record;

    public RepairRulesTests()
    {
        var daemon = new DaemonSpec { Policy = DaemonPolicy.Manage, ReinstallWorkers = WorkerReinstall.Automatic };
        _desired = _desired with { Spec = _desired.Spec with { Daemon = daemon } };
        _observed = Sample.Converged(_desired);
        _record = new DaemonRecord().WithApplied(SpecParts.Hash(_desired));
    }

    private ClusterObservation Cluster
    {
        get => _observed.Cluster;
        set => _observed = _observed with { Cluster = value };
    }

    [Theory]
    [InlineData(PhaseIds.Secrets, "no rollback could undo it")]
    [InlineData(PhaseIds.Bootstrap, "no rollback could undo it")]
    [InlineData(PhaseIds.Reset, "no rollback could undo it")]
    [InlineData(PhaseIds.Restore, "no rollback could undo it")]
    [InlineData(PhaseIds.ValidatorEmpty, "no rollback could undo it")]
    [InlineData(PhaseIds.ValidatorRun, "no rollback could undo it")]
    [InlineData(PhaseIds.ValidatorSettings, "it starts or changes a validator")]
    [InlineData(PhaseIds.Validators, "it starts or changes a validator")]
    [InlineData(PhaseIds.ValidatorRestart, "it starts or changes a validator")]
    [InlineData(PhaseIds.Identities, "it starts or changes a validator")]
    public void Some_phases_are_always_left_to_an_operator(string phase, string reason) => Assert.Equal(reason, FindReason(Live(phase)));

    [Fact]
    public void An_action_that_cannot_be_undone_is_left_to_an_operator()
    {
        var repair = Live(PhaseIds.Workers);

        Assert.Null(FindReason(repair));
        Assert.Equal("it installs a machine", FindReason(repair with { Cost = ActionCost.Install }));
        Assert.Equal("it replaces the pod network", FindReason(repair with { Phase = PhaseIds.Cni }));
        Assert.Equal("it replaces the pod network", FindReason(repair with { Phase = PhaseIds.OldRules }));
        Assert.True((repair with { Cost = ActionCost.Install }).IsIrreversible);
        Assert.Equal("no rollback could undo it", FindReason(repair with { Disks = [] }));
        Assert.Equal("no rollback could undo it", FindReason(repair with { LosesWayBack = true }));
        Assert.Equal("no rollback could undo it", FindReason(repair with { Kind = ActionKind.Delete }));
        Assert.Equal("its network change cannot be tested first", FindReason(repair with { Trial = new(TimeSpan.Zero, "reboots") }));
        Assert.Equal("setting can lose data or the node", FindReason(WithRisk(repair, Risks.Data)));
    }

    [Theory]
    [InlineData(PhaseIds.Registration, "deployed validator", "the node's validator would start again")]
    [InlineData(PhaseIds.Cilium, "switched to audit", "policies were switched off with 'slipway policy audit'")]
    [InlineData(PhaseIds.Cilium, "no release", "Cilium has no release")]
    [InlineData(PhaseIds.Cilium, "owned by Flux", "Flux manages Cilium")]
    [InlineData(PhaseIds.Cilium, "failed release", "a run of helm failed or is still at work")]
    [InlineData(PhaseIds.Cilium, "edited enforcement", "helm could overwrite manual edits of Cilium's objects")]
    [InlineData(PhaseIds.Cilium, "unreadable objects", "helm could overwrite manual edits of Cilium's objects")]
    [InlineData(PhaseIds.Cilium, "release audits", "policies would begin to drop packets")]
    [InlineData(PhaseIds.Cilium, "spec audits", "all that policies close would open")]
    [InlineData(PhaseIds.Cilium, "other routing", "pods would lose their network")]
    [InlineData(PhaseIds.Policies, "switched to audit", "policies were switched off with 'slipway policy audit'")]
    [InlineData(PhaseIds.Policies, "no release", "it belongs to the change of Cilium's release")]
    [InlineData(PhaseIds.Policies, "release audits", "it belongs to the change of Cilium's release")]
    [InlineData(PhaseIds.Policies, "edited enforcement", "someone edited how Cilium enforces policies")]
    [InlineData(PhaseIds.FirewallRules, "switched to audit", "policies were switched off with 'slipway policy audit'")]
    [InlineData(PhaseIds.FirewallRules, "release audits", "it belongs to the change of the policy mode")]
    [InlineData(PhaseIds.Workers, "staged config", "someone is testing or has staged a config on w1")]
    public void The_state_of_the_cluster_can_block_a_repair(string phase, string change, string reason)
    {
        Assert.Null(FindReason(Live(phase)));

        Apply(change);

        Assert.Equal(reason, FindReason(Live(phase)));
    }

    [Fact]
    public void The_daemon_admits_no_machine_that_has_not_joined() =>
        Assert.Equal("it admits a machine that has not joined", FindReason(Live(PhaseIds.Firewalls)));

    [Theory]
    [InlineData("deployed validator")]
    [InlineData("validator label in the live config")]
    [InlineData("validator label in the spec")]
    public void Any_sign_of_a_validator_protects_its_node_from_a_new_spec(string change)
    {
        _record = new DaemonRecord();
        var action = WithRisk(Live(PhaseIds.Workers), Risks.Validator);
        Assert.Null(FindReason(action));

        Apply(change);

        Assert.Equal("it takes from a validator's node: setting", FindReason(action));
    }

    [Theory]
    [InlineData(ActionKind.Create, null, true, true)]
    [InlineData(ActionKind.Update, null, true, false)]
    [InlineData(ActionKind.Create, "an older spec", true, false)]
    [InlineData(ActionKind.Create, null, false, false)]
    public void Under_enforcement_only_a_deleted_policy_is_restored(ActionKind kind, string? applied, bool hasOthers, bool isRestored)
    {
        _record = new DaemonRecord { Policies = applied };
        Cluster = Cluster with { OwnedPolicies = hasOthers ? Cluster.Objects : Cluster.OwnedPolicies };

        Assert.Equal(isRestored, FindReason(Live(PhaseIds.Policies) with { Kind = kind, Risks = Risks.Network }) is null);
    }

    [Theory]
    [InlineData("no secrets", "the secrets file does not exist")]
    [InlineData("no API", "there is no Kubernetes yet")]
    public void A_missing_prerequisite_blocks_all_repairs(string change, string reason)
    {
        Apply(change);

        Assert.StartsWith(reason, RepairBlocks.FindGap(_desired, new Plan([], []), _observed), StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_part_blocks_all_repairs()
    {
        var plan = new Plan([], []) { Unknown = [UnknownPart.OfCluster("etcd", "no answer")] };

        Assert.StartsWith("part of the cluster is unknown", RepairBlocks.FindGap(_desired, plan, _observed), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("not ready in Talos")]
    [InlineData("not ready in Kubernetes")]
    public void No_node_reboots_while_another_is_not_ready(string change)
    {
        Apply(change);

        Assert.Equal("w1 is not ready", FindHoldOfLast(Reboot(PhaseIds.Workers, "w2")));
    }

    [Fact]
    public void Reboots_and_the_config_of_the_same_node_wait_behind_a_held_action()
    {
        var held = Reboot(PhaseIds.Upgrade, "w1") with { LosesWayBack = true };

        Assert.Equal("follows w1: reboot", FindHoldOfLast(held, Reboot(PhaseIds.Upgrade, "w2")));
        Assert.Equal("follows: reboot", FindHoldOfLast(held, Live(PhaseIds.Workers)));
        Assert.Null(FindHoldOfLast(held, Live(PhaseIds.Workers, "w2")));
    }

    [Fact]
    public void A_new_spec_waits_when_one_of_its_configs_waits_behind_another_action()
    {
        _record = new DaemonRecord();
        var held = Live(PhaseIds.Registration) with { Kind = ActionKind.Delete };

        var reason = FindHoldOfLast(held, Live(PhaseIds.Workers), Live(PhaseIds.Workers, "w2"));

        Assert.Equal("a new spec is applied whole, so it waits with w1: change", reason);
    }

    [Fact]
    public void Later_phases_wait_for_the_node_that_the_daemon_runs_on()
    {
        var own = Reboot(PhaseIds.Upgrade, "cp3");

        Assert.Null(FindHoldOfLast(own, Reboot(PhaseIds.Upgrade, "w1")));
        Assert.Equal("follows: reboot", FindHoldOfLast(own, Live(PhaseIds.ControlPlanes, "cp3")));
        Assert.Equal("follows cp3: reboot", FindHoldOfLast(own, Reboot(PhaseIds.Workers, "w1")));
        Assert.Equal("follows cp3: reboot", FindHoldOfLast(Reboot(PhaseIds.Kubernetes, "cp3"), Live(PhaseIds.Kubernetes)));
    }

    [Theory]
    [InlineData(PhaseIds.ControlPlanes, "cp2", ActionCost.Live, true)]
    [InlineData(PhaseIds.Uncordon, "cp1", ActionCost.Live, true)]
    [InlineData(PhaseIds.Workers, "w1", ActionCost.Reboot, true)]
    [InlineData(PhaseIds.Workers, "w1", ActionCost.Live, false)]
    public void A_failure_on_a_control_plane_holds_related_actions_also_under_a_new_spec(
        string phase,
        string node,
        ActionCost cost,
        bool isHeld
    )
    {
        _record = RepairHistory.Fail(_record, Live(PhaseIds.ControlPlanes, "cp1"), hasBegun: true, "refused", s_now);
        _record = RepairHistory.Adopt(_record, "a new spec", "folder");

        Assert.Equal(isHeld, FindHoldOfLast(Live(phase, node) with { Cost = cost }) is not null);
    }

    [Fact]
    public void A_failure_is_remembered_while_its_node_is_unreachable_or_blank()
    {
        var failed = RepairHistory.Fail(_record, Live(PhaseIds.Uncordon), hasBegun: true, "refused", s_now);
        var install = Live(PhaseIds.Workers) with { Cost = ActionCost.Install };

        Assert.Empty(RepairHistory.Review(failed, new Plan([], []), s_now).Failures);
        Assert.Single(RepairHistory.Review(failed, new Plan([], []) { Unknown = [new("w1", "no answer")] }, s_now).Failures);
        Assert.Single(RepairHistory.Review(failed, new Plan([install], []), s_now).Failures);
    }

    [Theory]
    [InlineData("deployed validator", "its validator would start again")]
    [InlineData("no etcd", "Kubernetes or etcd does not respond")]
    [InlineData("no Nodes", "Kubernetes or etcd does not respond")]
    [InlineData("registered as a control plane", "it was a control plane")]
    public void A_wiped_worker_is_not_reinstalled_automatically(string change, string reason)
    {
        Apply(change);

        var nodes = new ReinstallScheduler([PlanReinstall()], new DaemonRecord(), _desired.Spec, s_now);

        Assert.Null(nodes.Due);
        Assert.Contains(reason, Assert.Single(nodes.Into(new RepairState()).Held).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_reinstall_with_a_reboot_waits_for_a_maintenance_window()
    {
        var reinstall = (Reinstall.Prepared)PlanReinstall() with { Plan = new Plan([Reboot(PhaseIds.Upgrade, "w1")], []) };
        var spec = _desired.Spec with { MaintenanceWindows = [MaintenanceWindow.Read("Sun 02:00-03:00 UTC")!] };

        var nodes = new ReinstallScheduler([reinstall], _record, spec, s_now);

        Assert.Null(nodes.Due);
        Assert.Equal(HeldKind.Window, Assert.Single(nodes.Into(new RepairState()).Held).Kind);
    }

    [Theory]
    [InlineData("rack: one", "rack: two", true)]
    [InlineData("SETTING: one", "SETTING: two", false)]
    [InlineData("kubelet:v1.34.1", "kubelet:v1.34.0", false)]
    [InlineData("token: secret", "token: other", false)]
    [InlineData("rack: one", "rack: two", false, true)]
    public void While_a_new_spec_waits_only_harmless_edits_are_undone(string before, string after, bool isUndone, bool isOnTrial = false)
    {
        const string Applied = """
            version: v1alpha1
            machine:
              type: worker
              token: secret
              env: {SETTING: one}
              nodeLabels: {rack: one}
              kubelet: {image: "ghcr.io/siderolabs/kubelet:v1.34.1"}
            """;
        var inForce = new AppliedPartsTracker();
        var previous = _desired with { Configs = new Dictionary<string, Sensitive>(_desired.Configs) { ["w1"] = new(Applied) } };
        _record = inForce.Learn(_record, previous, new Plan([], []));
        var edited = Applied.Replace(before, after, StringComparison.Ordinal) + "\n  sysctls: {vm.swappiness: '1'}\n";
        EditMachine(seen => seen with { Config = new(edited), ActiveConfig = isOnTrial ? new(edited) : null });
        var waiting = new Plan([WithRisk(Live(PhaseIds.Workers), Risks.Unknown)], []);

        var choice = new RepairChoice(_desired, _observed, waiting, _record, s_now, new(inForce, _ => null, CanHandOver: true));

        Assert.Equal(isUndone, choice.IsDue);
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    public void A_node_whose_reboot_waits_is_uncordoned_only_if_it_is_healthy(bool isReady, bool hasFailed, bool isUncordoned)
    {
        var reboot = Reboot(PhaseIds.Upgrade, "w1") with { LosesWayBack = true };
        EditNode(node => node with { IsCordoned = true, IsCordonedByUs = true, Ready = isReady });
        var record = hasFailed ? RepairHistory.Fail(_record, reboot, hasBegun: true, "refused", s_now) : _record;

        var choice = new RepairChoice(_desired, _observed, new Plan([reboot], []), record, s_now, new(new(), _ => null, CanHandOver: true));

        Assert.Equal(isUncordoned, choice.IsDue);
    }

    [Theory]
    [InlineData(false, false, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public void While_a_new_spec_waits_a_repair_still_respects_etcd_and_its_backoff(bool isMemberDown, bool hasFailed, bool isDue)
    {
        var applied = new Sensitive(_desired.Configs["cp1"].Reveal() + "---\napiVersion: v1alpha1\nkind: TimeSyncConfig\nenabled: true\n");
        var previous = _desired with { Configs = new Dictionary<string, Sensitive>(_desired.Configs) { ["cp1"] = applied } };
        var process = new DaemonProcess(new AppliedPartsTracker(), _ => null, CanHandOver: true);
        var waiting = WithRisk(Live(PhaseIds.ControlPlanes, "cp1"), Risks.Unknown);
        var learned = process.InForce.Learn(_record, previous, new Plan([], []));
        var record = hasFailed ? RepairHistory.Fail(learned, waiting, hasBegun: false, "refused", s_now) : learned;
        var nodes = _observed.Nodes.ToDictionary();
        if (isMemberDown)
        {
            nodes["cp3"] = new NodeObservation { Name = "cp3", Mode = NodeMode.Unreachable };
        }

        var choice = new RepairChoice(_desired, _observed with { Nodes = nodes }, new Plan([waiting], []), record, s_now, process);

        Assert.Equal(isDue, choice.IsDue);
    }

    [Fact]
    public void Nothing_is_done_for_an_unreachable_node()
    {
        EditMachine(_ => new NodeObservation { Name = "w1", Mode = NodeMode.Unreachable });

        Assert.Equal("w1 does not respond", FindHoldOfLast(Live(PhaseIds.Uncordon)));
    }

    [Fact]
    public void A_reinstall_that_does_more_than_restore_its_node_needs_an_approval()
    {
        var node = _desired.Spec.Nodes.Single(node => node.Name == "w1");
        var downgrade = Live(PhaseIds.Upgrade).As(new Downgrade("Talos", "talos.version", new(1, 14, 0), new(1, 13, 9)));

        Assert.Contains("downgrades Talos", ReinstallPlanner.FindPlanRisk(node, new Plan([downgrade], [])), StringComparison.Ordinal);
        Assert.Equal("the plan also changes w2", ReinstallPlanner.FindPlanRisk(node, new Plan([Live(PhaseIds.Firewalls, "w2")], [])));
    }

    private static PlannedAction Live(string phase, string node = "w1") => PlannedAction.Update(node, "change") with { Phase = phase };

    private static PlannedAction Reboot(string phase, string node) =>
        Live(phase, node) with
        {
            Summary = "reboot",
            Cost = ActionCost.Reboot,
        };

    private static PlannedAction WithRisk(PlannedAction action, Risks risk) =>
        action.With([new("setting", null, null, s_edit) { Risks = risk }]);

    private string? FindReason(PlannedAction action) => new RepairRules(_desired, _observed, _record).FindOperatorReason(action);

    /// <summary>Returns why a daemon that runs on cp3 holds the last of these actions; null if it does not.</summary>
    private string? FindHoldOfLast(params PlannedAction[] actions)
    {
        var own = new DaemonHostNode(_desired.Spec, ["cp3"]);
        var process = new DaemonProcess(new AppliedPartsTracker(), action => own.FindHold(action, "standby"), CanHandOver: true);
        var choice = new RepairChoice(_desired, _observed, new Plan(actions, []), _record, s_now, process);
        return choice.Held.SingleOrDefault(held => held.Target == actions[^1].Target && held.Summary == actions[^1].Summary)?.Reason;
    }

    private Reinstall PlanReinstall()
    {
        var node = _desired.Spec.Nodes.Single(node => node.Name == "w1");
        EditMachine(_ => Sample.Maintenance(node));
        Apply("not ready in Kubernetes");
        return ReinstallPlanner.Plan(_desired, node, _observed, _record, s_now);
    }

    private void Apply(string change)
    {
        var labels = new Dictionary<string, string> { ["node-role.kubernetes.io/control-plane"] = "" };
        var labeled = new Sensitive("version: v1alpha1\nmachine:\n  nodeLabels: {slipway/role: validator}\n");
        Action apply = change switch
        {
            "deployed validator" => () => Cluster = Cluster with { StatefulSets = [CreateValidator()] },
            "switched to audit" => () => Cluster = Cluster with { SwitchedToAudit = ["w1"] },
            "no release" => () => Cluster = Cluster with { Release = null },
            "owned by Flux" => () => Cluster = Cluster with { Release = Cluster.Release! with { Owner = new(CiliumOwner.Flux) } },
            "failed release" => () => Cluster = Cluster with { Release = Cluster.Release! with { Status = "failed" } },
            "edited enforcement" => () => Cluster = Cluster with { ReleaseDrift = new([s_edit], [], null) },
            "unreadable objects" => () => Cluster = Cluster with { ReleaseDrift = new([], [], "forbidden") },
            "release audits" => () => Cluster.Release!.Values["policyAuditMode"] = true,
            "spec audits" => () => _desired.CiliumValues["policyAuditMode"] = true,
            "other routing" => () => _desired.CiliumValues["routingMode"] = "native",
            "no secrets" => () => _observed = _observed with { Local = _observed.Local with { HasSecrets = false } },
            "no API" => () => Cluster = Cluster with { ApiReady = false },
            "no etcd" => () => Cluster = Cluster with { Etcd = [] },
            "no Nodes" => () => Cluster = Cluster with { Nodes = null },
            "staged config" => () => EditMachine(seen => seen with { ActiveConfig = seen.Config, Config = labeled }),
            "validator label in the live config" => () => EditMachine(seen => seen with { Config = labeled }),
            "validator label in the spec" => MarkAsValidator,
            "not ready in Talos" => () => EditMachine(seen => seen with { Ready = false }),
            "not ready in Kubernetes" => () => EditNode(node => node with { Ready = false }),
            "registered as a control plane" => () => EditNode(node => node with { Labels = labels }),
            _ => throw new ArgumentException(change, nameof(change)),
        };
        apply();
    }

    private void MarkAsValidator()
    {
        var labels = new Dictionary<string, string> { ["slipway/role"] = "validator" };
        _desired = _desired.WithNode(_desired.Spec.Nodes.Single(node => node.Name == "w1") with { Labels = labels });
    }

    private void EditMachine(Func<NodeObservation, NodeObservation> edit) =>
        _observed = _observed with
        {
            Nodes = new Dictionary<string, NodeObservation>(_observed.Nodes) { ["w1"] = edit(_observed.Nodes["w1"]) },
        };

    private void EditNode(Func<KubernetesNode, KubernetesNode> edit) =>
        Cluster = Cluster with { Nodes = Cluster.Nodes?.Select(node => node.Name == "w1" ? edit(node) : node).ToList() };

    private static Manifest CreateValidator()
    {
        const string Json = """
            {
              "metadata": {"labels": {"app.kubernetes.io/managed-by": "slipway"}},
              "spec": {"template": {"spec": {"nodeSelector": {"kubernetes.io/hostname": "w1"}}}}
            }
            """;
        return new(new("apps/v1", "StatefulSet", "validators", "w1"), JsonNode.Parse(Json)!.AsObject());
    }
}
