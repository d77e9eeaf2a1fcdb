using Slipway.Core.Cilium;
using Slipway.Core.Flows;
using Slipway.Core.Probes.Reports;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Criteria that network policies are enforced and that denied traffic is logged.</summary>
internal static class SecurityCriteria
{
    private const string Audit =
        "the spec asks for audit mode: Cilium counts violations and lets them through. When 'slipway flows --since 24h' "
        + "covers that span and shows nothing that you want to keep, run 'slipway policy enforce'";

    public static IReadOnlyList<Criterion> All { get; } =
    [
        new("policies.in-force", "Network policies are applied to all nodes that they select", JudgeInForce)
        {
            // Only warn: the run has already checked this in PoliciesInForce, which takes an active 'slipway policy audit' into account.
            AfterRun = _ => FailureImpact.Warns,
        },
        new("policies.blocking", "Validators' nodes drop traffic that no policy allows", JudgeBlocking)
        {
            // Only warn: the run has already checked this in PoliciesInForce, which takes an active 'slipway policy audit' into account.
            AfterRun = _ => FailureImpact.Warns,
        },
        new("policies.boot", "Validators' nodes are guarded from boot until Cilium's agent has its rules", JudgeBoot)
        {
            ReadsSettings = true,
        },
        new("policies.internal-ports", "Outsiders cannot reach the nodes' internal ports", InternalPortsJudge.Judge)
        {
            ReadsSettings = true,
            // A run that is limited to some steps, such as a repair, may not be allowed to change a node's firewall.
            AfterRun = answers => answers.Desired.Steps is null ? FailureImpact.Binds : FailureImpact.Warns,
        },
        new("policies.rpc", "Only Jupiter's pods reach the validators' RPC", JudgeRpc),
        new("policies.dns", "Jupiter's pods resolve only names that policies allow", JudgeDns),
        new("policies.violations", "Refused traffic is in the flow log", JudgeViolations),
    ];

    private static IEnumerable<Proof> JudgeInForce(ClusterAnswers answers)
    {
        var guarded = HostPolicyNodes.Find(answers.Desired).Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var audit = CiliumPlanner.IsAudit(answers.Desired.CiliumValues);
        return guarded.Count == 0
            ? [NothingToGuard(answers)]
            : JudgeHosts(answers, answers.Nodes.Where(node => guarded.Contains(node.Node)), audit);
    }

    private static IEnumerable<Proof> JudgeHosts(ClusterAnswers answers, IEnumerable<NodeAnswers> nodes, bool audit) =>
        Proof.PerNode(
            nodes,
            node => node.Host,
            (node, endpoints) => HostPolicyJudge.Judge(endpoints, audit, HostPolicyNodes.PoliciesOf(answers.Desired, node.Node))
        );

    private static IEnumerable<Proof> JudgeBlocking(ClusterAnswers answers)
    {
        if (WithoutEnforcement(answers) is { } notApplicable)
        {
            return notApplicable;
        }

        var validators = Validators(answers).ToList();
        return JudgeHosts(answers, validators, audit: false).Concat(Proof.PerNode(validators, node => node.Refused, JudgeDrops));
    }

    /// <summary>
    /// Checks that the host policy has dropped packets. The endpoint's mode is only a setting, and drops of pod traffic say nothing about
    /// the host policy.
    /// </summary>
    private static Verdict JudgeDrops(FlowLog log)
    {
        var drops = log.Flows.Count(flow => flow is { Verdict: FlowVerdict.Dropped, IsPolicy: true, Destination.Entity: "host" });
        return drops > 0
            ? Verdict.Counted(drops, "dropped by policy, of the newest packets for the node")
            : Verdict.Unknown("Hubble shows no dropped packet for the node", fix: "connect to its RPC port from outside, and repeat");
    }

    /// <summary>Checks Talos' firewall, which protects a node until Cilium has loaded its policies.</summary>
    private static IEnumerable<Proof> JudgeBoot(ClusterAnswers answers) =>
        WithoutEnforcement(answers) ?? DoctorProofs.Find(answers with { Nodes = [.. Validators(answers)] }, "network.firewall");

    private static IEnumerable<Proof> JudgeRpc(ClusterAnswers answers)
    {
        const string InAudit = "audit mode lets all pods in; 'slipway policy simulate' shows who would be stopped";
        return WithoutValidators(answers) ?? WithoutAttempts(answers, InAudit) ?? RpcJudge.Judge(Validators(answers).First().Node, answers);
    }

