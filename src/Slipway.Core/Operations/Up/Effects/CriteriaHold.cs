using Slipway.Core.Cilium;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Evidence.Effects;

/// <summary>
/// Run condition: no criterion of 'slipway verify' that needs no probe pods is seen to be false. If a question goes unanswered, the run
/// warns and goes on, but the condition is not met.
/// </summary>
internal sealed class CriteriaHold(
    ICluster kubernetes,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
)
{
    private const int Named = 5;

    /// <summary>For an agent's controllers to try again after a start or a reboot. Hubble's relay backs off for up to 144 s.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    private Moment? _started;

    public static CriteriaHold For(RunContext run) => new(run.Kubernetes, run.Wanted, run.Facts, run.Effects, run.Log, run.Clock);

    /// <summary>Empty for a run that leaves Cilium alone: its values may be waiting for another run.</summary>
    public IEnumerable<Condition> Create() =>
        desired.Concerns(CiliumPlanner.Target)
            ? [new Condition("Cilium and Hubble are checked by the criteria of 'slipway verify'", null, CheckAsync) { IsCostly = true }]
            : [];

    private async Task<Verdict> CheckAsync(CancellationToken cancellationToken)
    {
        _started ??= clock.Now;
        var (lines, asked) = await clock.AskAsync(() => WeighAsync(cancellationToken));
        var failed = FindFailed(lines);
        if (failed.FindAll(failure => !failure.OnlyWarns) is [var first, ..] binding)
        {
            var found = ShortList.Sentences([.. binding.Select(failure => failure.Text)], Named);
            return !asked.IsAfter(_started, s_patience)
                ? Verdict.Waiting(found, first.Node)
                : Verdict.Failed(found, first.Node, FailureReason.Unfit) with
                {
                    Fix = "'slipway verify' shows the details; fix the cause, then run the same command again",
                };
        }

        // Components that this run just started may need a moment. The pods of a dead node do not come by waiting.
        var isWhole = latest.Cluster.LostNodes.Count == 0;
        if (failed.Count > 0 && isWhole && !effects.Done.IsEmpty && !asked.IsAfter(_started, clock.Options.CheckupTime))
        {
            return Verdict.Waiting(ShortList.Sentences([.. failed.Select(failure => failure.Text)], Named));
        }

        foreach (var failure in failed)
        {
            log.Notice(failure.Text, warning: true);
        }

        var unanswered = DescribeUnanswered(lines.SelectMany(weighed => weighed.Line.Proofs));
        if (unanswered.Count == 0)
        {
            return Verdict.Met;
        }

        log.Notice($"could not check Cilium and Hubble: {ShortList.Sentences(unanswered, Named)}; run 'slipway verify'", warning: true);
        return Verdict.Skipped("unknown");
    }

    /// <summary>Names each command once, with its first error: several criteria read the same answer.</summary>
    private static List<string> DescribeUnanswered(IEnumerable<Proof> proofs) =>
        [
            .. from proof in proofs
            where proof.IsUnanswered
            group proof by proof.Command into same
            let nodes = same.SelectMany(proof => proof.Nodes).Distinct().ToList()
            select $"'{same.Key}' failed{(nodes.Count > 0 ? $" on {ShortList.Names(nodes, Named)}" : "")} ({same.First().Value})",
        ];

    private async Task<List<(EvidenceLine Line, Weight Weight)>> WeighAsync(CancellationToken cancellationToken)
    {
        var agents = await new AgentPods(kubernetes, latest).FindAsync(desired.NodesInScope, cancellationToken);
        var answers = await EvidenceGatherer.AskAsync(kubernetes, desired, latest, agents, cancellationToken);
        var mayLackPods =
            latest.Cluster.Nodes?.Any(node => !node.Ready) == true
            || latest.Cluster.ReleaseDrift is { Edits.Count: > 0 }
            || !CiliumStatus.TakesOrdinaryPods(desired);
        // Another owner chooses Cilium's features. OwnerCheck has those that Slipway needs.
        var isForeign = latest.Cluster.Release?.Owner is not null;
        return
        [
            .. CriteriaList
                .Weigh(answers with { MayLackPods = mayLackPods })
                .Select(weighed => isForeign && weighed.Line.Id != "cilium.healthy" ? (weighed.Line, Weight.Warns) : weighed),
        ];
    }

    private static List<(bool OnlyWarns, string? Node, string Text)> FindFailed(List<(EvidenceLine Line, Weight Weight)> lines) =>
        [
            .. from weighed in lines
            from proof in weighed.Line.Proofs
            where proof.Outcome == EvidenceOutcome.Failed
            let nodes = proof.Nodes.Count > 0 ? $"{string.Join(", ", proof.Nodes)}: " : ""
            select (
                weighed.Weight == Weight.Warns,
                proof.Nodes.Count > 0 ? proof.Nodes[0] : null,
                $"{nodes}'{weighed.Line.Asked}' is not so: {proof.Value}; {proof.Fix}"
            ),
        ];
}
