using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Etcd;
using Slipway.Core.Validators;

namespace Slipway.Core.Refusals;

/// <summary>
/// Finds the spec errors that affect this run's changes, so that an error blocks only those changes. A part of the cluster that could not
/// be observed is assumed to change.
/// </summary>
internal static class SpecErrorRefusals
{
    public static IEnumerable<ChangeRefusal> FindRefusals(DesiredState desired, ObservedState observed) =>
        from fault in FindConcerned(desired, observed)
        select new ChangeRefusal(
            // List the nodes, because a run for selected nodes ignores a refusal without node names.
            fault.Stops
                is FaultScope.Network
                    or FaultScope.Manifests
                    or FaultScope.Configs
                ? desired.SelectedNodes
                : [],
            $"{(fault.Path.Length > 0 ? fault.Path : $"{fault.File}:{fault.Line}")}: {fault.Message}",
            fault.Expected ?? "a spec without this error",
            fault.Path,
            fault.Hint ?? "correct it in the spec"
        );

    /// <summary>
    /// Throws if a spec error affects the plan, so that 'up' and 'plan' fail as for any invalid spec. An error in Cilium's values causes a
    /// refusal instead.
    /// </summary>
    /// <exception cref="BadInputException">The plan has a change that a spec error affects.</exception>
    public static void ThrowIfConcerned(DesiredState desired, ObservedState observed) =>
        ThrowIfAny(FindConcerned(desired, observed).Where(fault => fault.Stops != FaultScope.CiliumValues));

    /// <exception cref="BadInputException">A spec error affects the config of one of the nodes.</exception>
    public static void ThrowIfInConfigs(DesiredState desired, IReadOnlyList<NodeSpec> nodes) =>
        ThrowIfAny(desired.Faults.Where(fault => fault.Stops == FaultScope.Configs && nodes.Any(node => IsIn(fault, desired, node.Name))));

    private static void ThrowIfAny(IEnumerable<Diagnostic> errors)
    {
        if (errors.ToList() is [_, ..] found)
        {
            throw new BadInputException(found);
        }
    }

    private static IEnumerable<Diagnostic> FindConcerned(DesiredState desired, ObservedState observed)
    {
        if (desired.Faults.Count == 0)
        {
            return [];
        }

        // Ignore config changes in a run that is limited to selected steps. Such a run is a repair, or a reinstall whose changes were
        // already checked while the node was running.
        List<PlannedAction> configs = desired.Steps is null
            ? [.. ConfigPlanner.ControlPlanes(desired, observed), .. ConfigPlanner.Workers(desired, observed)]
            : [];
        var isNew = desired.Scope is null && EtcdBootstrap.HasHappened(desired.Spec, observed) != true;
        var changesCilium = desired.Concerns(CiliumPlanner.Target) && CiliumPlanner.NeedsHelm(desired, observed.Cluster);
        return desired.Faults.Where(fault =>
            fault.Stops switch
            {
                FaultScope.CiliumValues => changesCilium,
                FaultScope.Network => changesCilium
                    || configs.Exists(action => action.Trial is not null || action.Cost == ActionCost.Install),
                FaultScope.Configs => configs.Exists(action => IsIn(fault, desired, action.Target)),
                FaultScope.Manifests => isNew || configs.SelectMany(action => action.Settings).Any(IsManifest),
                _ => desired.Spec.Validators.Any(one => fault.Stops == FaultScope.Validator(one.Name) && Changes(one, desired, observed)),
            }
        );
    }

    private static bool IsIn(Diagnostic fault, DesiredState desired, string node) =>
        fault.SentText is not { } text
        || desired.Configs.GetValueOrDefault(node)?.Reveal().Contains(text.Reveal(), StringComparison.Ordinal) != false;

    private static bool IsManifest(PlannedChange setting) =>
        setting.Path.Split('.', '[', '/') is ["cluster", "inlineManifests", ..] or ["KubeInlineManifestConfig", ..];

    private static bool Changes(ValidatorSpec validator, DesiredState desired, ObservedState observed)
    {
        if (desired is not { Scope: null, FormerValidators: null })
        {
            return false;
        }

        var sets = ValidatorPlanner.Sets(desired, observed).Where(set => set.Validator == validator).ToList();
        return sets.Count == 0 || sets.Exists(set => set.Live?.Set.Template.Checksum != set.Wanted.Template.Checksum);
    }
}
