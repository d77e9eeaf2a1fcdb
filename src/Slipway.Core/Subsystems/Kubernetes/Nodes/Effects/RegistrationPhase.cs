namespace Slipway.Core.Registration.Effects;

/// <summary>
/// Restarts kubelets whose Node object was deleted. Runs before upgrades, which cannot drain a node that Kubernetes does not know.
/// </summary>
internal sealed class RegistrationPhase(
    ITalosFleet fleet,
    KubernetesFacts facts,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunClock clock
) : Phase
{
    public static RegistrationPhase For(RunContext run) =>
        new(run.Ports.Fleet, KubernetesFacts.For(run), run.Wanted, run.Facts, run.Effects, run.Clock);

    /// <summary>Gives kubelets time to register by themselves, in case they or their API server have just started.</summary>
    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        if (AreAllRegistered())
        {
            return;
        }

        await foreach (var _ in clock.AttemptsAsync(clock.Options.CheckupTime, cancellationToken))
        {
            await facts.ObserveAsync(cancellationToken);
            if (AreAllRegistered())
            {
                return;
            }
        }

        bool AreAllRegistered() => RegistrationPlanner.Plan(desired, latest.Snapshot()).Count == 0;
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            var node = desired.Spec.Nodes.First(node => node.Name == action.Target);
            await effects.EffectAsync(action, () => fleet.Node(node).RestartKubeletAsync(cancellationToken));
        }

        if (actions.Count > 0)
        {
            // Wait for the registration, because the following phases drain only nodes that Kubernetes knows.
            await ObserveAsync(cancellationToken);
        }
    }
}
