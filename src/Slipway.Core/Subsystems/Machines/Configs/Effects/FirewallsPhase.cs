using Slipway.Core.Rollbacks.Effects;

namespace Slipway.Core.Configs.Effects;

/// <summary>Carries out one step of the <see cref="FirewallPlanner"/>. Each node gets its current config with another firewall.</summary>
internal sealed class FirewallsPhase(
    Func<DesiredState, ObservedState, IEnumerable<FirewallChange>> plan,
    Func<CancellationToken, Task> observe,
    NodeFacts facts,
    ConfigSender sender,
    NetworkTrialRunner trials,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunClock clock
) : Phase
{
    /// <summary>
    /// Admits the nodes of this run everywhere before they need access. Otherwise a new control plane could not join etcd.
    /// </summary>
    public static FirewallsPhase ForAdmissions(RunContext run) =>
        Create(run, FirewallPlanner.Admit, token =>
            NodeFacts.For(run).ObserveAsync(FirewallPlanner.Others(run.Wanted), ObservationDepth.Full, token)
        );

    /// <summary>Like <see cref="ForAdmissions"/>, for a run in which no earlier phase has observed the nodes.</summary>
    public static FirewallsPhase ForRestore(RunContext run) =>
        Create(run, FirewallPlanner.Admit, token => NodeFacts.For(run).ObserveAsync(run.Wanted.ActiveNodes, ObservationDepth.Full, token));

    public static FirewallsPhase ForRules(RunContext run) => Create(run, FirewallPlanner.ReplaceRules, _ => Task.CompletedTask);

    public static FirewallsPhase ForCleanup(RunContext run) => Create(run, FirewallPlanner.CleanUp, async token =>
        {
            if (!run.Effects.Done.IsEmpty)
            {
                await NodeFacts.For(run).ObserveAsync(run.Wanted.NodesInScope, ObservationDepth.Full, token);
            }

            await VacantAddressFacts.For(run).ObserveAsync(token);
        });

    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        await observe(cancellationToken);
        // The edit must start from the config that the node has now.
        await facts.ObserveAsync([.. Plan().Select(change => change.Node)], ObservationDepth.Full, cancellationToken);
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        var changes = Plan().ToDictionary(change => change.Node.Name);
        var isAlone = actions.ToLookup(action => action.Trial is not null && changes[action.Target].Node.Role == NodeRole.ControlPlane);
        foreach (var action in isAlone[true])
        {
            await ApplyAsync(action, changes[action.Target], cancellationToken);
        }

        await Parallel.ForEachAsync(isAlone[false], clock.Parallel(cancellationToken), async (action, token) =>
            await ApplyAsync(action, changes[action.Target], token)
        );

        // Later phases start from the configs that the nodes have now.
        await facts.ObserveAsync(actions.Select(action => changes[action.Target].Node), ObservationDepth.Full, cancellationToken);
    }

    private static FirewallsPhase Create(
        RunContext run,
        Func<DesiredState, ObservedState, IEnumerable<FirewallChange>> plan,
        Func<CancellationToken, Task> observe
    ) =>
        new(
            plan,
            observe,
            NodeFacts.For(run),
            ConfigSender.For(run),
            NetworkTrialRunner.For(run),
            run.Wanted,
            run.Facts,
            run.Effects,
            run.Clock
        );

    private IEnumerable<FirewallChange> Plan() => plan(desired, latest.Snapshot());

    private Task ApplyAsync(PlannedAction action, FirewallChange change, CancellationToken cancellationToken) =>
        effects.EffectAsync(action, async () =>
        {
            // A change of addresses alone has no trial. It must not be rolled back, because that would cut off nodes that have joined.
            if (change.Action.Trial is { } trial)
            {
                FormerFiles.KeepConfig(effects, desired, latest.Nodes[change.Node.Name]);
                await trials.RunAsync(change.Node, change.Config.Text, trial, cancellationToken);
            }

            await sender.SendAsync(change.Node, change.Config.Text, NodeMode.Configured, ApplyMode.NoReboot, cancellationToken);
        });
}
