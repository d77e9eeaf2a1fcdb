using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Policies;

/// <summary>The network policies of a cluster, in the order in which they are applied.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PolicySet
{
    /// <summary>
    /// The kinds of the generated policies. Namespace is not listed: it holds other workloads, so Slipway never deletes it.
    /// </summary>
    public static IReadOnlyList<(string ApiVersion, string Kind)> Kinds { get; } =
    [(PolicyJson.CiliumApi, "CiliumClusterwideNetworkPolicy"), (PolicyJson.CiliumApi, "CiliumNetworkPolicy")];

    public static bool IsPolicy(ManifestId id) => id.IsPolicy;

    /// <summary>
    /// Returns the namespace, then the allow policies, then the deny policies; empty if policies are disabled. The result is deterministic.
    /// </summary>
    public static IReadOnlyList<Manifest> For(ClusterSpec spec)
    {
        if (!spec.Policies.Enabled)
        {
            return [];
        }

        List<Manifest> manifests = [PolicyJson.Object("v1", "Namespace", "", spec.Policies.JupiterNamespace, null, null)];
        if (ValidatorNodes.Find(spec).Count > 0)
        {
            manifests.Add(HostPolicy.For(spec));
            manifests.AddRange(OpeningPolicies.For(spec));
        }

        // Without labels, the policy would select every pod in the cluster.
        if (spec.Policies.ValidatorPods.Count > 0)
        {
            manifests.Add(ValidatorPodsPolicy.For(spec));
        }

        manifests.Add(JupiterPolicy.For(spec));
        manifests.Add(HubblePolicy.For(spec));
        manifests.AddRange(DenyPolicies.For(spec));
        return manifests;
    }

    /// <summary>
    /// Checks the policies before they are applied. Reports an error where they would not do what the spec says, and warnings for other
    /// problems.
    /// </summary>
    /// <param name="file">The name of cluster.yaml, for the findings.</param>
    public static IReadOnlyList<Diagnostic> Check(ClusterSpec spec, string file)
    {
        // Checked even if policies are disabled, because Talos' firewall also opens these ports.
        var findings = OpeningPolicies.Check(spec, file).Distinct().ToList();
        if (!spec.Policies.Enabled)
        {
            return findings;
        }

        findings.AddRange(VlanBypass.Check(spec, file));

        for (var i = 0; i < spec.Policies.DenyCidrs.Count; i++)
        {
            if (
                Cidrs.TryParse(spec.Policies.DenyCidrs[i], out var range)
                && DenyPolicies.Protected(spec).FirstOrDefault(keep => Cidrs.Contains(keep, range)) is { PrefixLength: > 0 } kept
            )
            {
                findings.Add(
                    Finding(
                        Severity.Error,
                        file,
                        $"policies.denyCidrs[{i}]",
                        $"{range} is inside {kept}, which operators, nodes or pods use",
                        "a range outside it"
                    )
                );
            }
        }

        if (spec.Policies.RpcClients.Contains(RpcClient.Operators) && spec.Network.OperatorCidrs.Count == 0)
        {
            findings.Add(
                Finding(
                    Severity.Warning,
                    file,
                    "policies.rpcClients",
                    "operators cannot reach RPC: their networks are not known",
                    "network.operatorCIDRs with the networks that you administer from"
                )
            );
        }

        if (
            spec.Policies.HostFirewall == true
            && spec.Nodes.Select(TalosFirewall.Ipv6Risk).FirstOrDefault(risk => risk is not null) is { } risk
        )
        {
            findings.Add(
                Finding(Severity.Warning, file, "policies.hostFirewall", risk, "IPv4 addresses alone, or no policies.hostFirewall")
            );
        }

        // Do not warn about the default gossip port range in audit mode: no packets are dropped, and the user did not choose the range.
        var rules = !spec.Policies.Audit || spec.Policies.Gossip != new PolicySpec().Gossip;
        if (rules && spec.Policies.Gossip.Count < PolicySpec.MinGossipPorts)
        {
            findings.Add(
                Finding(
                    Severity.Warning,
                    file,
                    "policies.gossip",
                    $"{spec.Policies.Gossip.First}-{spec.Policies.Gossip.Last} is narrower than any validator's dynamic port range, "
                        + "so 'slipway up' refuses to begin enforcing policies",
                    $"at least {PolicySpec.MinGossipPorts} ports, such as 8000-8030"
                )
            );
        }

        findings.AddRange(
            ControlTraffic
                .FindCut(spec, new PolicySimulation(For(spec)))
                .Select(cut => Finding(Severity.Error, file, "policies", $"they would cut off {cut}", "policies that leave it open"))
        );
        findings.AddRange(
            For(spec)
                // The policies of policies.open were checked above, with findings that name the spec's keys.
                .Where(manifest => !manifest.Id.Name.StartsWith(OpeningPolicies.Prefix, StringComparison.Ordinal))
                .SelectMany(manifest => PolicyRules.Check(manifest, spec.Cilium.Version))
                .Select(finding => finding with { File = file })
        );
        return findings;
    }

    private static Diagnostic Finding(Severity severity, string file, string path, string message, string expected) =>
        Diagnostic.ForFile(file, message, expected) with
        {
            Severity = severity,
            Path = path,
        };
}

/// <summary>
/// Protects validators that run as ordinary pods. The host policy does not apply to them, because they have their own addresses outside the
/// host network.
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
                ["ingress"] = PolicyJson.List(ValidatorTraffic.Rules(spec, [spec.Policies.Gossip])),
            }
        );
}
