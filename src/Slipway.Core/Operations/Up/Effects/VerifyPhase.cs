using Slipway.Core.Cilium.Effects;
using Slipway.Core.Configs.Effects;
using Slipway.Core.ControlPlane.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Reporting;
using Slipway.Core.Rollouts;
using Slipway.Core.Upgrades;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Doctor.Effects;

/// <summary>
/// The last phase of 'up'. It observes the cluster again and verifies, in order, that the plan is empty and every node is ready, that the
/// checks of 'slipway doctor' pass, that the criteria of 'slipway verify' that need no probe pods hold, and that validators vote.
/// </summary>
internal sealed class VerifyPhase(
    FactGatherer facts,
    KubernetesFacts kubernetes,
    EndpointCheck endpoint,
    ReplacedNetworking replaced,
    OwnerCheck owner,
    PoliciesInForce policies,
    FilterConditions filter,
    CheckupConditions checkups,
    MountedVolumes volumes,
    ManifestsAppliedCheck manifests,
    VerifyCriteriaCondition criteria,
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
            UpPhases.Gatherer(run),
            KubernetesFacts.For(run),
            EndpointCheck.For(run),
            ReplacedNetworking.For(run),
            OwnerCheck.For(run),
            PoliciesInForce.For(run),
            FilterConditions.For(run),
            CheckupConditions.For(run),
            MountedVolumes.For(run),
            ManifestsAppliedCheck.For(run),
            VerifyCriteriaCondition.For(run),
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

    public override Verification Verify()
    {
        var timeout = clock.Options.VerifyTimeout;
        var converged = VerifyConverged(ObserveAndEvaluateAsync);

        // Volumes are checked this late so that one broken disk does not delay etcd, Cilium or the network policies.
        var endpointsAndVolumes = new Verification([.. policies.CreateForAllEndpoints(), .. volumes.Create()], timeout);
        var nodeCheckups = checkups.CreateForAll();
        var network = new Verification(
            [.. criteria.Create(), .. connected.Create(), .. CreateEffectsOfConfigs()],
            connected.Patience + timeout
        )
        {
            Then = votes.Verify(),
        };
        return converged with { Then = endpointsAndVolumes with { Then = nodeCheckups with { Then = network } } };
    }

    /// <summary>Returns the conditions for a caller that has just gathered all facts, which are not gathered again.</summary>
    /// <param name="examine">True to include the node checks of 'slipway doctor'; false if the caller runs them itself.</param>
    public Verification VerifyObserved(bool examine)
    {
        var converged = VerifyConverged(_ => Task.FromResult(EvaluateObserved()));
        var effectsOfConfigs = new Verification([.. CreateEffectsOfConfigs()], clock.Options.VerifyTimeout);
        return converged with { Then = effectsOfConfigs with { Then = examine ? checkups.CreateForAll() : null } };
    }

    /// <summary>Returns the conditions that must hold even while changes are pending.</summary>
    public Verification VerifyLive(Plan pending) =>
        new([.. owner.Create(), .. pending.HasBlockingUnknown ? [] : policies.CreateForLive(pending)], clock.Options.VerifyTimeout);

    private Verification VerifyConverged(Func<CancellationToken, Task<Verdict>> evaluate) =>
        new(
            [
                new Condition("no pending changes, and all nodes are ready", null, evaluate) { IsCostly = true },
                endpoint.Condition,
                replaced.IsGone(),
                .. owner.Create(),
                .. policies.Create(),
                .. filter.Create(),
            ],
            clock.Options.VerifyTimeout
        );

    /// <summary>
    /// Creates the checks for settings that Talos accepts even if they have no effect. A run that is limited to selected steps skips these
    /// checks.
    /// </summary>
    private IEnumerable<Condition> CreateEffectsOfConfigs() =>
        desired.Steps is null ? manifests.Create().Prepend(new("the kubelets run the version of the spec", null, CheckKubeletsAsync)) : [];

    private async Task<Verdict> CheckKubeletsAsync(CancellationToken cancellationToken)
    {
        // A kubelet that has just restarted may have been observed with its previous version.
        if (KubeletVersions.Evaluate(desired, latest.Cluster).State == ConditionState.Waiting)
        {
            await kubernetes.ObserveAsync(cancellationToken);
        }

        return KubeletVersions.Evaluate(desired, latest.Cluster);
    }

    private async Task<Verdict> ObserveAndEvaluateAsync(CancellationToken cancellationToken)
    {
        await facts.ObserveAllAsync(cancellationToken);
        return EvaluateObserved(ThrowIfEditedDuringRun);
    }

    /// <summary>Requests a new plan if someone has edited a node that this run did not change. That is not a failure of the run.</summary>
    private void ThrowIfEditedDuringRun(PlannedAction pending)
    {
        var isConfigChange = pending.Phase is PhaseIds.FirewallRules or PhaseIds.ControlPlanes or PhaseIds.Workers;
        if (isConfigChange && effects.Done.All(done => done.Node != pending.Node))
        {
            effects.ThrowIfUncovered(pending);
        }
    }

    /// <summary>Checks that the current facts give an empty plan, and that every node is ready.</summary>
    /// <param name="onPending">Called for each pending change before it is reported.</param>
    private Verdict EvaluateObserved(Action<PlannedAction>? onPending = null)
    {
        var observed = latest.Snapshot();
        foreach (var node in desired.ActiveNodes)
        {
            if (observed.Nodes.TryGetValue(node.Name, out var seen))
            {
                // A machine that was replaced during the run must fail it, even if that machine looks ready.
                NodeConnector.Identify(node, seen);
            }
        }

        var plan = Planner.Plan(desired, observed);
        if (plan.HasBlockingUnknown)
        {
            return EvaluateUnknownParts(plan, observed);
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

        return FindMissingKernelArguments(observed) ?? EvaluateReadiness(observed);
    }

    private static Verdict EvaluateUnknownParts(Plan plan, ObservedState observed)
    {
        var reason = $"unknown: {string.Join("; ", plan.Unknown.Take(3))}";
        var unknownNode = plan
            .Unknown.Select(part => part.Node is { } name ? observed.Nodes.GetValueOrDefault(name) : null)
            .FirstOrDefault(node => node is not null);

        // By now every node has a certificate from the cluster's CA, so waiting does not fix an authentication error.
        return unknownNode?.Failure is { Reason: FailureReason.UntrustedPeer or FailureReason.PermissionDenied } failure
            ? Verdict.Failed(reason, unknownNode.Name, failure.Reason)
            : Verdict.Waiting(reason, unknownNode?.Name, unknownNode?.Failure?.Reason);
    }

    /// <summary>Fails the run if a node lacks a kernel argument of the spec. No change is pending, so waiting would not help.</summary>
    private Verdict? FindMissingKernelArguments(ObservedState observed)
    {
        var missing = desired
            .NodesInScope.Select(node => KernelArgumentCheck.Describe(desired.Spec, node, observed.Nodes[node.Name]))
            .OfType<string>()
            .ToList();
        if (missing.Count == 0)
        {
            return null;
        }

        var first = desired.NodesInScope.First(node =>
            KernelArgumentCheck.Missing(desired.Spec, node, observed.Nodes[node.Name]).Count > 0
        );
        return Verdict.Failed(string.Join("; ", missing)) with { Step = ImageFixes.Correct(first.Name) };
    }

    private Verdict EvaluateReadiness(ObservedState observed)
    {
        var waiting = desired
            .NodesInScope.Select(node => observed.Nodes.GetValueOrDefault(node.Name))
            .OfType<NodeObservation>()
            .Where(node => node is not { Mode: NodeMode.Configured, Stage: NodeStage.Running, Ready: true })
            .OrderBy(node => node.Name, StringComparer.Ordinal)
            .ToList();
        if (waiting.Count == 0)
        {
            return Verdict.Met;
        }

        var states = waiting.Take(3).Select(node => $"{node.Name} is {NodeDescription.Describe(node)}");
        return Verdict.Waiting(string.Join("; ", states), waiting[0].Name, waiting[0].Failure?.Reason);
    }
}
