using Slipway.Core.Cilium;

namespace Slipway.Core.Refusals;

/// <summary>Refuses to suspend the network policies of other owners, unless the operator asked for audit mode.</summary>
internal static class AuditModeRefusals
{
    private const int MaxNamed = 3;

    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed)
    {
        var cluster = observed.Cluster;
        var isAudit = SuspendedPolicies.IsAudit(cluster) || CiliumPlanner.IsAudit(cluster.Release?.Values ?? []);
        var begins = CiliumPlanner.IsAudit(desired.CiliumValues) && !isAudit && cluster.Gaps.Release is null;
        if (begins && SuspendedPolicies.ListAffected(cluster) is { Count: > 0 } policies && !AsksForAudit(desired.Spec))
        {
            yield return new ChangeRefusal(
                [],
                $"audit mode would suspend network policies that Slipway does not own: {ShortList.Names(policies, MaxNamed)}",
                "policies.audit in the spec",
                "no policies.audit, which means audit mode",
                "set policies.audit: false to enforce these policies and Slipway's own, or policies.audit: true to suspend them"
            )
            {
                AllowsRollback = true,
            };
        }
    }

    private static bool AsksForAudit(ClusterSpec spec) =>
        spec.Places.ContainsKey("policies.audit") || CiliumPlanner.IsAudit(UserValues.Read(spec.Cilium, "cilium.values", []).Values);
}
