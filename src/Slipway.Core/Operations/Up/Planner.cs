using System.ComponentModel;
using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Filter;
using Slipway.Core.Fit;
using Slipway.Core.Guard;
using Slipway.Core.Identity;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Refusals;
using Slipway.Core.Registration;
using Slipway.Core.Upgrades;
using Slipway.Core.Validators;

namespace Slipway.Core.Planning;

/// <summary>
/// Computes the plan of 'slipway up' as a pure function of the desired and the observed state. A converged cluster has an empty plan. A run
/// calls the same planners again, phase by phase.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Planner
{
    /// <summary>Sources of the warnings shown before a run, one for each part of a cluster.</summary>
    private static readonly Func<DesiredState, ObservedState, IEnumerable<string>>[] s_warnings =
    [
        MemoryBootRefusals.Warnings,
        EndpointRefusals.Warnings,
        PolicyRefusals.Warnings,
        ValidatorPortRefusals.Warnings,
        MtuRefusals.Warnings,
        LostServerWarnings.Find,
        ConfigWarnings.Find,
        TaintPlanner.Warnings,
        TaintPlanner.WarnWithoutWorkers,
        FirewallWarnings.Find,
        FirewallPlanner.Warnings,
        CiliumPlanner.Warnings,
        HostFamilyFit.WarnAboutLeases,
        OwnerRules.Warnings,
        HubbleCertificates.Warnings,
        FilterWarnings.Find,
        BootstrapPlanner.Warnings,
        ArrayRules.Warnings,
        ImageRefusals.Warnings,
        UpgradeWarnings.Find,
        BootEntryPlanner.Warnings,
        EtcdVersions.Warnings,
        KubernetesFlags.Warnings,
        DeployedValidator.Warnings,
        EmptyDisks.Warnings,
        LedgerWarnings.Find,
    ];

    public static Plan Plan(DesiredState desired, ObservedState observed)
    {
        var trusted = WrongMachines.Exclude(desired, observed);
        var leftovers = desired.Scope is null ? Leftovers.Describe(desired.Spec, trusted.Cluster).Distinct().ToList() : [];
        List<PlannedAction> actions = PlanPhases(desired, desired, trusted);
        List<PlanWarning> conditionWarnings =
        [
            .. SkippedNodes.Warnings(desired, trusted),
            .. ValidatorRefusals.Warnings(desired, trusted),
            .. EtcdProblems.Warnings(desired, trusted).Select(text => new PlanWarning(text)),
        ];
        var refusals = ChangeRefusals.Find(desired, trusted);
        List<string> warnings =
        [
            .. conditionWarnings.Select(warning => warning.Text),
            .. refusals.Select(ChangeRefusals.ToWarning),
            .. s_warnings.SelectMany(find => find(desired, trusted)),
        ];
        if (DeferralRule.Find(desired, trusted, actions) is { } deferral)
        {
            // Deferred changes are still pending, so they stay in the plan. Plan again with the deferral, because deferred nodes must still
            // open their firewalls to the other nodes.
            var narrowed = desired with { Deferral = deferral };
            actions = PlanPhases(desired, narrowed, trusted);
            warnings.Add(DeferralRule.Warning(deferral, actions));
        }

        return new Plan(RemoveDuplicates(actions), warnings)
        {
            ConditionWarnings = conditionWarnings,
            Refusals = refusals,
            SawNoNode = trusted.Nodes.Values.All(node => node.Mode == NodeMode.Unreachable),
            Unknown = [.. UnknownParts.Find(desired, trusted, KubernetesCas.ExplainSilentApi(desired, trusted))],
            LeftoverAdvice = leftovers,
            Edits = trusted.Cluster.ReleaseDrift.Edits,
        };
    }

    /// <summary>
    /// Plans each phase for the firewalls that the earlier phases leave, so that no change of a firewall is planned twice.
    /// </summary>
    /// <param name="narrowed">The desired state for the phases that reach nodes outside the run's scope.</param>
    private static List<PlannedAction> PlanPhases(DesiredState desired, DesiredState narrowed, ObservedState observed)
    {
        List<PlannedAction> actions = [];
        foreach (var phase in UpPhases.Phases)
        {
            var state = phase.ReachesOthers ? narrowed : desired;
            var planned = phase.Plan(state, observed);
            actions.AddRange(planned);
            if (planned.Count > 0 && phase.Id is PhaseIds.Firewalls or PhaseIds.FirewallRules)
            {
                var changes =
                    phase.Id == PhaseIds.Firewalls ? FirewallPlanner.Admit(state, observed) : FirewallPlanner.ReplaceRules(state, observed);
                observed = FirewallPlanner.Predict(
                    observed,
                    changes.IntersectBy(planned.Select(action => action.Target), change => change.Node.Name)
                );
            }
        }

        return actions;
    }

    /// <summary>Drops changes that an earlier phase already makes.</summary>
    private static List<PlannedAction> RemoveDuplicates(List<PlannedAction> actions)
    {
        var earlyUpgrades = actions.Where(action => action.Phase == PhaseIds.Upgrade).ToLookup(action => action.Target);
        var result = new List<PlannedAction>();
        foreach (var action in actions)
        {
            if (action.Phase is PhaseIds.UpgradeInstalled or PhaseIds.UpgradeWorkers)
            {
                var remaining = action.Changes.Except(earlyUpgrades[action.Target].SelectMany(early => early.Changes)).ToList();
                if (remaining.Count > 0)
                {
                    result.Add(action with { Changes = remaining });
                }
            }
            else if (!IsValidatorUpdate(action) && !IsRepairedApiServer(action, actions) && !IsDoneEarlier(action, result))
            {
                result.Add(action);
            }
        }

        return result;
    }

    /// <summary>
    /// True if an earlier action makes this one unnecessary: Cilium is installed only once, and any reboot removes the rules of the
    /// previous CNI.
    /// </summary>
    private static bool IsDoneEarlier(PlannedAction action, List<PlannedAction> earlier) =>
        action.Phase switch
        {
            PhaseIds.Cilium => earlier.Exists(other => other.Phase == PhaseIds.Cni),
            PhaseIds.OldRules => earlier.Exists(other => other.Target == action.Target && CniReplacement.GoesDown(other)),
            _ => false,
        };

    private static bool IsRepairedApiServer(PlannedAction action, List<PlannedAction> actions) =>
        action.Phase == PhaseIds.Kubernetes
        && KubernetesStep.ApiServers.Contains(action)
        && actions.Exists(repair => repair.Phase == PhaseIds.ApiServers && repair.Target == action.Target);

    /// <summary>
    /// True for an update of an existing validator, which the phase <see cref="PhaseIds.ValidatorSettings"/> has already planned.
    /// </summary>
    private static bool IsValidatorUpdate(PlannedAction action) =>
        action is { Phase: PhaseIds.Validators, Kind: not (ActionKind.Create or ActionKind.Delete) };
}
