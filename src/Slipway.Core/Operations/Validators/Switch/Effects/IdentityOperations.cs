namespace Slipway.Core.Operating;

/// <summary>Creates the 'slipway validator switch' operation, and the phase that runs any change of an identity.</summary>
internal static class IdentityOperations
{
    /// <inheritdoc cref="SwitchPlanner"/>
    public static Operation Switch(ValidatorSpec validator, string? to, bool switchedOff) =>
        async (readOnly, cancellationToken) =>
        {
            await KubernetesFacts.For(readOnly).RequireAsync(cancellationToken);
            return await SwitchPlanner.For(readOnly, validator, to, switchedOff).ProposeAsync(cancellationToken);
        };

    public static RunPhases Phases(
        string title,
        IReadOnlyList<PlannedAction> actions,
        Func<RunContext, CancellationToken, Task> act,
        Action<EffectRecorder>? begin
    ) =>
        new(
            new PhaseDefinition(
                PhaseIds.Identities,
                title,
                (_, _) => actions,
                run => new IdentityChangePhase(KubernetesFacts.For(run), run.Effects, token => act(run, token))
            )
        )
        {
            Begin = begin,
        };

    private sealed class IdentityChangePhase(KubernetesFacts api, EffectRecorder effects, Func<CancellationToken, Task> act) : Phase
    {
        public override Task ObserveAsync(CancellationToken cancellationToken) =>
            api.AwaitAsync(_ => Task.CompletedTask, cancellationToken);

        public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) =>
            actions is [var action] ? effects.EffectAsync(action, () => act(cancellationToken)) : Task.CompletedTask;
    }
}
