using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.MachineConfig;

namespace Slipway.Testing.Clusters;

/// <summary>Builds observations of a running cluster with hand-written firewall documents.</summary>
internal static class RunningClusters
{
    public const string Block = "---\napiVersion: v1alpha1\nkind: NetworkDefaultActionConfig\ningress: block\n";

    public static string Rule(string name, string ports, string protocol, params string[] subnets) =>
        $"---\napiVersion: v1alpha1\nkind: NetworkRuleConfig\nname: {name}\nportSelector: {{ports: [{ports}], protocol: {protocol}}}\n"
        + $"ingress: [{string.Join(", ", subnets.Select(subnet => $"{{subnet: '{subnet}'}}"))}]\n";

    /// <summary>Returns the desired state with these firewall documents in each node's config.</summary>
    public static DesiredState WithFirewall(this DesiredState desired, string documents) =>
        desired with
        {
            Configs = desired.Spec.Nodes.ToDictionary(node => node.Name, node => new Sensitive(Sample.Config(node) + documents)),
        };

    /// <summary>Returns a cluster that runs the desired configs and policies, with Cilium's host firewall on.</summary>
    public static ObservedState Observe(DesiredState desired, bool audit = false, params Manifest[] otherPolicies)
    {
        var live = Sample.Converged(desired);
        var values = new JsonObject
        {
            ["policyAuditMode"] = audit,
            ["hostFirewall"] = new JsonObject { ["enabled"] = true },
            ["ipv6"] = new JsonObject { ["enabled"] = true },
        };
        return live with
        {
            Cluster = live.Cluster with
            {
                Release = live.Cluster.Release! with { Values = values },
                Nodes =
                [
                    .. live.Cluster.Nodes!.Zip(desired.Spec.Nodes, (seen, node) => seen with { Labels = ClusterEnds.Node(node).Labels }),
                ],
                OtherPolicies = otherPolicies,
            },
        };
    }

    public static Manifest Policy(string name, string spec) => PolicyJson.ClusterPolicy(name, JsonNode.Parse(spec)!.AsObject());
}
