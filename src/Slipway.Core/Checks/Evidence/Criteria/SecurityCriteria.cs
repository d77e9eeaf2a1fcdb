using Slipway.Core.Cilium;
using Slipway.Core.Flows;
using Slipway.Core.Probes.Reports;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Policies hold on the nodes, and what they refuse is seen.</summary>
internal static class SecurityCriteria
{
    private const string Audit =
        "the spec asks for audit mode: violations are counted and let through. When 'slipway flows --since 24h' "
        + "covers that span and shows nothing that you want to keep, run 'slipway policy enforce'";

    public static IReadOnlyList<Criterion> All { get; } =
    [
        new("policies.in-force", "Network policies are applied to all nodes that they select", JudgeInForce)
        {
            // PoliciesInForce has judged it, and knows when 'slipway policy audit' is to last.
            AfterRun = _ => Weight.Warns,
        },
        new("policies.blocking", "Validators' nodes drop traffic that no policy allows", JudgeBlocking)
        {
            // PoliciesInForce has judged it, and knows when 'slipway policy audit' is to last.
            AfterRun = _ => Weight.Warns,
        },
        new("policies.boot", "Validators' nodes are guarded from boot until Cilium's agent has its rules", JudgeBoot)
        {
            ReadsSettings = true,
        },
        new("policies.rpc", "Only Jupiter's pods reach the validators' RPC", JudgeRpc),
        new("policies.dns", "Jupiter's pods resolve only names that policies allow", JudgeDns),
        new("policies.violations", "Refused traffic is in the flow log", JudgeViolations),
    ];

    private static IEnumerable<Proof> JudgeInForce(ClusterAnswers answers)
    {
        var guarded = GuardedNodes.Find(answers.Desired).Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var audit = CiliumPlanner.IsAudit(answers.Desired.CiliumValues);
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
            CiliumPlanner.IsAudit(answers.Desired.CiliumValues)
                ? [Proof.From(null, Verdict.NotApplicable(Audit))]
                : JudgeHosts(answers, Validators(answers), audit: false)
                    .Concat(Proof.PerNode(Validators(answers), node => node.Refused, JudgeDrops))
        );

    /// <summary>The endpoint's mode is only a setting. Drops of packets for pods show nothing about the node's own policy.</summary>
    private static Verdict JudgeDrops(FlowLog log) =>
        log.Flows.Count(flow => flow is { Verdict: FlowVerdict.Dropped, IsPolicy: true, Destination.Entity: "host" }) is > 0 and var drops
            ? Verdict.Counted(drops, "dropped by policy, of the newest packets for the node")
            : Verdict.Unknown("Hubble shows no dropped packet for the node", fix: "connect to its RPC port from outside, and repeat");

    /// <summary>By Talos' own firewall.</summary>
    private static IEnumerable<Proof> JudgeBoot(ClusterAnswers answers) =>
        WithoutValidators(answers)
        ?? (
            CiliumPlanner.IsAudit(answers.Desired.CiliumValues)
                ? [Proof.From(null, Verdict.NotApplicable(Audit))]
                : DoctorProofs.Find(answers with { Nodes = [.. Validators(answers)] }, "network.firewall")
        );

    private static IEnumerable<Proof> JudgeRpc(ClusterAnswers answers)
    {
        const string All = "audit mode lets all pods in; 'slipway policy simulate' shows who would be stopped";
        return WithoutValidators(answers)
            ?? WithoutAttempts(answers, All)
            ?? RpcJudge.Judge(Validators(answers).First().Node, answers.Probes!);
    }

    /// <summary>A name that nobody can resolve proves nothing, so a pod without restrictions asks for it too.</summary>
    private static IEnumerable<Proof> JudgeDns(ClusterAnswers answers)
    {
        const string All = "in audit mode all names are resolved";
        if ((WithoutValidators(answers) ?? (answers.Probes is null ? WithoutAttempts(answers, All) : null)) is { } none)
        {
            return none;
        }

        if (ForbiddenName.Find(answers.Desired) is not { } name)
        {
            return [Proof.From(null, Verdict.NotApplicable("policies.allowedDomains allows every name, so there is nothing to refuse"))];
        }

        var free = answers.Probes!.FreeLookup;
        var jupiter = answers.Probes.JupiterLookup;
        if (CiliumPlanner.IsAudit(answers.Desired.CiliumValues))
        {
            // Cilium's DNS proxy knows no audit mode.
            var refused = free.Value?.Outcome == ProbeOutcome.Answered && jupiter.Value is { Outcome: not ProbeOutcome.Answered };
            return
            [
                refused
                    ? Proof.From(jupiter, _ =>
                        Verdict.Fail(
                            $"{name} is refused to Jupiter's pods, although policies are in audit mode",
                            "run 'slipway up'; if it stays, another policy refuses the name"
                        )
                    )
                    : Proof.From(null, Verdict.NotApplicable(All)),
            ];
        }

        // A pod that resolves nothing is refused the forbidden name too.
        if (answers.Probes.JupiterClusterName is { Value: not { Outcome: ProbeOutcome.Answered } } own)
        {
            return [Proof.From(own, _ => Verdict.Fail("Jupiter's pods do not resolve the cluster's names", "'slipway flows' shows why"))];
        }

        return [Proof.From(jupiter, answer => answer.Outcome == ProbeOutcome.Answered
                    ? Verdict.Fail($"Jupiter's pods resolve {name}", "run 'slipway up'; if it stays, another policy allows the name")
                : answer.Outcome is not (ProbeOutcome.NoSuchName or ProbeOutcome.Refused)
                    ? Verdict.Unknown($"Jupiter's pods got no answer for {name}", fix: "check the cluster's DNS")
                : free.Value?.Outcome == ProbeOutcome.Answered
                    ? Verdict.Pass($"{name} is refused to Jupiter's pods, and resolved for others")
                : Verdict.Unknown($"no pod can resolve {name}, so nothing shows who may", fix: "check the cluster's DNS"))];
    }

    private static IEnumerable<Proof> JudgeViolations(ClusterAnswers answers)
    {
        if (!answers.Desired.Spec.Policies.Enabled)
        {
            return [NothingToGuard(answers)];
        }

        return ObservabilityCriteria.Off(answers, "hubble/enabled") is { } off ? [off] : FlowLogJudge.JudgeShown(answers);
    }

    public static string Describe(Flow flow)
    {
        var source = flow.Source.Pod ?? flow.Source.Address;
        var destination = flow.Destination.Pod ?? flow.Destination.Address;
        var verdict = flow.Verdict switch
        {
            FlowVerdict.Audit => "would be dropped",
            FlowVerdict.Forwarded => "allowed",
            _ => flow.Reason,
        };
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

    /// <summary>Null when pods tried what policies refuse. In audit mode none would have, so nothing was skipped.</summary>
    private static IEnumerable<Proof>? WithoutAttempts(ClusterAnswers answers, string inAudit) =>
        CiliumPlanner.IsAudit(answers.Desired.CiliumValues)
            ? [Proof.From(null, Verdict.NotApplicable(inAudit))]
            : ConnectivityCriteria.WithoutProbes(answers);

    private static Proof NothingToGuard(ClusterAnswers answers) =>
        Proof.From(
            null,
            Verdict.NotApplicable(
                answers.Desired.Spec.Policies.Enabled
                    ? $"no node is marked as a validator: give a worker 'profile: {ValidatorNodes.SuggestProfile(answers.Desired.Spec)}'"
                    : "policies.enabled is false in the spec"
            )
        );
}
