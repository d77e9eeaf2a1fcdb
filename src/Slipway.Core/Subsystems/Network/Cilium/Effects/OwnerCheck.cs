namespace Slipway.Core.Cilium.Effects;

/// <summary>Checks that a Cilium installation managed by another tool has the values that the spec needs.</summary>
internal sealed class OwnerCheck(DesiredState desired, IFacts latest, EffectRecorder effects, RunOptions options)
{
    public static OwnerCheck For(RunContext run) => new(run.Wanted, run.Facts, run.Effects, run.Options);

    /// <summary>
    /// Creates the condition that checks Cilium's values. Returns none for a repair by the daemon or a run on selected nodes, because
    /// neither is responsible for these values.
    /// </summary>
    public IEnumerable<Condition> Create() =>
        latest.Cluster.Release?.Owner is not null && options.Supervisor is null && desired.Concerns(CiliumPlanner.Target)
            ? [new Condition("Cilium has the values that the spec needs", null, _ => Task.FromResult(Judge()))]
            : [];

    private Verdict Judge() =>
        OwnerRules.FindProblem(desired, latest.Cluster, effects.Done.Any(done => done.Phase == PhaseIds.Cilium)) is { } problem
            ? Verdict.Failed(problem, cause: FailureReason.Unfit) with
            {
                Fix = "the run's other changes are made; 'slipway cilium diff' shows when Cilium has the values",
            }
            : Verdict.Met;
}
