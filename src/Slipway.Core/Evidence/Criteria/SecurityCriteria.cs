using Slipway.Core.Flows;
using Slipway.Core.Policies;
using Slipway.Core.Probes.Reports;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Policies hold on the nodes, and what they refuse is seen.</summary>
internal static class SecurityCriteria
{
    private const string StillAudit = "run 'slipway up': the agents still run in audit mode, which lets all packets in";

    private const string Audit =
        "the spec asks for audit mode: violations are counted and let through. When "
        + "hubble_policy_verdicts_total{action=\"audit\"} stops growing, set policies.audit: false and run 'slipway up'";

    public static IReadOnlyList<Criterion> All { get; } =
    [
        new("policies.in-force", "Network policies are applied to all nodes that they select", JudgeInForce),
        new("policies.blocking", "Validators' nodes drop traffic that no policy allows", JudgeBlocking),
        new("policies.boot", "Validators' nodes are guarded from boot until Cilium's agent has its rules", JudgeBoot),
        new("policies.rpc", "Only Jupiter's pods reach the validators' RPC", JudgeRpc),
        new("policies.dns", "Jupiter's pods resolve only names that policies allow", JudgeDns),
        new("policies.violations", "Refused traffic is in the flow log", JudgeViolations),
    ];

    private static IEnumerable<Proof> JudgeInForce(ClusterAnswers answers)
    {
        var guarded = GuardedNodes.Find(answers.Desired).Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var audit = answers.Desired.IsAudit;
        return guarded.Count == 0
            ? [NothingToGuard(answers)]
            : JudgeHosts(answers, answers.Nodes.Where(node => guarded.Contains(node.Node)), audit);
    }

    private static IEnumerable<Proof> JudgeHosts(ClusterAnswers answers, IEnumerable<NodeAnswers> nodes, bool audit) =>
        Proof.PerNode(
            nodes,
            node => node.Host,
            (node, endpoints) => HostPolicyJudge.Judge(endpoints, audit, GuardedNodes.PoliciesOf(answers.Desired, node.Node))
        );

    private static IEnumerable<Proof> JudgeBlocking(ClusterAnswers answers) =>
        WithoutValidators(answers)
        ?? (
            answers.Desired.IsAudit
                ? [Proof.From(null, Finding.NotApplicable(Audit))]
                : JudgeHosts(answers, Validators(answers), audit: false)
        );

    /// <summary>By Talos' own firewall.</summary>
    private static IEnumerable<Proof> JudgeBoot(ClusterAnswers answers) =>
        WithoutValidators(answers)
        ?? (
            answers.Desired.IsAudit
                ? [Proof.From(null, Finding.NotApplicable(Audit))]
                : DoctorProofs.Find(answers with { Nodes = [.. Validators(answers)] }, "network.firewall")
        );

    /// <summary>A closed port that answers has been reached: no validator needs to run for this.</summary>
    private static IEnumerable<Proof> JudgeRpc(ClusterAnswers answers)
    {
        if ((WithoutValidators(answers) ?? ConnectivityCriteria.WithoutProbes(answers)) is { } none)
        {
            return none;
        }

        var probes = answers.Probes!;
        if (answers.Desired.IsAudit)
        {
            const string all = "audit mode lets all pods in; 'slipway policy simulate' shows who would be stopped";
            return [Proof.From(null, Finding.NotApplicable(all))];
        }

        var isAudited = probes.StrangerFlow.Value?.Verdict == FlowVerdict.Audit;
        return
        [
            Proof.From(probes.JupiterRpc, answer =>
                Finding.From(
                    answer.Outcome is ProbeOutcome.Answered or ProbeOutcome.Refused,
                    $"a pod with Jupiter's labels: {ConnectivityCriteria.Describe(answer)}",
                    "'slipway flows' shows which rule is missing"
                )
            ),
            Proof.From(probes.StrangerRpc, answer =>
                Finding.From(
                    answer.Outcome == ProbeOutcome.TimedOut,
                    $"another pod: {ConnectivityCriteria.Describe(answer)}",
                    isAudited ? StillAudit : "find the policy that lets it in with 'slipway policy simulate'"
                )
            ),
            Proof.From(probes.StrangerFlow, flow =>
                Finding.From(
                    flow is { Verdict: FlowVerdict.Dropped, IsPolicy: true },
                    $"Hubble's verdict on the other pod: {Describe(flow)}",
                    isAudited ? StillAudit : "the packet was lost for another reason: check 'slipway flows'"
                )
            ),
        ];
    }

