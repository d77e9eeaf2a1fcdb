using System.Text.Json.Nodes;
using Slipway.Core.Cilium;

namespace Slipway.Core.Policies;

/// <summary>
/// Adapts network policies to audit mode. Audit mode covers only packets: Cilium's DNS proxy still refuses names that no rule allows. All
/// names must therefore be allowed until the policies are enforced.
/// </summary>
internal static class AuditedPolicies
{
    /// <summary>Returns the desired state adapted to the cluster's current mode, which may differ from the mode in the spec.</summary>
    public static DesiredState For(DesiredState desired, ClusterObservation seen) =>
        seen.Release is { } live && CiliumPlanner.IsAudit(live.Values)
            ? desired with
            {
                Policies = [.. desired.Policies.Select(AllowAllNames)],
            }
            : desired;

    /// <summary>
    /// Returns the policies to restore in a rollback. All DNS names stay allowed if 'slipway policy audit' is in effect, because a rollback
    /// does not undo that command.
    /// </summary>
    public static IReadOnlyList<Manifest> KeepSwitch(IReadOnlyList<Manifest> policies, ClusterObservation seen) =>
        seen.SwitchedToAudit.Count > 0 ? [.. policies.Select(AllowAllNames)] : policies;

    /// <summary>Returns the policy with all DNS names allowed. A policy that restricts no names is returned unchanged.</summary>
    public static Manifest AllowAllNames(Manifest policy)
    {
        if (FindNames(policy.Content).All(AllowsAll))
        {
            return policy;
        }

        var content = policy.Content.DeepClone().AsObject();
        foreach (var names in FindNames(content).Where(names => !AllowsAll(names)))
        {
            names.Add((JsonNode)new JsonObject { ["matchPattern"] = "*" });
        }

        return policy with
        {
            Content = content,
        };
    }

    private static bool AllowsAll(JsonArray names) => names.Any(name => $"{name?["matchPattern"]}" == "*");

    private static IEnumerable<JsonArray> FindNames(JsonObject policy) =>
        PolicyRules.Specs(policy).SelectMany(entry => PolicyRules.Names(entry.Spec));
}
