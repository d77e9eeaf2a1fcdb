using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Doctor;
using Slipway.Core.Filter;
using Slipway.Core.Maintenance;
using Slipway.Core.Registration;
using Slipway.Core.Validators;

namespace Slipway.Core.Daemon;

/// <summary>
/// Finds the actions that only an operator may perform. A repair restores the last applied spec; a change comes from a new spec and has
/// stricter rules.
/// </summary>
internal sealed class RepairRules(DesiredState desired, ObservedState observed, DaemonRecord record)
{
    private readonly IReadOnlyDictionary<string, string> _parts = SpecParts.Hash(desired);

    private bool IsEnforced => observed.Cluster.Release is { } live && !CiliumPlanner.IsAudit(live.Values);

    private bool ChangesMode => observed.Cluster.Release is not null && IsEnforced == CiliumPlanner.IsAudit(desired.CiliumValues);

    /// <summary>True for an action that needs the policy <c>manage</c> and a maintenance window.</summary>
    public static bool Disturbs(PlannedAction action) => Disruptions.IsDisruptive(action) || action.Risks.HasFlag(Risks.Restart);

    public static bool IsConfig(PlannedAction action) => action.Phase is PhaseIds.ControlPlanes or PhaseIds.Workers;

    /// <summary>
    /// True if the action comes from a new spec; false if it is a repair. If the last applied spec is unknown, the action counts as a
    /// change.
    /// </summary>
    public bool IsChange(PlannedAction action) => SpecParts.Find(action) is { } part && IsNew(part);

    /// <returns>Why the action is not allowed under any repair policy; null if some policy allows it.</returns>
    public string? FindOperatorReason(PlannedAction action)
    {
        if (FindObstacle(action) is { } obstacle)
        {
            return obstacle;
        }

        return IsChange(action) ? FindRisk(action) : null;
    }

    /// <summary>Finds a reason that blocks even a repair: the action is irreversible, or would undo an operator's work.</summary>
    public string? FindObstacle(PlannedAction action) =>
        action switch
        {
            { Cost: ActionCost.Install } => "it installs a machine",
            { Phase: PhaseIds.Cni or PhaseIds.OldRules } => "it replaces the pod network",
            { Phase: PhaseIds.Installers } => "the daemon builds no installer",
            { Downgrade: { } ahead } => $"it would downgrade {ahead.Product} from {ahead.Runs} to {ahead.Wanted}",
            { IsIrreversible: true } or { Phase: PhaseIds.Secrets } => "no rollback could undo it",
            { Phase: PhaseIds.ValidatorSettings or PhaseIds.Validators or PhaseIds.ValidatorRestart or PhaseIds.Identities } =>
                "it starts or changes a validator",
            { Phase: PhaseIds.Registration, Node: { } name } when observed.Cluster.Validators.WantedOn(FindNode(name)).Any() =>
                "the node's validator would start again",
            { Trial.Refusal: not null } => "its network change cannot be tested first",
            _ when FindSetting(action, Risks.Data) is { } path => $"{path} can lose data or the node",
            { Phase: PhaseIds.Firewalls } => FirewallPlanner.LacksRunningMember(desired, observed, action.Target)
                ? null
                : "it admits a machine that has not joined",
            { Phase: PhaseIds.FirewallCleanup } => null,
            { Phase: PhaseIds.FirewallRules } when ChangesMode => "it belongs to the change of the policy mode",
            { Phase: PhaseIds.Cilium or PhaseIds.Policies or PhaseIds.FirewallRules or PhaseIds.Agents }
                when observed.Cluster.SwitchedToAudit.Count > 0 => "policies were switched off with 'slipway policy audit'",
            { Phase: PhaseIds.Cilium } => FindCiliumObstacle(),
            { Phase: PhaseIds.Policies } => FindPolicyObstacle(),
            { Phase: PhaseIds.Taints } => FindTaintObstacle(FindNode(action.Target)),
            { Node: { } name } => FindNodeObstacle(action, FindNode(name)),
            _ => null,
        };

    /// <summary>
    /// Returns a risk for which a change from a new spec needs an operator, or null. Changes without a reboot are checked too: they can be
    /// harmful, and do not wait for the validator's restart window.
    /// </summary>
    private string? FindRisk(PlannedAction action) =>
        action switch
        {
            { Node: { } name } when FindSetting(action, Risks.Validator) is { } path && HasValidator(FindNode(name)) =>
                $"it takes from a validator's node: {path}",
            _ when FindSetting(action, Risks.Network) is { } path => $"{path} can cut off network traffic",
            _ when FindSetting(action, Risks.Unknown) is { } path => $"{path} is not known to be harmless",
            _ when action.Risks.HasFlag(Risks.Network) && IsEnforced && !IsDeletedPolicy(action) =>
                "the spec changes which traffic is dropped",
            _ => null,
        };

