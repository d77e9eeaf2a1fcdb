using System.ComponentModel;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;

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
                .Select(part => CheckLine.Unknown("cluster.answers", part.Reason, Why, part.Target)),
            .. seen
                .Pending.Problems.Where(problem => silence.Length == 0 || problem.Expected != endpoint.Condition.Description)
                .Select(problem =>
                    problem.IsUnknown
                        ? CheckLine.Unknown($"cluster.{problem.Phase}", problem.Found, Why)
                        : Line($"cluster.{problem.Phase}", Verdict.Fail(problem.Expected, problem.Found, null))
                ),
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
                        "'slipway plan' shows all changes; 'slipway up' applies them"
                    )
                )
            );
        }

        return lines.Count > 0 ? lines : [Line("cluster", Verdict.Pass("matches the spec", "matches the spec"))];
    }

    private static CheckLine Line(string check, Verdict verdict) => CheckLine.From(check, Why, verdict);
}
