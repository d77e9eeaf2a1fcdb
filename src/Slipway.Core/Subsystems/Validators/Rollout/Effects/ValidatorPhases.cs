using System.Text.Json.Nodes;

namespace Slipway.Core.Validators.Effects;

/// <summary>Applies the actions that <see cref="ValidatorPlanner"/> plans for StatefulSets, Services and identities.</summary>
internal sealed class ValidatorsPhase(
    ValidatorStage stage,
    ValidatorFacts facts,
    IdentitySwitch identities,
    NextPodCheck successors,
    StatefulSetWriter writer,
    ICluster kubernetes,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunClock clock
) : Phase
{
    public static ValidatorsPhase For(RunContext run, ValidatorStage stage) =>
        new(
            stage,
            ValidatorFacts.For(run),
            IdentitySwitch.For(run),
            NextPodCheck.For(run),
            StatefulSetWriter.For(run),
            run.Kubernetes,
            run.Wanted,
            run.Facts,
            run.Effects,
            run.Clock
        );

    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        if (desired.Spec.Validators.Count == 0 || desired.Scope is not null)
        {
            return;
        }

        await (stage == ValidatorStage.BeforeNodes ? facts.TryObserveAsync(cancellationToken) : facts.AwaitAsync(cancellationToken));
        if (stage == ValidatorStage.Identities && latest.Cluster.Pairs!.Any(IsUndecided))
        {
            await AwaitRecordsAsync(cancellationToken);
        }
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        await ChangeAsync(actions, cancellationToken);

        // Check this last, so that one validator's missing Secret blocks no other work. Rollbacks and the daemon's individual repairs skip
        // the check.
        if (stage == ValidatorStage.Identities && desired is { Steps: null, FormerValidators: null })
        {
            ThrowIfIdentityIsMissing();
        }
    }

    /// <summary>True if no holder is visible, and a pod that may be the holder is still expected to respond.</summary>
    private bool IsUndecided(PairObservation pair)
    {
        if (pair is not { HasSecret: true, MissingIdentity: null, HasHadHolder: true, Voter: null, Recorded: null })
        {
            return false;
        }

        // A stopped pod will not respond, and neither will a pod on a node that the run has skipped.
        var unresponsive = pair.Members.Where(member => member.Problem is not null).Select(member => member.Node).ToList();
        return unresponsive.Count > 0
            && !pair.Members.Any(member => member.IsStopped)
            && !desired.LeftOut.Any(node => unresponsive.Contains(node.Name));
    }

    private Task AwaitRecordsAsync(CancellationToken cancellationToken)
    {
        return clock.RetryUntilAsync(clock.Options.ReadyTimeout, FindUnresponsiveAsync, TimedOut, cancellationToken);

        async Task<string?> FindUnresponsiveAsync(CancellationToken token)
        {
            await facts.AwaitAsync(token);
            var members = latest.Cluster.Pairs!.Where(IsUndecided).SelectMany(pair => pair.Members);
            var unresponsive = members.FirstOrDefault(member => member.Problem is not null);
            return unresponsive is null ? null : $"{unresponsive.Node}: {unresponsive.Problem}";
        }

        SlipwayException TimedOut(string found) =>
            new(FailureReason.TimedOut, "no node is seen to have a staked identity, and a pod cannot be asked")
            {
                Found = found,
                Step = new(
                    "'slipway validator status' shows the pods; to give the identity to a node that runs, run",
                    AdvisedCommand.Switch(latest.Cluster.Pairs!.First(IsUndecided).Name, target: null)
                ),
            };
    }

    private void ThrowIfIdentityIsMissing()
    {
        foreach (var (_, pair) in ValidatorPlanner.Pairs(desired, latest.Snapshot()))
        {
            if (pair.MissingIdentity is { } missing)
            {
                throw new SlipwayException(FailureReason.Preflight, $"{pair.Name} has no identity: {missing.Cause}")
                {
                    Step = missing.Step,
                };
            }
        }
    }

    private async Task ChangeAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (actions.Count == 0)
        {
            return;
        }

        var observed = latest.Snapshot();
        var sets = ValidatorPlanner.Sets(desired, observed).ToDictionary(set => $"{set.Wanted.Id}");
        var pairs = ValidatorPlanner.Pairs(desired, observed).ToDictionary(one => ValidatorObjects.TargetOf(one.Validator.Name));
        var services = pairs.Values.ToDictionary(one => $"{RpcService.IdOf(one.Validator)}");
        var members = pairs.Values.SelectMany(one => one.Pair.Members).ToList();
        if (actions.Any(action => sets.ContainsKey(action.Target)))
        {
            await successors.PrepareChangesAsync(desired, observed, cancellationToken);
        }

        foreach (var action in actions)
        {
            await (
                sets.TryGetValue(action.Target, out var set)
                    ? writer.ApplyAsync(set, action, cancellationToken)
                    : effects.EffectAsync(action, () => CarryOutAsync(action))
            );
        }

        Task CarryOutAsync(PlannedAction action)
        {
            if (services.TryGetValue(action.Target, out var served))
            {
                return WriteServiceAsync(served.Validator, served.Pair.Service, cancellationToken);
            }

            if (pairs.TryGetValue(action.Target, out var one))
            {
                return action.Kind == ActionKind.Update
                    ? identities.SettleAsync(one.Validator, action.Intent, cancellationToken)
                    : GiveAsync(one.Validator, one.Pair, cancellationToken);
            }

            return kubernetes.DeleteAsync(members.First(member => $"{member.Set.Id}" == action.Target).Set.Id, cancellationToken);
        }
    }

    private async Task GiveAsync(ValidatorSpec validator, PairObservation pair, CancellationToken cancellationToken)
    {
        var target = Handover.ChooseTarget(pair, validator.Nodes);
        if (pair.On(target) is { Set: var set } && desired.ActiveNodes.FirstOrDefault(node => node.Name == target) is { } taker)
        {
            await successors.ThrowIfStuckAsync(taker, set, cancellationToken);
        }

        await identities.GiveAsync(validator, target, cancellationToken);
    }

    private Task WriteServiceAsync(ValidatorSpec validator, JsonObject? live, CancellationToken cancellationToken)
    {
        var wanted = RpcService.Create(validator, desired.Spec.Policies);
        return (validator.HasRpcService, live) switch
        {
            (false, _) => kubernetes.DeleteAsync(wanted.Id, cancellationToken),
            (true, null) => kubernetes.ApplyAsync(wanted, cancellationToken),
            (true, { } service) => kubernetes.PatchAsync(
                wanted.Id,
                RpcService.CreatePatch(wanted, service),
                dryRun: false,
                cancellationToken
            ),
        };
    }
}

internal enum ValidatorStage
{
    /// <summary>Does not wait for the Kubernetes API, which may not exist yet.</summary>
    BeforeNodes,

    Objects,

    /// <summary>Also waits until newly created pods report their holder records.</summary>
    Identities,
}
