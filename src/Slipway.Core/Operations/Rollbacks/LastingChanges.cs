using Slipway.Core.Observing;
using Slipway.Core.Planning;

namespace Slipway.Core.Rollbacks;

/// <summary>Tells what a rollback leaves as it is.</summary>
internal static class LastingChanges
{
    /// <param name="effects">Effects of the run that is undone.</param>
    /// <param name="removed">Nodes that left the cluster in that run or after it.</param>
    /// <param name="reinstalled">Nodes that the run changed, and that were installed anew since.</param>
    public static IEnumerable<string> Find(
        DesiredState now,
        ObservedState seen,
        FormerState former,
        IReadOnlyList<(string? Phase, string? Target)> effects,
        IEnumerable<string> removed,
        IReadOnlyList<string> reinstalled
    )
    {
        foreach (var name in removed)
        {
            yield return $"{name} stays out of the cluster, but policies and packet filters may trust its address again until the next "
                + "'slipway up'";
        }

        if (effects.Any(effect => effect.Phase == PhaseIds.Bootstrap))
        {
            yield return "etcd stays: the run created this cluster";
        }

        foreach (var name in reinstalled)
        {
            yield return $"{name} keeps its config: it is another machine than the run changed, or was wiped since; correct the spec and "
                + "run 'slipway up'";
        }

        foreach (var node in now.Spec.Nodes.Where(node => !reinstalled.Contains(node.Name)))
        {
            var found = seen.Nodes.GetValueOrDefault(node.Name);
            var config = former.Configs.GetValueOrDefault(node.Name);
            if (config is not null && found is not { Mode: NodeMode.Configured, Config: not null })
            {
                yield return $"{node.Name} does not answer, so its config stays; run the same command again when it is back";
            }

            if (
                config is null
                && effects.Any(effect => effect.Target == node.Name && effect.Phase is PhaseIds.ControlPlanes or PhaseIds.Workers)
            )
            {
                yield return $"{node.Name} stays in the cluster: the run installed it";
            }

            if (config is not null && found is { Config: { } live, Talos: { } talos } && RollbackTarget.IsDowngrade(config, live, talos))
            {
                yield return $"{node.Name} keeps its version of Kubernetes, which cannot be downgraded";
            }

            if (former.Talos.GetValueOrDefault(node.Name) is { } version && found?.Talos is { } runs && runs != version)
            {
                yield return $"{node.Name} keeps Talos {runs}; 'slipway rollback --boot {node.Name}' boots {version} again";
            }
        }
    }
}
