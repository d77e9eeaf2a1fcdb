using System.ComponentModel;
using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Filter;
using Slipway.Core.Fit;
using Slipway.Core.Guard;
using Slipway.Core.Identity;
using Slipway.Core.Refusals;
using Slipway.Core.Registration;
using Slipway.Core.Upgrades;
using Slipway.Core.Validators;

namespace Slipway.Core.Planning;

/// <summary>
/// The whole plan, from what is desired and what is observed, and from nothing else: the same inputs give the same plan,
/// and a converged state gives an empty one. A run asks the same functions phase by phase.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Planner
{
    /// <summary>Sources of the warnings shown before a run, one for each part of a cluster.</summary>
    private static readonly Func<DesiredState, ObservedState, IEnumerable<string>>[] s_warnings =
    [
        ChangeRefusals.Warnings,
        MemoryBootRefusals.Warnings,
        EndpointRefusals.Warnings,
        PolicyRefusals.Warnings,
        ValidatorPortRefusals.Warnings,
        FirewallRefusals.Warnings,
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
        FilterSettings.Warnings,
        BootstrapPlanner.Warnings,
        EtcdProblems.Warnings,
        ArrayRules.Warnings,
        ImageRefusals.Warnings,
        UpgradeWarnings.Find,
        EtcdVersions.Warnings,
        DeployedValidator.Warnings,
        EmptyDisks.Warnings,
        LedgerWarnings.Find,
    ];

    public static Plan Plan(DesiredState desired, ObservedState observed)
    {
        var own = WrongMachines.Exclude(desired, observed);
        var leftovers = desired.Scope is null ? Leftovers.Describe(desired.Spec, own.Cluster).Distinct().ToList() : [];
        List<PlannedAction> actions = [.. DayZero.Phases.SelectMany(phase => phase.Plan(desired, own))];
        List<PlanWarning> ofConditions = [.. SkippedNodes.Warnings(desired, own), .. ValidatorRefusals.Warnings(desired, own)];
        List<string> warnings = [.. ofConditions.Select(warning => warning.Text), .. s_warnings.SelectMany(find => find(desired, own))];
        if (DeferralRule.Find(desired, own, actions) is { } deferral)
        {
            // Deferred changes are still pending, so they stay in the plan. The firewalls of their nodes are opened for the others.
            var narrowed = desired with { Deferral = deferral };
            actions = [.. DayZero.Phases.SelectMany(phase => phase.Plan(phase.ReachesOthers ? narrowed : desired, own))];
            warnings.Add(DeferralRule.Warning(deferral, actions));
        }

        return new Plan(WithoutRepetition(actions), warnings)
        {
            ConditionWarnings = ofConditions,
            SawNoNode = own.Nodes.Values.All(node => node.Mode == NodeMode.Unreachable),
            Unknown = [.. UnknownParts.Find(desired, own, KubernetesCas.ExplainSilentApi(desired, own))],
            LeftoverAdvice = leftovers,
            Edits = own.Cluster.ReleaseDrift.Edits,
        };
    }

    /// <summary>Drops later changes that an earlier phase already makes.</summary>
    private static IReadOnlyList<PlannedAction> WithoutRepetition(IReadOnlyList<PlannedAction> actions)
    {
        var first = actions.Where(action => action.Phase == PhaseIds.Upgrade).ToLookup(action => action.Target, action => action.Changes);
        return
        [
            .. actions
                .Select(action =>
                    action.Phase is PhaseIds.UpgradeInstalled or PhaseIds.UpgradeWorkers
                        ? action with
                        {
                            Changes = [.. action.Changes.Except(first[action.Target].SelectMany(changes => changes))],
                        }
                        : action
                )
                .Where(action => action.Phase is not (PhaseIds.UpgradeInstalled or PhaseIds.UpgradeWorkers) || action.Changes.Count > 0)
                .Where(action => action.Phase != PhaseIds.Validators || action.Kind is ActionKind.Create or ActionKind.Delete),
        ];
    }
}
