using System.Net.Sockets;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Checks that no outsider can reach an internal port, unless the spec asks for that.</summary>
internal static class InternalPortsJudge
{
    private const string Command = "slipway policy simulate --live";

    public static IEnumerable<Proof> Judge(ClusterAnswers answers)
    {
        var desired = answers.Desired;
        if (desired.Spec.Policies.HostFirewall == false)
        {
            return [Proof.From(null, Verdict.NotApplicable("policies.hostFirewall is false in the spec"))];
        }

        var nodes = desired.Spec.Nodes.IntersectBy(answers.Nodes.Select(node => node.Node), node => node.Name);
        var proofs = Proof.Group(nodes.Select(node => (node.Name, (string?)Command, Judge(answers.Reach, node, FindWanted(node)))));
        return Proof.RequireAll([.. proofs], proof => proof.Outcome == EvidenceOutcome.NotApplicable);

        Sensitive FindWanted(NodeSpec node) => answers.Members?.CompleteWithoutVacant(node).Text ?? desired.Configs[node.Name];
    }

    private static Verdict Judge(LiveReach? reach, NodeSpec node, Sensitive wantedConfig)
    {
        if (reach?.FindExposures(node, wantedConfig) is not { } exposures)
        {
            return Verdict.Unknown("the node's machine config was not read", fix: "'slipway status' shows why");
        }

        if (exposures.Count > 0)
        {
            const string Fix = "run 'slipway up' to apply the spec's rules for Talos' firewall";
            var certain = exposures.Where(exposure => exposure.Verdict.GetsThrough).ToList();
            return certain.Count > 0
                ? Verdict.Fail(Describe(certain, "reaches"), Fix)
                : Verdict.Unknown(Describe(exposures, "may reach"), fix: Fix);
        }

        return reach.FindOpenPorts(node)!.Internal is { Count: > 0 } open
            ? Verdict.NotApplicable($"the spec opens {string.Join(", ", open)} to everybody")
            : Verdict.Pass("no outsider reaches an internal port");
    }

    private static string Describe(IEnumerable<Exposure> exposures, string verb) =>
        string.Join(
            "; ",
            from exposure in exposures
            group $"{exposure.Service.Service} ({exposure.Port}/{exposure.Service.Protocol})" by (
                Source: DescribeSource(exposure),
                Cause: DescribeCause(exposure)
            ) into ports
            select $"{ports.Key.Source} {verb} {string.Join(", ", ports)}: {ports.Key.Cause}"
        );

    private static string DescribeSource(Exposure exposure) =>
        exposure switch
        {
            { IsStranger: false } => $"{exposure.Source}",
            { Source.AddressFamily: AddressFamily.InterNetwork } => "an unknown IPv4 address",
            _ => "an unknown IPv6 address",
        };

    private static string DescribeCause(Exposure exposure)
    {
        var firewall = exposure.Rule is { } rule
            ? $"the rule {rule} of Talos' firewall admits it"
            : "no rule of Talos' firewall covers the port";
        var policies = exposure.Verdict switch
        {
            { Outcome: PolicyOutcome.Audited } => "Cilium is in audit mode",
            { Outcome: PolicyOutcome.Allowed, Policy: { } policy } => $"the network policy {policy} allows it",
            var other => other.Reason,
        };
        return $"{firewall}, and {policies}";
    }
}
