using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Policies;

[EditorBrowsable(EditorBrowsableState.Never)]
public static class PolicyPlanner
{
    private const int MaxPaths = 3;

    /// <summary>Applies desired policies first, then deletes those that Slipway applied earlier and the spec no longer has.</summary>
    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        UnknownParts.Gaps(desired, observed).Policies is not null && !UnknownParts.IsApiToCome(desired, observed)
            ? []
            :
            [
                .. WithConsequences(
                    desired,
                    observed,
                    [
                        .. desired
                            .Policies.Zip(AuditedPolicies.For(desired, observed.Cluster).Policies)
                            .Select(manifest =>
                                Policy(manifest.First, observed.Cluster.Objects.GetValueOrDefault(manifest.First.Id))
                                // Also compare with the policy's audit-mode variant, which is needed until enforcement starts.
                                ?? Policy(manifest.Second, observed.Cluster.Objects.GetValueOrDefault(manifest.First.Id))
                            )
                            .OfType<PlannedAction>(),
                        .. observed
                            .Cluster.OwnedPolicies.Where(owned => desired.Policies.All(manifest => manifest.Id != owned.Key))
                            // Delete deny policies before allow policies, so that no traffic is blocked in between.
                            .OrderByDescending(owned => Denies(owned.Value))
                            .ThenBy(owned => owned.Key.ToString(), StringComparer.Ordinal)
                            .Select(owned => Delete(owned.Key)),
                    ]
                ),
            ];

    /// <summary>
    /// Adds the affected traffic to each action, because changes to enforced policies take effect immediately. In audit mode, only changes
    /// to DNS rules have an effect.
    /// </summary>
    private static IEnumerable<PlannedAction> WithConsequences(
        DesiredState desired,
        ObservedState observed,
        IReadOnlyList<PlannedAction> actions
    )
    {
        if (observed.Cluster.DeployedRelease is not { } release)
        {
            return actions;
        }

        var audit =
            CiliumPlanner.IsAudit(release.Values)
            || CiliumPlanner.IsAudit(desired.CiliumValues)
            || observed.Cluster.SwitchedToAudit.Count > 0;
        var live = observed
            .Cluster.Objects.Concat(observed.Cluster.OwnedPolicies)
            .Select(policy => new Manifest(policy.Key, policy.Value))
            .Concat(observed.Cluster.OtherPolicies)
            .DistinctBy(policy => policy.Id)
            .ToList();
        return actions.Select(action =>
        {
            var before = live;
            live =
            [
                .. before.Where(policy => policy.Id.ToString() != action.Target),
                .. action.Kind == ActionKind.Delete ? [] : desired.Policies.Where(policy => policy.Id.ToString() == action.Target),
            ];
            string[] felt = [.. action.Consequences, .. TrafficChanges.Find(desired.Spec, before, live, audit)];
            return action with { Consequences = felt, Risks = felt.Length > 0 ? Risks.Network : Risks.None };
        });
    }

    private static bool Denies(JsonObject policy) =>
        policy["spec"] is JsonObject spec && (spec.ContainsKey("ingressDeny") || spec.ContainsKey("egressDeny"));

    private static PlannedAction Delete(ManifestId id) =>
        PlannedAction
            .For(
                ActionKind.Delete,
                $"{id}",
                id.Kind == "Namespace"
                    ? "delete: left by a 'verify' or 'bench network' that was killed"
                    : "delete: created by Slipway, no longer in the spec"
            )
            .On(TargetKind.KubernetesObject);

    private static PlannedAction? Policy(Manifest manifest, JsonObject? live)
    {
        if (live is null)
        {
            return PlannedAction.Create(manifest.Id.ToString(), "create").On(TargetKind.KubernetesObject);
        }

        var paths = ManifestComparison.FindDifferences(manifest.Content, live).ToList();
        // Ignore paths inside lists, where items that only moved would also look added.
        var added = ManifestComparison.FindAddedRules(manifest.Content, live).Where(path => !path.Contains('[')).ToList();
        if (paths.Count == 0)
        {
            return null;
        }

        return PlannedAction.Update($"{manifest.Id}", $"update: {ShortList.Names(paths, MaxPaths)}") with
        {
            TargetKind = TargetKind.KubernetesObject,
            Intent = new(ActionVerb.SetFields, paths),
            Consequences = added.Count == 0 ? [] : [$"removes {ShortList.Names(added, MaxPaths)}; manual rules need their own policy"],
        };
    }
}
