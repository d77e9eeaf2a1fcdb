using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Bootstraps etcd exactly once in the cluster's life.</summary>
internal sealed class BootstrapPhase(LocalFacts local, BootstrapFacts facts, EtcdStarter starter, EffectRecorder effects) : Phase
{
    public static BootstrapPhase For(RunContext run) =>
        new(LocalFacts.For(run), BootstrapFacts.For(run), EtcdStarter.For(run), run.Effects);

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        return facts.ObserveAsync(cancellationToken);
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            var node = starter.Choose();
            await effects.EffectAsync(action, () => starter.BootstrapAsync(node, cancellationToken));
        }
    }
}
