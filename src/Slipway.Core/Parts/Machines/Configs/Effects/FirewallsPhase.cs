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

    public override Task ObserveAsync(CancellationToken cancellationToken) =>
        facts.ObserveAsync(FirewallPlanner.Others(desired), ObservationDepth.Full, cancellationToken);

    /// <summary>The former config is not kept: to go back to it would cut off nodes that have joined.</summary>
    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        var nodes = FirewallPlanner.Others(desired).ToDictionary(node => node.Name);
        await Parallel.ForEachAsync(actions, clock.Parallel(cancellationToken), async (action, token) =>
        {
            var node = nodes[action.Target];
            var config = FirewallPlanner.Open(desired, node, latest.Nodes[node.Name])!;
            await effects.EffectAsync(action, () => sender.SendAsync(node, config, NodeMode.Configured, ApplyMode.NoReboot, token));
        });
    }
}
