using System.Collections.Concurrent;
using Slipway.Core.Rollbacks.Effects;

namespace Slipway.Core.Filter.Effects;

/// <summary>Applies the configs of a <see cref="FilterSettingsChange"/>, records them, and waits for the agents.</summary>
internal sealed class FilterSettingsSender(
    ITalosFleet fleet,
    FilterDelivery delivery,
    DesiredState desired,
    EffectRecorder effects,
    RunClock clock
)
{
    public static FilterSettingsSender For(RunContext run) =>
        new(run.Ports.Fleet, FilterDelivery.For(run), run.Wanted, run.Effects, run.Clock);

    public async Task<IReadOnlyDictionary<string, SlipwayException>> SendAsync(
        Plan plan,
        IReadOnlyDictionary<string, (NodeObservation Before, Sensitive Config)> nodes,
        CancellationToken cancellationToken
    )
    {
        var problems = new ConcurrentDictionary<string, SlipwayException>(StringComparer.Ordinal);
        await ForEachAsync(plan.Actions.Where(action => action.Kind == ActionKind.Update).Select(action => action.Target), (node, _) =>
        {
            var (before, config) = nodes[node.Name];
            FormerFiles.KeepConfig(effects, desired, before);
            var request = new ApplyRequest(config, ApplyMode.NoReboot, Maintenance: false);
            return effects.EffectAsync(plan.Actions.First(action => action.Target == node.Name), () =>
                fleet.Node(node).ApplyConfigurationAsync(request, CancellationToken.None)
            );
        });

        // Also wait for nodes that already had these settings, because their agents may not have loaded them.
        await ForEachAsync([.. nodes.Keys.Except(problems.Keys)], (node, token) =>
            delivery.AwaitAsync(node, nodes[node.Name].Before, nodes[node.Name].Config, token)
        );
        return problems;

        Task ForEachAsync(IEnumerable<string> names, Func<NodeSpec, CancellationToken, Task> act) =>
            Parallel.ForEachAsync(names, clock.Parallel(cancellationToken), async (name, token) =>
            {
                try
                {
                    await act(desired.Spec.Nodes.First(node => node.Name == name), token);
                }
                catch (SlipwayException error)
                {
                    problems[name] = error;
                }
            });
    }
}
