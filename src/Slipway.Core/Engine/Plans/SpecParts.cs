namespace Slipway.Core.Daemon;

/// <summary>
/// A spec reaches a cluster in parts: one for each node, under its name, and one each for Cilium, policies and validators.
/// </summary>
internal static class SpecParts
{
    // With a slash, which no node's name has.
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

    /// <returns>The part that the action applies; null when it brings nothing from the spec, as with an uncordon.</returns>
    public static string? Find(PlannedAction action) =>
        action.Phase switch
        {
            PhaseIds.Upgrade or PhaseIds.UpgradeInstalled or PhaseIds.UpgradeWorkers => action.Node,
            PhaseIds.ApiServers or PhaseIds.Kubernetes or PhaseIds.ControlPlanes or PhaseIds.Workers => action.Node,
            PhaseIds.Cilium when action.Risks.HasFlag(Risks.Restart) => Cilium,
            PhaseIds.Policies => Policies,
            PhaseIds.ValidatorSettings or PhaseIds.Validators or PhaseIds.ValidatorRestart => Validators,
            _ => null,
        };
}
