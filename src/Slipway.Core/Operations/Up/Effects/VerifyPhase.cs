using Slipway.Core.Cilium;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Configs.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Upgrades;

namespace Slipway.Core.Doctor.Effects;

/// <summary>
/// Observes everything once more: the plan must be empty and every node must report that it is ready;
/// then the doctor's list must find nothing that fails. Findings of 'slipway verify' that need no probe pods become warnings.
/// </summary>
internal sealed class VerifyPhase(
    FactGatherer facts,
    ReplacedNetworking replaced,
    PoliciesInForce policies,
    FilterConditions filter,
    CheckupConditions checkups,
    MountedVolumes volumes,
    BootstrapFile bootstrap,
    ICluster kubernetes,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
) : Phase
{
    public static VerifyPhase For(RunContext run) =>
        new(
            DayZero.Gatherer(run),
            ReplacedNetworking.For(run),
            PoliciesInForce.For(run),
            FilterConditions.For(run),
            CheckupConditions.For(run),
            MountedVolumes.For(run),
            new(run.Folder),
            run.Kubernetes,
            run.Wanted,
            run.Facts,
            run.Effects,
            run.Log,
            run.Clock
        );

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        bootstrap.EndDayZero();
        return Task.CompletedTask;
    }

    public override Verification Verify() =>
        Verify(ObserveAndJudgeAsync) with
        {
            // Last but for the checkup, so that one broken disk holds up neither etcd nor Cilium nor policies.
            Then = new Verification(volumes.Create(), clock.Options.VerifyTimeout)
            {
                Then = new Verification([.. checkups.CreateForAll().Conditions, .. WarnOfEvidence()], clock.Options.VerifyTimeout),
            },
        };

    /// <summary>For somebody who has just observed everything.</summary>
    /// <param name="examine">False for somebody who examines the nodes by himself.</param>
    public Verification VerifyObserved(bool examine) =>
        Verify(_ => Task.FromResult(JudgeObserved())) with
        {
            Then = examine ? checkups.CreateForAll() : null,
        };

    /// <summary>Conditions that hold also while changes are pending.</summary>
    public Verification VerifyLive(Plan pending) => new([.. policies.CreateForLive(pending)], clock.Options.VerifyTimeout);

    private Verification Verify(Func<CancellationToken, Task<Verdict>> judge) =>
        new(
            [
                new Condition("no pending changes, and all nodes are ready", null, judge),
                replaced.IsGone(),
                .. policies.Create(),
                .. filter.Create(),
            ],
            clock.Options.VerifyTimeout
        );

    private async Task<Verdict> ObserveAndJudgeAsync(CancellationToken cancellationToken)
    {
        await facts.ObserveAllAsync(cancellationToken);
        return JudgeObserved();
    }

    /// <summary>Whether the plan from here is empty and every node reports that it is ready.</summary>
    private Verdict JudgeObserved()
    {
        var observed = latest.Snapshot();
        foreach (var node in desired.Spec.Nodes)
        {
            if (observed.Nodes.TryGetValue(node.Name, out var seen))
            {
                // A machine that was swapped under the run is no success, though it may look ready.
                NodeConnector.Identify(node, seen);
            }
        }

        var plan = Planner.Plan(desired, observed);
        if (plan.HasBlockingUnknown)
        {
            var reason = $"unknown: {string.Join("; ", plan.Unknown.Take(3))}";
            var silent = plan
                .Unknown.Select(part => part.Node is { } name ? observed.Nodes.GetValueOrDefault(name) : null)
                .FirstOrDefault(node => node is not null);

            // By now every node has its certificate from the cluster's CA: another one does not pass by waiting.
            return silent?.Failure is { Reason: FailureReason.UntrustedPeer or FailureReason.PermissionDenied } failure
                ? Verdict.Failed(reason, silent.Name, failure.Reason)
                : Verdict.Waiting(reason, silent?.Name, silent?.Failure?.Reason);
        }

        if (plan.ChangesCluster)
        {
            return Verdict.Waiting(
                $"pending: {string.Join("; ", plan.Actions.Take(3).Select(action => $"{action.Target}: {action.Summary}"))}"
            );
        }

        var missing = desired
            .NodesInScope.Select(node => KernelArgumentCheck.Describe(desired.Spec, node, observed.Nodes[node.Name]))
            .OfType<string>()
            .ToList();
        if (missing.Count > 0)
        {
            // All else is done: what an operator asked for and did not get must not pass for success.
            return Verdict.Failed(string.Join("; ", missing));
        }

        var waiting = desired
            .NodesInScope.Select(node => observed.Nodes.GetValueOrDefault(node.Name))
            .OfType<NodeObservation>()
            .Where(node => !(node is { Mode: NodeMode.Configured, Stage: NodeStage.Running, Ready: true }))
            .OrderBy(node => node.Name, StringComparer.Ordinal)
            .ToList();
        return waiting.Count == 0
            ? Verdict.Met
            : Verdict.Waiting(
                string.Join("; ", waiting.Take(3).Select(node => $"{node.Name} is {NodeDescription.Describe(node)}")),
                waiting[0].Name,
                waiting[0].Failure?.Reason
            );
    }

    /// <summary>
    /// The criteria of 'slipway verify' that need no probe pods; none for a run that leaves Cilium alone. One that fails is a warning:
    /// the cluster works, but not as it was asked for.
    /// </summary>
    private IEnumerable<Condition> WarnOfEvidence()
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
