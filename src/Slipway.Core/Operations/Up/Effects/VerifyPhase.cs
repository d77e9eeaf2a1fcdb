using Slipway.Core.Cilium.Effects;
using Slipway.Core.Configs.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Rollouts;
using Slipway.Core.Upgrades;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Doctor.Effects;

/// <summary>
/// Observes everything once more: the plan must be empty and every node must report that it is ready;
/// then the doctor's list must find nothing that fails, nor the criteria of 'slipway verify' that need no probe pods.
/// Last, validators must vote.
/// </summary>
internal sealed class VerifyPhase(
    FactGatherer facts,
    EndpointCheck endpoint,
    ReplacedNetworking replaced,
    OwnerCheck owner,
    PoliciesInForce policies,
    FilterConditions filter,
    CheckupConditions checkups,
    MountedVolumes volumes,
    CriteriaHold criteria,
    NodesConnected connected,
    VoteConditions votes,
    BootstrapFile bootstrap,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunClock clock
) : Phase
{
    public static VerifyPhase For(RunContext run) =>
        new(
            DayZero.Gatherer(run),
            EndpointCheck.For(run),
            ReplacedNetworking.For(run),
            OwnerCheck.For(run),
            PoliciesInForce.For(run),
            FilterConditions.For(run),
            CheckupConditions.For(run),
            MountedVolumes.For(run),
            CriteriaHold.For(run),
            NodesConnected.For(run),
            VoteConditions.For(run),
            new(run.Folder),
            run.Wanted,
            run.Facts,
            run.Effects,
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
            Then = new Verification([.. policies.CreateForAllEndpoints(), .. volumes.Create()], clock.Options.VerifyTimeout)
            {
                Then = checkups.CreateForAll() with
                {
                    Then = new Verification([.. criteria.Create(), .. connected.Create()], connected.Patience + clock.Options.VerifyTimeout)
                    {
                        Then = votes.Verify(),
                    },
                },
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
    public Verification VerifyLive(Plan pending) =>
        new([.. owner.Create(), .. pending.HasBlockingUnknown ? [] : policies.CreateForLive(pending)], clock.Options.VerifyTimeout);

    private Verification Verify(Func<CancellationToken, Task<Verdict>> judge) =>
        new(
            [
                new Condition("no pending changes, and all nodes are ready", null, judge) { IsCostly = true },
                endpoint.Condition,
                replaced.IsGone(),
                .. owner.Create(),
                .. policies.Create(),
                .. filter.Create(),
            ],
            clock.Options.VerifyTimeout
        );

    private async Task<Verdict> ObserveAndJudgeAsync(CancellationToken cancellationToken)
    {
        await facts.ObserveAllAsync(cancellationToken);
        return JudgeObserved(action =>
        {
            // Somebody has edited a node that this run left alone. That asks for a new plan, and is no failure of the run.
            if (action.Phase is PhaseIds.ControlPlanes or PhaseIds.Workers && effects.Done.All(done => done.Node != action.Node))
            {
                effects.ThrowIfUncovered(action);
            }
        });
    }

    /// <summary>Whether the plan from here is empty and every node reports that it is ready.</summary>
    /// <param name="onPending">Sees each pending change first.</param>
    private Verdict JudgeObserved(Action<PlannedAction>? onPending = null)
    {
        var observed = latest.Snapshot();
        foreach (var node in desired.ActiveNodes)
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
            foreach (var action in plan.Actions)
            {
                onPending?.Invoke(action);
            }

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
            var first = desired.NodesInScope.First(node =>
                KernelArgumentCheck.Missing(desired.Spec, node, observed.Nodes[node.Name]).Count > 0
            );
            return Verdict.Failed(string.Join("; ", missing)) with { Step = ImageFixes.Correct(first.Name) };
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
}
