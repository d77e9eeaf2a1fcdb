using System.Text.Json.Nodes;
using Slipway.Core.Cilium;

namespace Slipway.Core.Policies;

/// <summary>
/// Builds the ingress policy for Hubble's relay and UI. They show the flows of the whole cluster without a login, and Talos' firewall does
/// not filter pod traffic.
/// </summary>
internal static class HubblePolicy
{
    public const int RelayMetricsPort = 9966;

    private const string AppLabel = "k8s-app";
    private const string Ui = "hubble-ui";

    public static Manifest For(ClusterSpec spec)
    {
        var pods = PolicyJson.Pods(CiliumPlanner.ReleaseNamespace);
        pods["matchExpressions"] = PolicyJson.List(
            new JsonObject
            {
                ["key"] = $"k8s:{AppLabel}",
                ["operator"] = "In",
                ["values"] = PolicyJson.Texts("hubble-relay", Ui),
            }
        );
        return PolicyJson.ClusterPolicy(
            "slipway-hubble",
            new JsonObject
            {
                ["description"] = "Allowed ingress to Hubble's relay and UI. Egress is open.",
                ["endpointSelector"] = pods,
                ["ingress"] = PolicyJson.List(Rules(spec)),
            }
        );
    }

    private static IEnumerable<JsonNode> Rules(ClusterSpec spec)
    {
        // Probes, port forwarding, the API server's proxy and the hubble command in a Cilium agent all connect from a node.
        yield return new JsonObject { ["fromEntities"] = PolicyJson.Texts("host", "remote-node", "kube-apiserver") };
        yield return new JsonObject
        {
            ["fromEndpoints"] = PolicyJson.List(PolicyJson.Pods(CiliumPlanner.ReleaseNamespace, KeyValuePair.Create(AppLabel, Ui))),
        };
        var user = new ValueReader(UserValues.Read(spec.Cilium, "cilium.values", []).Values);
        var metrics = (int?)user.Integer("hubble/relay/prometheus/port") ?? RelayMetricsPort;
        yield return PolicyJson.From("fromEntities", PolicyJson.Texts("cluster"), PolicyJson.Port(metrics, "TCP"));
        if (spec.Network.OperatorCidrs.Count > 0)
        {
            yield return new JsonObject { ["fromCIDR"] = PolicyJson.Texts(spec.Network.OperatorCidrs) };
        }
    }
}
