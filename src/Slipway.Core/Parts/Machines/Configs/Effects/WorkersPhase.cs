using Slipway.Core.Draining.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Configs.Effects;

/// <summary>Sends workers their machine configs, together in a bounded pool.</summary>
internal sealed class WorkersPhase(
    NodeConnector connector,
    ConfigChangeGuard guard,
    NodeConfigurer configurer,
    ValidatorFacts validators,
    DesiredState desired,
    RunClock clock
) : Phase
{
    public static WorkersPhase For(RunContext run) =>
        new(NodeConnector.For(run), ConfigChangeGuard.For(run), NodeConfigurer.For(run), ValidatorFacts.For(run), run.Wanted, run.Clock);

    public override ObjectFacts Objects => validators;

    public override Task ObserveAsync(CancellationToken cancellationToken) => connector.ReachAsync(desired.Spec.Workers, cancellationToken);

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        await guard.CheckAsync(actions, cancellationToken);
        var nodes = desired.Spec.Nodes.ToDictionary(node => node.Name);
        // One node goes ahead alone with a network change: if it is cut off, the others are not.
        var first = actions.FirstOrDefault(action => action.Trial is not null);
        if (first is not null)
        {
            await ConfigureAsync(first, cancellationToken);
        }

        var rest = actions.Where(action => action != first).ToLookup(action => action.Cost == ActionCost.Reboot);
        await Parallel.ForEachAsync(rest[false], clock.Parallel(cancellationToken), ConfigureAsync);
        await MaxUnavailable.ForWorkersAsync(rest[true], desired, clock.Options, ConfigureAsync, cancellationToken);

        async ValueTask ConfigureAsync(PlannedAction action, CancellationToken token) =>
            await configurer.ConfigureAsync(nodes[action.Target], action, token);
    }
}
