using Slipway.Core.Draining.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Core.Configs.Effects;

/// <summary>Checks preconditions before the first node gets a config.</summary>
internal sealed class ConfigChangeGuard(NodeDrain drain, DesiredState desired, RunOptions options)
{
    public static ConfigChangeGuard For(RunContext run) => new(NodeDrain.For(run), run.Wanted, run.Options);

    /// <exception cref="SlipwayException">Unsafe: nothing was sent to any node.</exception>
    public async Task CheckAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        if (!options.MayLoseNodes && actions.FirstOrDefault(action => action.Trial is { Refusal: not null }) is { } untested)
        {
            throw UntestedNetwork.Refuse(untested);
        }

        var rebooting = actions.Where(action => action.Cost == ActionCost.Reboot).Select(action => action.Target).ToHashSet();
        await drain.CheckAsync([.. desired.Spec.Nodes.Where(node => rebooting.Contains(node.Name))], cancellationToken);
    }
}
