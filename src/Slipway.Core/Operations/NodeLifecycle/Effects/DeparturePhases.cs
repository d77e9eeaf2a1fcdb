namespace Slipway.Core.Leaving.Effects;

/// <summary>The phases of one leaving node. <see cref="DeparturePlanner"/> plans them; <see cref="DepartureSteps"/> runs them.</summary>
internal static class DeparturePhases
{
    /// <param name="before">The spec that still contains all leaving nodes.</param>
    /// <param name="wanted">The spec without the nodes that leave permanently.</param>
    public static IEnumerable<PhaseDefinition> Create(Departure departure, ClusterSpec before, ClusterSpec wanted)
    {
        var name = departure.Node.Name;
        yield return new("look", $"Find {name}", Planner: null, run => new StepPhase(observe: Steps(run).CheckAsync));

        if (!departure.SkipsDrain)
        {
            yield return Define(DeparturePlanner.DrainId, $"Drain {name}", steps => new(apply: steps.DrainAsync));
        }
        else if (HasVotingValidator(departure))
        {
            yield return new("restart-window", $"Wait until the validator of {name} may stop", Planner: null, run =>
                CreateValidatorWait(Steps(run))
            );
        }

        yield return Define(DeparturePlanner.EtcdId, $"Take {name} out of etcd", steps =>
            new(observe: steps.ObserveMembersAsync, apply: steps.LeaveEtcdAsync)
        );
        yield return Define(DeparturePlanner.ResetId, $"Wipe {name}", steps => new(apply: steps.ResetAsync));

        if (departure.IsRemoved)
        {
            yield return Define(DeparturePlanner.ValidatorId, $"Delete the validator of {name}, if it has one", steps =>
                new(apply: steps.DeleteValidatorsAsync)
            );
        }

        yield return Define(DeparturePlanner.DeleteId, $"Delete {name} from Kubernetes", steps =>
            new(observe: steps.ObserveKubernetesAsync, apply: steps.DeleteNodeAsync)
        );

        DepartureSteps Steps(RunContext run) => DepartureSteps.For(run, departure, before, wanted);

        PhaseDefinition Define(string id, string title, Func<DepartureSteps, StepPhase> createPhase)
        {
            var plan = DeparturePlanner.Steps.Single(step => step.Id == id).Plan;
            return new(id, title, (_, observed) => plan(departure, observed), run => createPhase(Steps(run)));
        }
    }

    public static PhaseDefinition WriteSpec(SpecEdit edit) =>
        new(
            LeavingRun.SpecId,
            "Write the spec",
            (_, _) => [edit.Describe()],
            run => new StepPhase(apply: (actions, _) => WriteAsync(run, edit, actions))
        );

    /// <summary>Creates a phase that ends the run with this failure.</summary>
    public static PhaseDefinition Fail(SlipwayException failure) =>
        new(PhaseIds.Preflight, "Preflight", Planner: null, _ => new StepPhase(observe: _ => Task.FromException(failure)));

    private static bool HasVotingValidator(Departure departure) =>
        departure.Node.Client.Votes() || departure.Validators?.Any(validator => validator.Votes) == true;

    private static StepPhase CreateValidatorWait(DepartureSteps steps) => new(apply: (_, token) => steps.AwaitValidatorAsync(token));

    private static async Task WriteAsync(RunContext run, SpecEdit edit, IReadOnlyList<PlannedAction> actions)
    {
        foreach (var action in actions)
        {
            await run.Effects.EffectAsync(action, () =>
            {
                edit.Write();
                return Task.CompletedTask;
            });
        }
    }

    private sealed class StepPhase(
        Func<CancellationToken, Task>? observe = null,
        Func<IReadOnlyList<PlannedAction>, CancellationToken, Task>? apply = null
    ) : Phase
    {
        public override Task ObserveAsync(CancellationToken cancellationToken) => observe?.Invoke(cancellationToken) ?? Task.CompletedTask;

        public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) =>
            apply?.Invoke(actions, cancellationToken) ?? Task.CompletedTask;
    }
}
