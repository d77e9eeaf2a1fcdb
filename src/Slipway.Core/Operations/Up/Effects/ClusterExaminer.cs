using System.ComponentModel;
using Slipway.Core.Verdicts;

namespace Slipway.Core.Doctor.Effects;

/// <summary>The cluster as a whole, in lines of a checkup: what <c>status</c> and <c>plan</c> say, the doctor says too.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ClusterExaminer
{
    private const string Why = "healthy nodes do not guarantee a working cluster";

    /// <summary>Only the endpoint is judged before etcd is bootstrapped: there is no cluster yet.</summary>
    public static async Task<IReadOnlyList<CheckLine>> ExamineAsync(RunContext run, CancellationToken cancellationToken)
    {
        var seen = await ClusterStatus.JudgeAsync(run, checkups: false, cancellationToken);
        return ListLines(run, seen, seen.Judge());
    }

    /// <summary>Adds the cluster's lines, the validators' lines and the verdict to the checkups of all nodes.</summary>
    internal static async Task<DoctorReport> CompleteAsync(RunContext run, DoctorReport report, CancellationToken cancellationToken)
    {
        var seen = await ClusterStatus.JudgeAsync(run, checkups: false, cancellationToken);
        seen = await seen.CompleteAsync(run, cancellationToken);
        var problems = seen.Pending.Problems.Concat(ListFailures(report));
        var verdict = (seen with { Pending = seen.Pending with { Problems = [.. problems] } }).Judge();

        // A blank machine has no validator yet, and one that does not answer has a line that says so.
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
            // These nodes run, and their checkup must not wait for Kubernetes.
            return report;
        }

        var conditions = await NodeOverview.ObserveConditionsAsync(run, nodes, cancellationToken);
        return WithVerdict(report, ClusterVerdict.Decide(new(run.Desired.Spec.Name) { Nodes = conditions }), conditions);
    }

    /// <summary>'status' makes the same checks as conditions of a run, and so comes to the same verdict.</summary>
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
        // Where the facts do not tell what has become of a node, its own error is worth reading.
        var away = conditions.Where(one => one is { IsAway: true, State: not NodeState.Unknown }).ToDictionary(one => one.Node.Name);
        return report with
        {
            Findings = verdict.Findings,
            Nodes =
            [
                .. report.Nodes.Select(node =>
                    away.TryGetValue(node.Node, out var condition)
                        ? node with
                        {
                            Checks = [.. node.Checks.Select(line => Explain(line, condition))],
                        }
                        : node
                ),
            ],
        };

        // The checks of another machine say nothing about the node.
        static CheckLine Explain(CheckLine line, NodeCondition condition) =>
            IsAboutCondition(line)
                ? line with
                {
                    Fix = condition.Fix,
                    IsExplained = true,
                }
                : line with
                {
                    IsExplained = condition.State is NodeState.Stranger or NodeState.Moved,
                };
    }

    private static IReadOnlyList<CheckLine> ListLines(RunContext run, ClusterStatus seen, ClusterVerdict verdict)
    {
        var endpoint = EndpointCheck.For(run);
        CheckLine[] silence = endpoint.Examine() is { } line ? [line] : [];
        if (!seen.Bootstrapped)
        {
            return silence;
        }

        // Nodes that do not answer have a line of their own.
        List<CheckLine> lines =
        [
            .. silence,
            .. seen
                .Pending.Unknown.Where(part => part.Node is null)
                .Select(part =>
                    CheckLine.Unknown("cluster.answers", part.Reason, Why, part.Target) with
                    {
                        IsExplained = verdict.Explains(part),
                    }
                ),
            .. seen.Conditions.Where(condition => condition.IsAway && condition.CanBeSpared).Select(DescribeMissing),
            .. seen
                .Pending.Problems.Where(problem => !problem.IsMissingNode)
                .Where(problem => silence.Length == 0 || problem.Expected != endpoint.Condition.Description)
                .Select(problem => Describe(problem) with { IsExplained = verdict.ExplainsNode(problem.Node) }),
            .. seen
                .Pending.Edits.DistinctBy(edit => edit.Document)
                .Select(edit =>
                    Line("cluster.edited", Verdict.Warn("no edits outside helm", edit.Document, "'slipway plan' shows the edits"))
                ),
            .. seen.Pending.Leftovers.Select(leftover =>
                Line("cluster.leftover", Verdict.Warn("only nodes and members of the spec", leftover, null))
            ),
        ];
        if (seen.Pending.ChangesCluster)
        {
            var changes = seen.Pending.Actions.Select(action => $"{action.Target}: {action.Summary}").ToList();
            lines.Add(
                Line(
                    "cluster.plan",
                    Verdict.Warn(
                        "nothing to change",
                        $"{changes.Count} pending: {string.Join("; ", changes.Take(3))}",
                        seen.HasOtherKubernetesCa ? CaRotation.WayOn : "'slipway plan' shows all changes; 'slipway up' applies them"
                    )
                ) with
                {
                    IsExplained = verdict.Findings.All(finding => finding.Kind != FindingKind.Pending),
                }
            );
        }

        return lines.Count > 0 ? lines : [Line("cluster", Verdict.Pass("matches the spec", "matches the spec"))];
    }

    /// <summary>Returns a warning, so that the node's own checks decide the exit code.</summary>
    private static CheckLine DescribeMissing(NodeCondition condition)
    {
        var verdict = Verdict.Warn($"{condition.Node.Name} is running", condition.Problem!, condition.Fix);
        return Line($"cluster.{PhaseIds.Nodes}", verdict) with { IsExplained = true };
    }

    private static CheckLine Describe(UnmetVerification problem) =>
        problem.IsUnknown
            ? CheckLine.Unknown($"cluster.{problem.Phase}", problem.Found, Why)
            : Line($"cluster.{problem.Phase}", Verdict.Fail(problem.Expected, problem.Found, null));

    private static CheckLine Line(string check, Verdict verdict) => CheckLine.From(check, Why, verdict);
}
