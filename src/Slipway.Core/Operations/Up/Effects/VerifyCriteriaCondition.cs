using Slipway.Core.Cilium;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Evidence.Effects;

/// <summary>
/// The condition that no criterion of 'slipway verify' fails, except those that need probe pods. If a query fails, the run warns and
/// continues, and reports the condition as skipped rather than met.
/// </summary>
internal sealed class VerifyCriteriaCondition(
    ICluster kubernetes,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
)
{
    private const int MaxListed = 5;

    /// <summary>
    /// How long failed criteria may take to recover. A Cilium agent's controllers retry after a start or reboot, and Hubble Relay backs off
    /// for up to 144 s.
    /// </summary>
    private static readonly TimeSpan s_recoveryTimeout = TimeSpan.FromMinutes(3);

    private Moment? _started;

    public static VerifyCriteriaCondition For(RunContext run) =>
        new(run.Kubernetes, run.Wanted, run.Facts, run.Effects, run.Log, run.Clock);

    /// <summary>Returns no condition if Cilium is outside the run's scope, because changes to its values may still be pending.</summary>
    public IEnumerable<Condition> Create() =>
        desired.Concerns(CiliumPlanner.Target)
            ? [new Condition("Cilium and Hubble are checked by the criteria of 'slipway verify'", null, CheckAsync) { IsCostly = true }]
            : [];

    private async Task<Verdict> CheckAsync(CancellationToken cancellationToken)
    {
        _started ??= clock.Now;
        var (lines, asked) = await clock.AskAsync(() => EvaluateAsync(cancellationToken));
        var failed = FindFailed(lines);
        var errors = failed.FindAll(failure => !failure.OnlyWarns);
        if (errors.Count > 0)
        {
            var found = ShortList.Sentences([.. errors.Select(failure => failure.Text)], MaxListed);
            if (!asked.IsAfter(_started, s_recoveryTimeout))
            {
                return Verdict.Waiting(found, errors[0].Node);
            }

            return Verdict.Failed(found, errors[0].Node, FailureReason.Unfit) with
            {
                Fix = "'slipway verify' shows the details; fix the cause, then run the same command again",
            };
        }

        // Components that this run has just started may need a moment, but waiting does not bring back the pods of a lost node.
        var mayRecover = latest.Cluster.LostNodes.Count == 0 && !effects.Done.IsEmpty;
        if (failed.Count > 0 && mayRecover && !asked.IsAfter(_started, clock.Options.CheckupTime))
        {
            return Verdict.Waiting(ShortList.Sentences([.. failed.Select(failure => failure.Text)], MaxListed));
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

        log.Notice($"could not check Cilium and Hubble: {ShortList.Sentences(unanswered, MaxListed)}; run 'slipway verify'", warning: true);
        return Verdict.Skipped("unknown");
    }

    /// <summary>Describes each failed command once, with its first error, because several criteria share one command's output.</summary>
    private static List<string> DescribeUnanswered(IEnumerable<Proof> proofs) =>
        [
            .. from proof in proofs
            where proof.IsUnanswered
            group proof by proof.Command into same
            let nodes = same.SelectMany(proof => proof.Nodes).Distinct().ToList()
            select $"'{same.Key}' failed{(nodes.Count > 0 ? $" on {ShortList.Names(nodes, MaxListed)}" : "")} ({same.First().Value})",
        ];

    private async Task<List<(EvidenceLine Line, FailureImpact Weight)>> EvaluateAsync(CancellationToken cancellationToken)
    {
        var agents = await new AgentPods(kubernetes, latest).FindAsync(desired.NodesInScope, cancellationToken);
        var answers = await EvidenceGatherer.AskAsync(kubernetes, desired, latest, agents, cancellationToken);
        var mayLackPods =
            latest.Cluster.Nodes?.Any(node => !node.Ready) == true
            || latest.Cluster.ReleaseDrift is { Edits.Count: > 0 }
            || !CiliumStatus.TakesOrdinaryPods(desired);
        // If another tool manages Cilium, failed feature criteria are only warnings. OwnerCheck verifies the features that Slipway
        // requires.
        var isManagedExternally = latest.Cluster.Release?.Owner is not null;
        return
        [
            .. CriteriaList
                .Weigh(answers with { MayLackPods = mayLackPods })
                .Select(weighed =>
                    isManagedExternally && weighed.Line.Id != "cilium.healthy" ? (weighed.Line, FailureImpact.Warns) : weighed
                ),
        ];
    }

    private static List<FailedProof> FindFailed(List<(EvidenceLine Line, FailureImpact Weight)> lines) =>
        [
            .. from weighed in lines
            from proof in weighed.Line.Proofs
            where proof.Outcome == EvidenceOutcome.Failed
            let nodes = proof.Nodes.Count > 0 ? $"{string.Join(", ", proof.Nodes)}: " : ""
            select new FailedProof(
                OnlyWarns: weighed.Weight == FailureImpact.Warns,
                proof.Nodes.Count > 0 ? proof.Nodes[0] : null,
                $"{nodes}'{weighed.Line.Asked}' is not so: {proof.Value}; {proof.Fix}"
            ),
        ];

    private sealed record FailedProof(bool OnlyWarns, string? Node, string Text);
}
