using System.Text.Json.Nodes;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Evidence;

/// <summary>Finds the nodes that a host policy of the spec selects.</summary>
internal static class HostPolicyNodes
{
    public static IReadOnlyList<NodeSpec> Find(DesiredState desired)
    {
        var selectors = desired
            .Policies.Select(policy => policy.Content["spec"]?["nodeSelector"])
            .Where(selector => selector is not null)
            .ToList();
        return
        [
            .. desired.ActiveNodes.Where(node =>
                selectors.Exists(selector => LabelMatch.SelectsSubject(selector, "", ClusterEnds.Node(node)))
            ),
        ];
    }

    /// <summary>
    /// Returns the names of the policies that select the node and have ingress port rules. These are the policies that an agent reports as
    /// the origin of its rules.
    /// </summary>
    public static IReadOnlyList<string> PoliciesOf(DesiredState desired, string node)
    {
        var end = desired.ActiveNodes.Where(candidate => candidate.Name == node).Select(ClusterEnds.Node).ToList();
        return
        [
            .. desired
                .Policies.Where(policy =>
                    policy.Content["spec"] is { } spec
                    && spec["nodeSelector"] is { } selector
                    && (spec["ingress"] as JsonArray ?? []).Any(rule => rule?["toPorts"] is not null)
                    && end.Exists(node => LabelMatch.SelectsSubject(selector, "", node))
                )
                .Select(policy => policy.Id.Name),
        ];
    }
}
