using System.Text.Json.Nodes;
using Slipway.Core.Cilium;

namespace Slipway.Core.Policies;

/// <summary>
/// Policies in the form that audit mode needs. It judges packets, not the answers of Cilium's DNS proxy, which refuses names at once: until
/// policies are enforced, every name has to be allowed.
/// </summary>
internal static class AuditedPolicies
{
    /// <summary>The state that can be applied now: the spec's mode may differ from the cluster's.</summary>
    public static DesiredState For(DesiredState desired, ClusterObservation seen) =>
        seen.Release is { } live && CiliumPlanner.IsAudit(live.Values)
            ? desired with
            {
                Policies = [.. desired.Policies.Select(AllowAllNames)],
            }
            : desired;

    /// <summary>For a rollback, which leaves 'slipway policy audit' in place: it does not close the names that this has opened.</summary>
    public static IReadOnlyList<Manifest> KeepSwitch(IReadOnlyList<Manifest> policies, ClusterObservation seen) =>
        seen.SwitchedToAudit.Count > 0 ? [.. policies.Select(AllowAllNames)] : policies;

    /// <summary>The same policy when it has no rule on names, or allows all of them already.</summary>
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
