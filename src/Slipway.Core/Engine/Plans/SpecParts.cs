namespace Slipway.Core.Daemon;

/// <summary>
/// Splits a spec into the parts that are applied separately: one per node, keyed by its name, and one each for Cilium, policies and
/// validators.
/// </summary>
internal static class SpecParts
{
    // These keys contain a slash, so they cannot collide with a node's name.
    private const string Cilium = "release/cilium";
    private const string Policies = DaemonRecord.PoliciesPart;
    private const string Validators = "validators/all";

    /// <returns>The checksum of each part.</returns>
    public static IReadOnlyDictionary<string, string> Hash(DesiredState desired)
    {
        var parts = desired.Spec.Nodes.ToDictionary(node => node.Name, node => SpecChecksum.ForNode(desired, node));
        parts[Cilium] = SpecChecksum.ForCilium(desired);
        parts[Policies] = SpecChecksum.ForPolicies(desired);
        if (desired.Spec.Validators.Count > 0)
        {
            parts[Validators] = SpecChecksum.Hash(desired.Spec.Validators.SelectMany(validator => validator.Describe()));
        }

        return parts;
    }

    /// <returns>The part that the action applies; null if it applies nothing from the spec, such as an uncordon.</returns>
    public static string? Find(PlannedAction action) =>
        action.Phase switch
        {
            PhaseIds.Upgrade or PhaseIds.UpgradeInstalled or PhaseIds.UpgradeWorkers => action.Node,
            PhaseIds.FirewallRules => action.Node,
            PhaseIds.ApiServers or PhaseIds.Kubernetes or PhaseIds.ControlPlanes or PhaseIds.Workers => action.Node,
            PhaseIds.Cilium when action.Risks.HasFlag(Risks.Restart) => Cilium,
            PhaseIds.Policies => Policies,
            PhaseIds.ValidatorSettings or PhaseIds.Validators or PhaseIds.ValidatorRestart => Validators,
            _ => null,
        };
}
