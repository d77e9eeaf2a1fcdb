using Slipway.Core.Cilium;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;

namespace Slipway.Core.Evidence.Effects;

/// <summary>
/// The criteria of 'slipway verify' that need no probe pods, at the end of a run. One that fails is a warning: the cluster works, but not
/// as it was asked for.
/// </summary>
internal sealed class EvidenceWarnings(
    ICluster kubernetes,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
)
{
    public static EvidenceWarnings For(RunContext run) => new(run.Kubernetes, run.Wanted, run.Facts, run.Effects, run.Log, run.Clock);

    /// <summary>Empty for a run that leaves Cilium alone.</summary>
    public IEnumerable<Condition> Create()
    {
        if (desired.Concerns(CiliumPlanner.Target))
        {
            long? started = null;
            yield return new Condition("Cilium and Hubble are checked by the criteria of 'slipway verify'", null, CheckAsync);

            async Task<Verdict> CheckAsync(CancellationToken cancellationToken)
            {
                // From before the first check: after a slow one, the wait would outlast the phase and turn a warning into a timeout.
                started ??= clock.Time.GetTimestamp();
                var failed = await FindFailedAsync(cancellationToken);
                // Components that this run just started may need a moment; in a cluster that it did not touch nothing gets better by
                // waiting.
                if (failed.Count > 0 && !effects.Done.IsEmpty && clock.Time.GetElapsedTime(started.Value) < clock.Options.CheckupTime)
                {
                    return Verdict.Waiting(string.Join("; ", failed));
                }

                foreach (var warning in failed)
                {
                    log.Notice(warning, warning: true);
                }

                return Verdict.Met;
            }
        }
    }

    private async Task<List<string>> FindFailedAsync(CancellationToken cancellationToken)
    {
        var agents = await new AgentPods(kubernetes, latest).FindAsync(desired.NodesInScope, cancellationToken);
        var answers = await EvidenceGatherer.AskAsync(kubernetes, desired, latest, agents, cancellationToken);
        return
        [
            .. from line in CriteriaList.Evaluate(answers)
            from proof in line.Proofs
            where proof.Outcome == EvidenceOutcome.Failed
            let nodes = proof.Nodes.Count > 0 ? $"{string.Join(", ", proof.Nodes)}: " : ""
            select $"{nodes}'{line.Asked}' is not so: {proof.Value}; {proof.Fix}",
        ];
    }
}