    private static string? FindSetting(PlannedAction action, Risks risk) =>
        action.Settings.FirstOrDefault(setting => setting.Risks.HasFlag(risk))?.Path;

    /// <summary>True when this part of the spec is not known to have been applied.</summary>
    public bool IsNew(string part) => record.FindApplied(part) != _parts[part];

    /// <summary>
    /// True if the action probably recreates a deleted network policy: it creates a policy while other policies of Slipway exist. This
    /// guess applies only until a daemon has recorded the applied policies.
    /// </summary>
    private bool IsDeletedPolicy(PlannedAction action) =>
        action.Kind == ActionKind.Create && record.Policies is null && observed.Cluster.OwnedPolicies.Count > 0;

    /// <summary>
    /// True if the node may run a validator. Also checks the cluster and the node's live config, because an outdated spec may not list the
    /// validator.
    /// </summary>
    private bool HasValidator(NodeSpec node) =>
        ValidatorNodes.Contains(node)
        || DeployedValidator.MayRunOn(node, observed.Cluster, observed.Cluster.Validators)
        || (
            observed.Nodes[node.Name].Config is { } live
            && NodeIntentReader.Read(live.Reveal()).Labels.GetValueOrDefault(ValidatorNodes.LabelKey) == ValidatorNodes.LabelValue
        );

    private NodeSpec FindNode(string name) => desired.Spec.Nodes.First(node => node.Name == name);

    private string? FindCiliumObstacle() =>
        observed.Cluster switch
        {
            { Release: null } => "Cilium has no release",
            { Release.Owner: { } owner } => $"{owner.Name} manages Cilium",
            { Release.Status: not "deployed" } => "a run of helm failed or is still at work",
            { ReleaseDrift: { Edits.Count: > 0 } or { Gap: not null } } => "helm could overwrite manual edits of Cilium's objects",
            _ when ChangesMode && !IsEnforced => "policies would begin to drop packets",
            _ when ChangesMode => "all that policies close would open",
            _ when PodNetworkChange.Find(observed.Cluster, desired.CiliumValues).Count > 0 => "pods would lose their network",
            _ => null,
        };

    private string? FindPolicyObstacle() =>
        observed.Cluster.Release is null || ChangesMode ? "it belongs to the change of Cilium's release"
        : observed.Cluster.ReleaseDrift.TouchesEnforcement ? "someone edited how Cilium enforces policies"
        : null;

    /// <summary>
    /// Returns why the daemon must not set the node's taints, or null. Restoring the taints that are already in the node's config is
    /// allowed, because a newly registered Node gets no labels until it has those taints.
    /// </summary>
    private string? FindTaintObstacle(NodeSpec node)
    {
        if (IsNew(node.Name))
        {
            var configured = TaintPlanner.Read(observed.Nodes[node.Name].Config).ToHashSet();
            if (!configured.SetEquals(TaintPlanner.FindWanted(desired, node)))
            {
                return "it changes which pods may run on the node";
            }
        }

        if (observed.Cluster.NodeFor(node) is not null)
        {
            return null;
        }

        var willRegister = RegistrationPlanner.Plan(desired, observed).Any(action => action.Node == node.Name);
        return willRegister ? null : "Kubernetes has no such Node";
    }

    private string? FindNodeObstacle(PlannedAction action, NodeSpec node)
    {
        var seen = observed.Nodes[node.Name];
        var wanted = ConfigPlanner.Wanted(desired, node, observed);
        if (Disturbs(action) && observed.Cluster.NodeFor(node) is { IsCordoned: true, IsCordonedByUs: false })
        {
            return $"someone cordoned {node.Name}";
        }

        // A staged config that matches the spec is no obstacle, because an interrupted run left it.
        if (seen is { ActiveConfig: not null, Config: { } saved } && ConfigDiff.Between(saved.Reveal(), wanted.Reveal()).Count > 0)
        {
            return $"someone is testing or has staged a config on {node.Name}";
        }

        // Never make the XDP filter drop more packets. An operator may have run 'slipway xdp mode observe' while the Kubernetes API was
        // down, and the daemon would have no record of that.
        var live = seen.RunningConfig;
        if (IsConfig(action) && live is not null && FilterSettings.DropsMore(wanted, live))
        {
            return "the filter would begin to drop packets";
        }

        return null;
    }
}
