using Slipway.Core.Cilium;
using Slipway.Core.Filter;

namespace Slipway.Core.Evidence;

/// <summary>Suggests the next command for success criteria that are not set up or not measured. A failure carries its own fix.</summary>
internal static class SuccessHints
{
    private const string ShowDetails = "run 'slipway verify -v' for the reason";

    /// <summary>The next steps, by the id of their success criterion.</summary>
    public static Dictionary<string, string> Create(ClusterAnswers answers, EvidenceReport report) =>
        report
            .Success.Where(line => report.Obstacle is null && line.Outcome is SuccessOutcome.NotSetUp or SuccessOutcome.NotMeasured)
            .ToDictionary(line => line.Id, line => Suggest(line, answers, report));

    private static string Suggest(SuccessLine line, ClusterAnswers answers, EvidenceReport report)
    {
        var spec = answers.Desired.Spec;
        if (line.Id is "xdp" or "policies" or "performance" && ValidatorNodes.Find(spec).Count == 0)
        {
            return $"give a worker 'profile: {ValidatorNodes.SuggestProfile(spec)}', then run 'slipway up'";
        }

        if (line.Outcome == SuccessOutcome.NotSetUp)
        {
            var filterStep = line.Id == "xdp" ? report.FilterProofs.Select(proof => proof.Fix).OfType<string>().FirstOrDefault() : null;
            return filterStep ?? SuggestSetup(line.Id, answers);
        }

        return line.Id switch
        {
            "performance" when report.Simulated => "on real machines, run 'slipway bench network'",
            "performance" when spec.Nodes.Count == 1 => "add a second node, then run 'slipway bench network'",
            "performance" => "run 'slipway bench network'",
            "kube-proxy" or "policies" when answers.Probes is null => "run 'slipway verify --brief' without --passive",
            "xdp" => "run 'slipway xdp status'",
            _ => ShowDetails,
        };
    }

    private static string SuggestSetup(string id, ClusterAnswers answers)
    {
        var spec = answers.Desired.Spec;
        var policies = spec.Policies;
        return id switch
        {
            "xdp" => FilterProtection.Missing.WithStep(spec, ValidatorNodes.Find(spec)[0]).Fix!,
            "policies" when policies.Gossip.Count < PolicySpec.MinGossipPorts =>
                "set policies.gossip: 8000-8030, then run 'slipway up' and 'slipway policy enforce'",
            "policies" => "run 'slipway policy enforce'",
            "hubble" => "enable Hubble and its relay in cilium.values, then run 'slipway up'",
            "kube-proxy" or "iptables" when OtherNetworking.KeepsKubeProxy(answers.Desired) =>
                "set kubeProxyReplacement: true in cilium.values, then run 'slipway plan'; the change interrupts Services",
            "iptables" => "set cilium.masquerade to ebpf or none, then run 'slipway plan'; the change interrupts pod traffic",
            "sriov" => "use NICs that support SR-IOV, and check them with 'slipway doctor'",
            _ => ShowDetails,
        };
    }
}
