namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Lets the nodes of a run in through the firewalls of the others, before they need it: a new control plane could not join etcd otherwise.
/// </summary>
internal sealed class FirewallsPhase(
    NodeFacts facts,
    ConfigSender sender,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunClock clock
) : Phase
{
    public static FirewallsPhase For(RunContext run) =>
        new(NodeFacts.For(run), ConfigSender.For(run), run.Wanted, run.Facts, run.Effects, run.Clock);

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        // Each node gets its own config back with more rules, so that config must be current.
        var planned = FirewallPlanner.FindOpenings(desired, latest.Snapshot()).Select(opening => opening.Node);
        return facts.ObserveAsync(FirewallPlanner.Others(desired).Union(planned), ObservationDepth.Full, cancellationToken);
    }

    /// <summary>The former config is not kept: to go back to it would cut off nodes that have joined.</summary>
    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        var openings = FirewallPlanner.FindOpenings(desired, latest.Snapshot()).ToDictionary(opening => opening.Node.Name);
        await Parallel.ForEachAsync(actions, clock.Parallel(cancellationToken), async (action, token) =>
        {
            var (node, _, config) = openings[action.Target];
            await effects.EffectAsync(action, () => sender.SendAsync(node, config, NodeMode.Configured, ApplyMode.NoReboot, token));
        });

        // Later phases start from the configs that the nodes have now.
        var changed = actions.Select(action => openings[action.Target].Node).Where(node => desired.Concerns(node.Name));
        await facts.ObserveAsync(changed, ObservationDepth.Full, cancellationToken);
    }
}
