using Slipway.Core.Files;
using Slipway.Core.Journal;

namespace Slipway.Core.Access.Effects;

/// <summary>Writes a talosconfig and a kubeconfig to the state directory.</summary>
internal sealed class AccessPhase(LocalFacts local, DesiredState desired, StateFolder folder, EffectRecorder effects) : Phase
{
    public static AccessPhase For(RunContext run) => new(LocalFacts.For(run), run.Wanted, run.Folder, run.Effects);

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        return Task.CompletedTask;
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            var (path, content) =
                action.Target == AccessPlanner.Talosconfig
                    ? (folder.Talosconfig, desired.Talosconfig)
                    : (folder.Kubeconfig, desired.Kubernetes.ToKubeconfig());
            await effects.EffectAsync(action, () =>
            {
                SecretFiles.Replace(path, content);
                return Task.CompletedTask;
            });
        }

        local.Observe();
    }
}
