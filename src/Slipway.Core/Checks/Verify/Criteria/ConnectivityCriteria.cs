using System.Globalization;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Probes.Reports;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Criteria for connectivity, tested from short-lived pods.</summary>
internal static class ConnectivityCriteria
{
    private const string Routes =
        "check the routes between the nodes: 'slipway flows' shows drops, and 'cilium-health status' shows unreachable nodes. Nodes "
        + "behind routers need network.tunnel, with its UDP port open between them";

    public static IReadOnlyList<Criterion> All { get; } =
    [
        new("connectivity.pods", "Pods reach pods on other nodes", answers =>
            WithoutOthers(answers) ?? Judge(answers, probes => probes.Pod, Routes)
        ),
        new("connectivity.services", "Services lead to their pods", answers => Judge(answers, probes => probes.Service, Routes)),
        new("connectivity.mtu", "Packets of the full MTU pass between nodes", answers =>
            WithoutOthers(answers)
            ?? Judge(answers, probes => probes.LargePacket, "set the same MTU on all switch ports, or lower network.mtu")
        ),
        new("connectivity.dns", "Pods resolve names of the cluster", answers =>
            WithoutProbes(answers) ?? [Proof.From(answers.Probes!.ClusterName, JudgeLookup)]
        ),
        new("connectivity.outside", $"Pods reach {ProbeAnswers.OutsideName}", answers =>
            Judge(answers, probes => probes.Outside, "your router must do NAT for pods, or set cilium.masquerade: ebpf")
        ),
        new("connectivity.suite", "Cilium's own connectivity tests pass", answers =>
            [
                answers.Suite is { } suite
                    ? Proof.From(suite, result => JudgeSuite(result, answers))
                    : Proof.From(null, Verdict.Skipped("they take minutes: --connectivity-test runs them")),
            ]
        ),
    ];

    /// <summary>Returns a "skipped" result if probe pods were not requested; otherwise null.</summary>
    public static IEnumerable<Proof>? WithoutProbes(ClusterAnswers answers) => answers.Probes is null ? [SkipWithoutProbes()] : null;

    public static Proof SkipWithoutProbes() => Proof.From(null, Verdict.Skipped("this needs probe pods, which --passive leaves out"));

    private static IEnumerable<Proof>? WithoutOthers(ClusterAnswers answers) =>
        answers.Desired.Spec.Nodes.Count == 1 ? [Proof.From(null, Verdict.NotApplicable("the cluster has one node"))] : null;

    /// <summary>Describes a probe's outcome, with the response time.</summary>
    public static string Describe(AnswerReport answer) =>
        answer.Outcome switch
        {
            ProbeOutcome.Answered => string.Create(CultureInfo.InvariantCulture, $"responded after {answer.Milliseconds:0.0} ms"),
            ProbeOutcome.Refused => "refused: nothing listens there",
            ProbeOutcome.TimedOut => "no response",
            ProbeOutcome.TooBig => $"too large for the path{(answer.PathMtu is { } mtu ? $", whose MTU is {mtu} bytes" : "")}",
            ProbeOutcome.NoSuchName => "no such name",
            _ => answer.Detail ?? "unreachable",
        };

    private static Verdict JudgeSuite(SuiteResult result, ClusterAnswers answers) =>
        Verdict.PassIf(
            result.HasPassed,
            result.Summary + (CiliumPlanner.IsAudit(answers.Desired.CiliumValues) ? "; in audit mode only tests without policies run" : ""),
            "its output names the failed tests; 'cilium connectivity test --test NAME' repeats one"
        );

    private static Verdict JudgeLookup(AnswerReport answer)
    {
        const string Fix = "'kubectl -n kube-system get pods -l k8s-app=kube-dns' shows whether DNS runs";
        return answer is { Outcome: ProbeOutcome.Answered, Addresses.Count: 0 }
            ? Verdict.Fail("the response contains no address", Fix)
            : Verdict.PassIf(answer.Outcome == ProbeOutcome.Answered, Describe(answer), Fix);
    }

    private static IEnumerable<Proof> Judge(ClusterAnswers answers, Func<ProbeAnswers, Answer<AnswerReport>> probe, string fix) =>
        WithoutProbes(answers)
        ?? [Proof.From(probe(answers.Probes!), answer => Verdict.PassIf(answer.Outcome == ProbeOutcome.Answered, Describe(answer), fix))];
}
