namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Opens the other nodes' firewalls to the nodes of this run before they need access. Otherwise a new control plane could not join etcd.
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
        // Each node is sent its current config with added rules, so the observed config must be up to date.
        var planned = FirewallPlanner.FindOpenings(desired, latest.Snapshot()).Select(opening => opening.Node);
        return facts.ObserveAsync(FirewallPlanner.Others(desired).Union(planned), ObservationDepth.Full, cancellationToken);
    }

    /// <summary>
    /// Sends the configs with the extended firewall rules. The previous config is not saved for a rollback, because restoring it would cut
    /// off nodes that have joined.
    /// </summary>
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
