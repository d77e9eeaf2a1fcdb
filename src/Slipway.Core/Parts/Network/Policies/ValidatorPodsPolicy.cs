using System.Text.Json.Nodes;
using Slipway.Core.Spec;

namespace Slipway.Core.Policies;

/// <summary>
/// Guards validators that run as ordinary pods. The policy for nodes does not see them: their traffic has its own address, and never enters
/// the node's network.
/// </summary>
internal static class ValidatorPodsPolicy
{
    public static Manifest For(ClusterSpec spec) =>
        PolicyJson.ClusterPolicy(
            "slipway-validator-pods",
            new JsonObject
            {
                ["description"] = "Allowed ingress to validators that run as ordinary pods. Egress is open.",
                ["endpointSelector"] = PolicyJson.PodLabels(spec.Policies.ValidatorPods),
                // The kubelet's probes need no rule: a node always reaches its own pods.
                ["ingress"] = PolicyJson.List(ValidatorTraffic.Rules(spec)),
            }
        );
}
