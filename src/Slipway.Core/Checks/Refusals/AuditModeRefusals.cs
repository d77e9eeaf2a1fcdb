using Slipway.Core.Cilium;

namespace Slipway.Core.Refusals;

/// <summary>Refuses to suspend enforced network policies, unless the operator asked for audit mode.</summary>
internal static class AuditModeRefusals
{
    private const int MaxNamed = 3;

    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed)
    {
        var cluster = observed.Cluster;
        var isAudit = SuspendedPolicies.IsAudit(cluster) || CiliumPlanner.IsAudit(cluster.Release?.Values ?? []);
        var begins = CiliumPlanner.IsAudit(desired.CiliumValues) && !isAudit && cluster.Gaps.Release is null;
        var own = cluster.Objects.Keys.Where(PolicySet.IsPolicy).Select(id => $"{id}").Order(StringComparer.Ordinal);
        List<string> policies = [.. SuspendedPolicies.ListAffected(cluster), .. own];
        if (begins && policies.Count > 0 && !AsksForAudit(desired.Spec))
        {
            yield return new ChangeRefusal(
                [],
                $"audit mode would suspend enforced network policies: {ShortList.Names(policies, MaxNamed)}",
                "policies.audit in the spec",
                "no policies.audit, which means audit mode",
                "set policies.audit: false to enforce all network policies, or policies.audit: true to suspend them"
            )
            {
                AllowsRollback = true,
            };
        }
    }

    /// <summary>A spec that a program has built has no places, and no keys that it could omit.</summary>
    private static bool AsksForAudit(ClusterSpec spec) =>
        spec.Places.Count == 0
        || spec.Places.ContainsKey("policies.audit")
        || CiliumPlanner.IsAudit(UserValues.Read(spec.Cilium, "cilium.values", []).Values);
}