    /// <summary>A name that nobody can resolve proves nothing, so a pod without restrictions asks for it too.</summary>
    private static IEnumerable<Proof> JudgeDns(ClusterAnswers answers)
    {
        if ((WithoutValidators(answers) ?? ConnectivityCriteria.WithoutProbes(answers)) is { } none)
        {
            return none;
        }

        if (ForbiddenName.Find(answers.Desired) is not { } name)
        {
            return [Proof.From(null, Finding.NotApplicable("policies.allowedDomains allows every name, so there is nothing to refuse"))];
        }

        var (free, jupiter) = (answers.Probes!.FreeLookup, answers.Probes.JupiterLookup);
        if (answers.Desired.IsAudit)
        {
            // Cilium's DNS proxy knows no audit mode.
            var refused = free.Value?.Outcome == ProbeOutcome.Answered && jupiter.Value is { Outcome: not ProbeOutcome.Answered };
            return
            [
                refused
                    ? Proof.From(jupiter, _ =>
                        Finding.Failed(
                            $"{name} is refused to Jupiter's pods, although policies are in audit mode",
                            "run 'slipway up'; if it stays, another policy refuses the name"
                        )
                    )
                    : Proof.From(null, Finding.NotApplicable("in audit mode all names are resolved")),
            ];
        }

        return [Proof.From(jupiter, answer => answer.Outcome == ProbeOutcome.Answered
                    ? Finding.Failed($"Jupiter's pods resolve {name}", "run 'slipway up'; if it stays, another policy allows the name")
                : answer.Outcome is not (ProbeOutcome.NoSuchName or ProbeOutcome.Refused)
                    ? Finding.Unknown($"Jupiter's pods got no answer for {name}", "check the cluster's DNS")
                : free.Value?.Outcome == ProbeOutcome.Answered
                    ? Finding.Proven($"{name} is refused to Jupiter's pods, and resolved for others")
                : Finding.Unknown($"no pod can resolve {name}, so nothing shows who may", "check the cluster's DNS"))];
    }

    private static IEnumerable<Proof> JudgeViolations(ClusterAnswers answers)
    {
        var guarded = Validators(answers).ToList();
        if (guarded.Count == 0)
        {
            return [NothingToGuard(answers)];
        }

        var seen = guarded.Where(node => node.Refused.Value is { Flows.Count: > 0 }).ToList();
        return seen.Count > 0
            ? seen.Select(node =>
                Proof.From(node.Refused, log => Finding.Proven($"newest: {Describe(log.Flows[^1])}")) with
                {
                    Nodes = [node.Node],
                }
            )
            : Proof.PerNode(
                guarded,
                node => node.Refused,
                _ => Finding.Unknown("no connection has been refused yet", "connect to a validator's RPC port from outside, and repeat")
            );
    }

    private static string Describe(Flow flow)
    {
        var (source, destination) = (flow.Source.Pod ?? flow.Source.Address, flow.Destination.Pod ?? flow.Destination.Address);
        var verdict = flow.Verdict == FlowVerdict.Audit ? "would be dropped" : flow.Reason;
        return $"{source} to {destination} {flow.Protocol} {flow.DestinationPort}: {verdict}";
    }

    private static IEnumerable<NodeAnswers> Validators(ClusterAnswers answers)
    {
        var names = answers.Desired.Spec.Policies.Enabled
            ? ValidatorNodes.Find(answers.Desired.Spec).Select(node => node.Name).ToHashSet(StringComparer.Ordinal)
            : [];
        return answers.Nodes.Where(node => names.Contains(node.Node));
    }

    /// <summary>Null when there is something to guard.</summary>
    private static IEnumerable<Proof>? WithoutValidators(ClusterAnswers answers) =>
        Validators(answers).Any() ? null : [NothingToGuard(answers)];

    private static Proof NothingToGuard(ClusterAnswers answers) =>
        Proof.From(
            null,
            Finding.NotApplicable(
                answers.Desired.Spec.Policies.Enabled
                    ? "no node is marked as a validator: give a worker 'profile: agave'"
                    : "policies.enabled is false in the spec"
            )
        );
}