    /// <summary>
    /// Checks that Jupiter's pods cannot resolve a forbidden name. An unrestricted pod looks it up too, because a name that never resolves
    /// proves nothing.
    /// </summary>
    private static IEnumerable<Proof> JudgeDns(ClusterAnswers answers)
    {
        const string InAudit = "in audit mode all names are resolved";
        if (WithoutValidators(answers) is { } notApplicable)
        {
            return notApplicable;
        }

        if (answers.Probes is not { } probes)
        {
            var isAudit = CiliumPlanner.IsAudit(answers.Desired.CiliumValues);
            return [isAudit ? Proof.From(null, Verdict.NotApplicable(InAudit)) : ConnectivityCriteria.SkipWithoutProbes()];
        }

        if (ForbiddenName.Find(answers.Desired) is not { } name)
        {
            return [Proof.From(null, Verdict.NotApplicable("policies.allowedDomains allows every name, so there is nothing to refuse"))];
        }

        if (CiliumPlanner.IsAudit(answers.Desired.CiliumValues))
        {
            return [FindDenialInAudit(probes, name) ?? Proof.From(null, Verdict.NotApplicable(InAudit))];
        }

        // If the pod cannot resolve any name, a failed lookup of the forbidden name proves nothing.
        if (probes.JupiterClusterName is { Value: not { Outcome: ProbeOutcome.Answered } } own)
        {
            return [Proof.From(own, _ => Verdict.Fail("Jupiter's pods do not resolve the cluster's names", "'slipway flows' shows why"))];
        }

        return [Proof.From(probes.JupiterLookup, lookup => CheckForbiddenLookup(name, lookup, probes.FreeLookup.Value))];
    }

    /// <summary>
    /// Returns a failure if Jupiter's pods are denied the name in audit mode; otherwise null. Cilium's DNS proxy has no audit mode, so any
    /// DNS rule that is present still denies names.
    /// </summary>
    private static Proof? FindDenialInAudit(ProbeAnswers probes, string name)
    {
        var isDenied =
            probes.FreeLookup.Value?.Outcome == ProbeOutcome.Answered
            && probes.JupiterLookup.Value is { Outcome: not ProbeOutcome.Answered };
        if (!isDenied)
        {
            return null;
        }

        var found = $"{name} is refused to Jupiter's pods, although policies are in audit mode";
        return Proof.From(
            probes.JupiterLookup.Command,
            Verdict.Fail(found, "run 'slipway up'; if it stays, another policy refuses the name")
        );
    }

    private static Verdict CheckForbiddenLookup(string name, AnswerReport jupiter, AnswerReport? unrestricted)
    {
        if (jupiter.Outcome == ProbeOutcome.Answered)
        {
            return Verdict.Fail($"Jupiter's pods resolve {name}", "run 'slipway up'; if it stays, another policy allows the name");
        }

        if (jupiter.Outcome is not (ProbeOutcome.NoSuchName or ProbeOutcome.Refused))
        {
            return Verdict.Unknown($"Jupiter's pods got no response for {name}", fix: "check the cluster's DNS");
        }

        if (unrestricted?.Outcome != ProbeOutcome.Answered)
        {
            return Verdict.Unknown($"no pod can resolve {name}, so nothing shows who may", fix: "check the cluster's DNS");
        }

        return Verdict.Pass($"{name} is refused to Jupiter's pods, and resolved for others");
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

    /// <summary>Returns a "not applicable" result if policies are disabled or there is no validator node; otherwise null.</summary>
    private static IEnumerable<Proof>? WithoutValidators(ClusterAnswers answers) =>
        Validators(answers).Any() ? null : [NothingToGuard(answers)];

    /// <summary>Returns null if the spec enforces policies on a validator node; otherwise a "not applicable" result.</summary>
    private static IEnumerable<Proof>? WithoutEnforcement(ClusterAnswers answers)
    {
        if (WithoutValidators(answers) is { } notApplicable)
        {
            return notApplicable;
        }

        return CiliumPlanner.IsAudit(answers.Desired.CiliumValues) ? [Proof.From(null, Verdict.NotApplicable(Audit))] : null;
    }

    /// <summary>
    /// Returns a result that says why no probe pod tested the policies; null if the test ran. The result is "not applicable" in audit mode,
    /// and otherwise "skipped" if probe pods were not requested.
    /// </summary>
    private static IEnumerable<Proof>? WithoutAttempts(ClusterAnswers answers, string inAudit) =>
        CiliumPlanner.IsAudit(answers.Desired.CiliumValues)
            ? [Proof.From(null, Verdict.NotApplicable(inAudit))]
            : ConnectivityCriteria.WithoutProbes(answers);

    private static Proof NothingToGuard(ClusterAnswers answers) =>
        Proof.From(
            null,
            Verdict.NotApplicable(
                answers.Desired.Spec.Policies.Enabled
                    ? $"no node is a validator node: give a worker 'profile: {ValidatorNodes.SuggestProfile(answers.Desired.Spec)}'"
                    : "policies.enabled is false in the spec"
            )
        );
}
