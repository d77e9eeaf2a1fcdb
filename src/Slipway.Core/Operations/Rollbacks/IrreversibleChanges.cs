using Slipway.Core.Validators;

namespace Slipway.Core.Rollbacks;

/// <summary>Lists the changes that a rollback cannot undo.</summary>
internal static class IrreversibleChanges
{
    /// <param name="effects">Effects of the run that is undone.</param>
    /// <param name="installed">Nodes that the undone run installed.</param>
    /// <param name="removed">Nodes that left the cluster in that run or after it.</param>
    /// <param name="reinstalled">Nodes that the run changed and that have been reinstalled since.</param>
    /// <param name="upgradedAgain">
    /// Nodes that a later run upgraded again, so their other boot entry no longer holds the system from before the undone run.
    /// </param>
    public static IEnumerable<string> Find(
        DesiredState now,
        ObservedState seen,
        FormerState former,
        IReadOnlyList<(string? Phase, string? Target)> effects,
        IReadOnlyList<string> installed,
        IEnumerable<string> removed,
        IReadOnlyList<string> reinstalled,
        IReadOnlyList<string> upgradedAgain
    )
    {
        foreach (var name in removed)
        {
            yield return $"{name} stays out of the cluster, "
                + "but network policies and XDP filters may trust its address again until the next 'slipway up'";
        }

        if (effects.Any(effect => effect.Phase == PhaseIds.Bootstrap))
        {
            yield return "etcd stays: the run created this cluster";
        }

        if (effects.Any(effect => effect.Phase == PhaseIds.Cni))
        {
            yield return "the previous pod network stays replaced; if a restored config enables flannel or kube-proxy, Talos may start "
                + "them next to Cilium. Correct the spec and run 'slipway up' instead";
        }
        if (effects.Any(effect => effect.Phase == PhaseIds.Keys))
        {
            yield return "the Secret with a validator's identity stays";
        }

        if (effects.Any(effect => effect.Phase is PhaseIds.Validators or PhaseIds.Identities))
        {
            yield return "a validator that the run started or stopped stays so, and so does the holder of its identity";
        }

        foreach (
            var service in now
                .Spec.Validators.Select(validator => $"{RpcService.IdOf(validator)}")
                .Intersect(effects.Select(effect => effect.Target))
        )
        {
            yield return $"{service} stays as the run left it; correct the spec and run 'slipway up'";
        }

        foreach (var name in reinstalled)
        {
            yield return $"{name} keeps its config: it is another machine than the run changed, or was wiped since; correct the spec and "
                + "run 'slipway up'";
        }

        foreach (var node in now.ActiveNodes.Where(node => !reinstalled.Contains(node.Name)))
        {
            var found = seen.Nodes.GetValueOrDefault(node.Name);
            var config = former.Configs.GetValueOrDefault(node.Name);
            if (config is not null && found is not { Mode: NodeMode.Configured, Config: not null })
            {
                yield return $"{node.Name} does not respond, so its config stays; run the same command again when it is back";
            }

            if (config is null && installed.Contains(node.Name))
            {
                yield return $"{node.Name} stays in the cluster: the run installed it";
            }

            if (config is not null && found is { Config: not null } && RollbackTarget.KeepsKubernetes(now.Spec, node, config, seen))
            {
                yield return $"{node.Name} keeps its version of Kubernetes, which cannot be downgraded";
            }

            if (found is not null && FindKeptImage(node.Name, found, former, upgradedAgain.Contains(node.Name)) is { } kept)
            {
                yield return kept;
            }
        }
    }

    /// <summary>
    /// Describes the boot image that the rollback leaves in place. Returns null if the node already runs its previous image, because
    /// 'rollback --boot' toggles between two images and would boot the unwanted one.
    /// </summary>
    private static string? FindKeptImage(string name, NodeObservation seen, FormerState former, bool isUpgradedAgain)
    {
        var boot = former.Boots.GetValueOrDefault(name);
        if (former.Talos.GetValueOrDefault(name) is not { } version || boot == FormerState.DescribeBoot(seen))
        {
            return null;
        }

        var command = $"'slipway rollback --boot {name}'";
        var isOtherVersion = seen.Talos is { } runs && runs != version;
        var kept = isOtherVersion
            ? $"{name} keeps Talos {seen.Talos}"
            : $"{name} keeps its new boot image, with its kernel arguments and extensions";
        return isUpgradedAgain ? $"{kept}; it was upgraded again since, so correct the spec and run 'slipway up'"
            : isOtherVersion ? $"{kept}; {command} boots {version} again"
            : boot is null || seen.Boot is null ? $"{kept}; {command} boots the previous one, unless the node was switched back already"
            : $"{kept}; {command} boots the previous one";
    }
}
