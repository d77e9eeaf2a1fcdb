using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Doctor.Effects;

/// <summary>
/// Runs the doctor's checks as a condition of a run. Transient states, such as a service that has just started, get a grace period, after
/// which a failure is final. Once the condition is met, warnings are reported, grouped across nodes.
/// </summary>
internal sealed class CheckupConditions(ITalosFleet fleet, NodeFacts facts, DesiredState desired, IFacts latest, RunLog log, RunClock clock)
{
    private const int NamedNodes = 3;

    private const int NamedFailures = 5;

    public static CheckupConditions For(RunContext run) =>
        new(run.Ports.Fleet, NodeFacts.For(run), run.Wanted, run.Facts, run.Log, run.Clock);

    /// <summary>Creates the final verification of a run.</summary>
    public Verification CreateForAll() =>
        Create(CheckStages.AfterRun, $"all checks of 'slipway doctor' pass on the nodes of this run", desired.NodesInScope);

    public Verification Create(CheckStages stage, string description, IReadOnlyList<NodeSpec> nodes)
    {
        var failing = new Streak(clock.Options.CheckupTime);
        var isFirst = true;
        return nodes.Count == 0
            ? Verification.None
            : new Verification([new Condition(description, null, CheckAsync) { IsCostly = true }], clock.Options.VerifyTimeout);

        async Task<Verdict> CheckAsync(CancellationToken cancellationToken)
        {
            var (checkups, asked) = await clock.AskAsync(() => ExamineAsync(cancellationToken));
            var failed = Failures(checkups);
            if (failed.Count == 0)
            {
                ReportWarnings(checkups);
                return Lines(checkups, CheckOutcome.Unknown).Count == 0 ? Verdict.Met : Verdict.Skipped("some results are unknown");
            }

            return Judge(failed, isSettled: failing.HasHeld(asked));
        }

        async Task<IReadOnlyList<NodeCheckup>> ExamineAsync(CancellationToken cancellationToken)
        {
            // The first attempt uses the run's fresh observations. A retry must observe the nodes again.
            if (!isFirst)
            {
                await facts.ObserveAsync(nodes, ObservationDepth.Full, cancellationToken);
            }

            isFirst = false;
            var seen = nodes.Select(node => (node, latest.Nodes[node.Name])).ToList();
            return await Checkup.RunAsync(fleet, desired, seen, stage, cancellationToken);
        }
    }

    private static List<(string Node, CheckLine Line)> Failures(IReadOnlyList<NodeCheckup> checkups) =>
        [
            .. Lines(checkups, CheckOutcome.Fail),
            .. Lines(checkups, CheckOutcome.Unknown).Where(pair => pair.Line.Check == NodeExaminer.SilentCheck),
        ];

    private void ReportWarnings(IReadOnlyList<NodeCheckup> checkups)
    {
        foreach (var (line, of) in GroupByNodes([.. Lines(checkups, CheckOutcome.Warn), .. Lines(checkups, CheckOutcome.Unknown)]))
        {
            log.Notice($"{of}: {line}", warning: true);
        }
    }

    private static Verdict Judge(List<(string Node, CheckLine Line)> failed, bool isSettled)
    {
        var all = GroupByNodes(failed).ToList();
        var text = ShortList.Sentences([.. all.Select(pair => $"{pair.Of}: {pair.Line}")], NamedFailures);
        var verdict =
            isSettled && failed.TrueForAll(pair => pair.Line.Check != NodeExaminer.SilentCheck)
                ? Verdict.Failed(text, failed[0].Node, FailureReason.Unfit)
                : Verdict.Waiting(text, failed[0].Node);
        return verdict with { Step = failed[0].Line.Step?.UnlessOnlyText() };
    }

    private static List<(string Node, CheckLine Line)> Lines(IEnumerable<NodeCheckup> checkups, CheckOutcome outcome) =>
        [.. checkups.SelectMany(checkup => checkup.Checks.Where(line => line.Outcome == outcome).Select(line => (checkup.Node, line)))];

    /// <summary>Merges identical lines from several nodes into one line with the nodes' names.</summary>
    private static IEnumerable<(string Line, string Of)> GroupByNodes(IEnumerable<(string Node, CheckLine Line)> lines) =>
        lines
            .GroupBy(pair => pair.Line.ToString(), pair => pair.Node, StringComparer.Ordinal)
            .Select(group => (group.Key, ShortList.Names([.. group], NamedNodes)));
}
