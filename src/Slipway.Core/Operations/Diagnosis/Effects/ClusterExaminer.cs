using System.ComponentModel;
using Slipway.Core.Diagnosis.Effects;
using Slipway.Core.Verdicts;

namespace Slipway.Core.Doctor.Effects;

/// <summary>Reports the cluster-wide findings of <c>status</c> and <c>plan</c> as check lines of <c>doctor</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ClusterExaminer
{
    private const string Why = "healthy nodes do not guarantee a working cluster";

    /// <summary>Checks the cluster. Before etcd is bootstrapped, only the endpoint is checked.</summary>
    public static async Task<IReadOnlyList<CheckLine>> ExamineAsync(RunContext run, CancellationToken cancellationToken)
    {
        var seen = await CheckedAdvice.JudgeAsync(run, checkups: false, cancellationToken);
        return ListLines(run, seen, seen.Judge());
    }

    /// <summary>Adds the cluster's lines, the validators' lines and the verdict to the checkups of all nodes.</summary>
    internal static async Task<DoctorReport> CompleteAsync(RunContext run, DoctorReport report, CancellationToken cancellationToken)
    {
        var seen = await CheckedAdvice.JudgeAsync(run, checkups: false, cancellationToken);
        seen = await seen.CompleteAsync(run, cancellationToken);
        var problems = seen.Pending.Problems.Concat(ListFailures(report));
        var verdict = (seen with { Pending = seen.Pending with { Problems = [.. problems] } }).Judge();

        // A blank machine has no validator yet, and an unreachable node is already reported.
        var running = seen.Conditions.Where(one => one.State == NodeState.Running).Select(one => one.Node.Name).ToHashSet();
        report = EndpointCheck.NameCause(report with { ClusterChecks = ListLines(run, seen, verdict) });
        report = ValidatorCheckup.Add(report, seen.Validators.Where(one => running.Contains(one.Node)), verdict.Explains);
        return WithVerdict(report, verdict, seen.Conditions);
    }

    /// <summary>Adds the validators' lines and the nodes' conditions to the checkups of some nodes.</summary>
    internal static async Task<DoctorReport> CompleteAsync(
        RunContext run,
        DoctorReport report,
        IReadOnlyList<NodeSpec> nodes,
        CancellationToken cancellationToken
    )
    {
        report = await ValidatorCheckup.AddAsync(run, report, cancellationToken);
        if (report.Nodes.All(node => node.Role is not null && !node.Checks.Any(IsAboutCondition)))
        {
            // All these nodes are running, so skip observing their conditions, which would wait for Kubernetes.
            return report;
        }

        var conditions = await NodeOverview.ObserveConditionsAsync(run, nodes, cancellationToken);
        return WithVerdict(report, ClusterVerdict.Decide(new(run.Desired.Spec.Name) { Nodes = conditions }), conditions);
    }

    /// <summary>Converts failed checks into the unmet conditions that 'status' finds, so that both reach the same verdict.</summary>
    private static IEnumerable<UnmetVerification> ListFailures(DoctorReport report) =>
        from node in report.Nodes
        from line in node.Checks
        where line.Outcome == CheckOutcome.Fail
        select new UnmetVerification(PhaseIds.Verify, $"{line.Name} on {node.Node}: {line.Expected}", node.Node, line.Got ?? "")
        {
            Step = line.Step?.UnlessOnlyText(),
        };

    private static bool IsAboutCondition(CheckLine line) =>
        line is { Check: NodeExaminer.SilentCheck } or { Check: "node.identity", Outcome: CheckOutcome.Fail };

    private static DoctorReport WithVerdict(DoctorReport report, ClusterVerdict verdict, IReadOnlyList<NodeCondition> conditions)
    {
        // A node whose state is unknown keeps the error from its checkup, which is the best information about it.
        var absent = conditions.Where(one => one is { IsAway: true, State: not NodeState.Unknown }).ToDictionary(one => one.Node.Name);
        var nodes = report.Nodes.Select(node =>
        {
            if (!absent.TryGetValue(node.Node, out var condition))
            {
                return node;
            }

            return node with
            {
                Checks = [.. node.Checks.Select(line => ExplainByCondition(line, condition))],
            };
        });
        return report with { Findings = verdict.Findings, Nodes = [.. nodes] };
    }

    private static CheckLine ExplainByCondition(CheckLine line, NodeCondition condition)
    {
        if (IsAboutCondition(line))
        {
            return line with { Fix = condition.Fix, IsExplained = true };
        }

        // If a different machine responds at the address, its check results do not apply to the node.
        return line with
        {
            IsExplained = condition.State is NodeState.Stranger or NodeState.Moved,
        };
    }

    private static IReadOnlyList<CheckLine> ListLines(RunContext run, ClusterStatus seen, ClusterVerdict verdict)
    {
        var endpoint = EndpointCheck.For(run);
        CheckLine[] endpointLines = endpoint.Examine() is { } line ? [line] : [];
        if (!seen.Bootstrapped)
        {
            return endpointLines;
        }

        // Unreachable nodes, missing nodes and the endpoint have their own lines, so they are not reported again.
        var plan = seen.Pending;
        var unknown = plan.Unknown.Where(part => part.Node is null);
        var problems = plan.Problems.Where(problem => !problem.IsMissingNode);
        if (endpointLines.Length > 0)
        {
            problems = problems.Where(problem => problem.Expected != endpoint.Condition.Description);
        }

        List<CheckLine> lines =
        [
            .. endpointLines,
            .. unknown.Select(part => DescribeUnknown(part) with { IsExplained = verdict.Explains(part) }),
            .. seen.Conditions.Where(condition => condition.IsAway && condition.CanBeSpared).Select(DescribeMissing),
            .. problems.Select(problem => Describe(problem) with { IsExplained = verdict.ExplainsNode(problem.Node) }),
            .. plan.Edits.DistinctBy(edit => edit.Document).Select(DescribeEdit),
            .. plan.Leftovers.Select(DescribeLeftover),
        ];
        if (plan.ChangesCluster)
        {
            lines.Add(DescribePendingChanges(seen, verdict));
        }

        return lines.Count > 0 ? lines : [Line("cluster", Verdict.Pass("matches the spec", "matches the spec"))];
    }

    private static CheckLine DescribeUnknown(UnknownPart part) => CheckLine.Unknown("cluster.answers", part.Reason, Why, part.Target);

    private static CheckLine DescribeEdit(ConfigChange edit) =>
        Line("cluster.edited", Verdict.Warn("no edits outside helm", edit.Document, "'slipway plan' shows the edits"));

    private static CheckLine DescribeLeftover(string leftover) =>
        Line("cluster.leftover", Verdict.Warn("only nodes and members of the spec", leftover, null));

    private static CheckLine DescribePendingChanges(ClusterStatus seen, ClusterVerdict verdict)
    {
        var changes = seen.Pending.Actions.Select(action => $"{action.Target}: {action.Summary}").ToList();
        var found = $"{changes.Count} pending: {string.Join("; ", changes.Take(3))}";
        var apply = new NextStep("'slipway plan' shows all changes; apply them with", AdvisedCommand.Up);
        var fix = seen.HasOtherKubernetesCa ? CaRotation.WayOn : seen.AdviceCheck!.Correct(apply).ToString();
        var line = Line("cluster.plan", Verdict.Warn("nothing to change", found, fix));
        return line with { IsExplained = verdict.Findings.All(finding => finding.Kind != FindingKind.Pending) };
    }

    /// <summary>Reports a missing node as a warning only, so that the node's own checks decide the exit code.</summary>
    private static CheckLine DescribeMissing(NodeCondition condition)
    {
        var verdict = Verdict.Warn($"{condition.Node.Name} is running", condition.Problem!, condition.Fix);
        return Line($"cluster.{PhaseIds.Nodes}", verdict) with { IsExplained = true };
    }

    private static CheckLine Describe(UnmetVerification problem) =>
        problem.IsUnknown
            ? CheckLine.Unknown($"cluster.{problem.Phase}", problem.Found, Why)
            : Line($"cluster.{problem.Phase}", Verdict.Fail(problem.Expected, problem.Found, null)) with
            {
                DisplayText = problem.DisplayText,
            };

    private static CheckLine Line(string check, Verdict verdict) => CheckLine.From(check, Why, verdict);
}
