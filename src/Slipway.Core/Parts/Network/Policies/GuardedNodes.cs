using System.Text.Json.Nodes;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Evidence;

/// <summary>Nodes that a network policy of the spec is about.</summary>
internal static class GuardedNodes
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

    /// <summary>The policies with rules on ports that are about a node. An agent names those that its rules come from.</summary>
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
