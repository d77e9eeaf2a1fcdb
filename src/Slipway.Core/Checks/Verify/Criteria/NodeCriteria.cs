namespace Slipway.Core.Evidence.Criteria;

/// <summary>Criteria for the nodes' prerequisites.</summary>
internal static class NodeCriteria
{
    public static IReadOnlyList<Criterion> All { get; } =
    [
        new("node.kernel", "The kernels run eBPF programs, compiled, with type data and a mounted bpffs", answers =>
            DoctorProofs.FindWorking(answers, "kernel.version", "bpf.mount", "bpf.btf", "bpf.jit")
        ),
        new("node.sriov", "The NICs offer functions for SR-IOV, and the IOMMU is on", answers => DoctorProofs.Find(answers, "link.sriov"))
        {
            AfterRun = _ => FailureImpact.Warns,
        },
        new("cluster.converged", "No changes are pending, and no problems are known", answers =>
            [Proof.From(answers.Pending, answers.Desired.Spec.IsDescription ? JudgeWithoutSpec : JudgePhases)]
        ),
    ];

    private static Verdict JudgeWithoutSpec(Plan plan) =>
        plan.Problems.Any(problem => !problem.IsMissingNode)
            ? JudgePhases(plan)
            : Verdict.NotApplicable("no problems are known; finding pending changes needs a spec");

    private static Verdict JudgePhases(Plan plan) =>
        // Ignore problems about missing nodes. The plan already reports such a node as unobserved or as waiting to be installed.
        JudgePlan(plan with { Problems = [.. plan.Problems.Where(problem => !problem.IsMissingNode)] });

    private static Verdict JudgePlan(Plan plan) =>
        plan switch
        {
            { Problems.Count: > 0 } => Verdict.Fail(
                $"problem 1 of {plan.Problems.Count}: {plan.Problems[0]}",
                "run 'slipway doctor' to find the cause"
            ) with
            {
                Details = [.. plan.Problems.Select(problem => $"{problem.Node ?? problem.Phase}: {problem}")],
            },
            { ChangesCluster: true } => Verdict.Fail("changes are pending", "'slipway plan' shows them, 'slipway up' applies them"),
            { Leftovers.Count: > 0 } => Verdict.Fail(
                "the cluster has nodes or etcd members that are not in the spec",
                "add them to the spec, or remove them; 'slipway status' shows the commands"
            ) with
            {
                Details = plan.Leftovers,
            },
            { Edits.Count: > 0 } => Verdict.Fail("Cilium's objects were edited outside helm", "'slipway plan' shows the edits"),
            { Unknown.Count: > 0 } => Verdict.Unknown(string.Join("; ", plan.Unknown)),
            _ => Verdict.Pass("no pending changes, no unmet conditions"),
        };
}
