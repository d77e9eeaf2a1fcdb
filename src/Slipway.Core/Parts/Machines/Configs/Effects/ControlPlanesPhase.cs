using Slipway.Core.Identity.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Sends control planes their machine configs, one by one: one that runs must be back before the next is touched.
/// </summary>
internal sealed class ControlPlanesPhase(
    NodeConnector connector,
    ConfigChangeGuard guard,
    ControlPlanePreparation preparation,
    NodeConfigurer configurer,
    DesiredState desired
) : Phase
{
    public static ControlPlanesPhase For(RunContext run) =>
        new(NodeConnector.For(run), ConfigChangeGuard.For(run), ControlPlanePreparation.For(run), NodeConfigurer.For(run), run.Wanted);

    public override Task ObserveAsync(CancellationToken cancellationToken) =>
        connector.ReachAsync(desired.Spec.ControlPlanes, cancellationToken);

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        await guard.CheckAsync(actions, cancellationToken);
        actions = await preparation.PrepareAsync(actions, cancellationToken);
        // One node goes ahead with a network change: if it is cut off, the others are not. Those that reboot come last.
        var first = actions.FirstOrDefault(action => action.Trial is not null);
        foreach (
            var action in actions.OrderBy(action =>
                action == first ? 0
                : action.Cost == ActionCost.Reboot ? 2
                : 1
            )
        )
        {
            await configurer.ConfigureAsync(desired.Spec.Nodes.First(node => node.Name == action.Target), action, cancellationToken);
        }
    }
}
