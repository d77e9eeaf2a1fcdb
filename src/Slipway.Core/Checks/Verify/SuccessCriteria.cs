using Slipway.Core.Evidence.Criteria;

namespace Slipway.Core.Evidence;

/// <summary>The eight success criteria that summarize a <c>verify</c> report. Each is derived from the report's lines.</summary>
internal static class SuccessCriteria
{
    public static IReadOnlyList<SuccessCriterion> All { get; } =
    [
        new(
            "cilium",
            "All of Cilium's pods are healthy",
            ["cilium.installed", "cilium.healthy"],
            [
                "cilium.connected",
                "cilium.settings",
                "cilium.programs",
                "cilium.routing",
                "connectivity.pods",
                "connectivity.dns",
                "connectivity.outside",
                "connectivity.suite",
                "metrics.cilium",
                "node.kernel",
            ]
        ),
        new("kube-proxy", "eBPF has replaced kube-proxy", ["cilium.kube-proxy", "connectivity.services"], ["performance.socket-lb"]),
        new(
            "xdp",
            "The XDP program handles packets",
            ["xdp.attached", "xdp.counters", FilterCriteria.Protection],
            ["xdp.priorities", "xdp.limits"]
        ),
        new(
            "policies",
            "Network policies are enforced",
            ["policies.in-force", "policies.blocking", "policies.rpc"],
            ["policies.internal-ports", "policies.boot", "policies.dns"]
        ),
        new("hubble", "Hubble shows flows", ["hubble.flows"], ["policies.violations", "hubble.export", "hubble.ui", "metrics.hubble"]),
        new(
            "performance",
            "The performance targets are met",
            ["performance.measured"],
            [
                "performance.dsr",
                "performance.bandwidth-manager",
                "performance.mtu",
                "performance.queues",
                "performance.cpu-affinity",
                "connectivity.mtu",
            ]
        ),
        new("iptables", "No iptables rules for Services or NAT", ["cilium.iptables"], ["cilium.masquerading"]),
        new("sriov", "The nodes are ready for SR-IOV", ["node.sriov"], []),
    ];
}

/// <param name="ProvenBy">The IDs of the detailed criteria that must all be proven.</param>
/// <param name="RefutedBy">The IDs of other detailed criteria, which need not be proven but must not have failed.</param>
internal sealed record SuccessCriterion(string Id, string Asked, IReadOnlyList<string> ProvenBy, IReadOnlyList<string> RefutedBy)
{
    public SuccessLine Evaluate(IReadOnlyList<EvidenceLine> lines)
    {
        var refuted = RefutedBy.Where(id => Judge(id) == SuccessOutcome.Failed);
        var worst = ProvenBy.Concat(refuted).GroupBy(Judge).MaxBy(same => same.Key)!;
        return new(Id, Asked, worst.Key, [.. worst]);

        SuccessOutcome Judge(string id) =>
            lines.FirstOrDefault(line => line.Id == id) switch
            {
                { Outcome: EvidenceOutcome.Failed } => SuccessOutcome.Failed,
                null or { Outcome: EvidenceOutcome.Unknown } => SuccessOutcome.NotMeasured,
                var line when line.Proofs.Any(proof => proof.IsSkipped) => SuccessOutcome.NotMeasured,
                // The filter must protect every node. Check each node's result, because the combined outcome is "proven" even if only one
                // node is protected.
                { Id: FilterCriteria.Protection, Proofs: var proofs }
                    when proofs.Any(proof => proof.Outcome == EvidenceOutcome.NotApplicable) => SuccessOutcome.NotSetUp,
                { Outcome: EvidenceOutcome.Proven } => SuccessOutcome.Proven,
                _ => SuccessOutcome.NotSetUp,
            };
    }
}

/// <summary>A success criterion with its result, as <c>verify -o json</c> prints it.</summary>
/// <param name="DecidedBy">The IDs of the detailed criteria that determined the outcome.</param>
internal sealed record SuccessLine(string Id, string Asked, SuccessOutcome Outcome, IReadOnlyList<string> DecidedBy);

/// <summary>
/// The outcome of a success criterion, in rising order of precedence. It is the highest outcome among the detailed criteria that it
/// summarizes.
/// </summary>
internal enum SuccessOutcome
{
    Proven,

    NotMeasured,

    /// <summary>The spec does not enable the feature, as with policies in audit mode.</summary>
    NotSetUp,

    Failed,
}
