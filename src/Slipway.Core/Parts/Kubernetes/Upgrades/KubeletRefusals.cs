using Slipway.Core.Configs.Generation;
using Slipway.Core.Refusals;

namespace Slipway.Core.KubernetesUpgrades;

/// <summary>
/// Kubelets that a run would install, or upgrade to, with a newer minor version than an API server, because it was told to leave that
/// control plane alone.
/// Kubernetes does not support that (kubernetes.io/releases/version-skew-policy).
/// </summary>
internal static class KubeletRefusals
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed)
    {
        var actions = KubernetesPlanner.Plan(desired, observed);
        var behind = actions
            .Where(action => KubernetesStep.ApiServers.Contains(action) && !desired.Concerns(action.Target))
            .Select(action => (action.Target, Version: Images.VersionOf(action.Settings[0].Before?.Reveal())))
            .FirstOrDefault(other => other.Version is not null);
        if (behind is not { Target: { } server, Version: { } old })
        {
            yield break;
        }

        var upgraded = actions
            .Where(KubernetesStep.Kubelets.Contains)
            .Select(action => (Node: action.Target, Version: Images.VersionOf(action.Settings[0].After?.Reveal())));
        var installed = desired
            .ActiveNodes.Where(node => observed.Nodes.GetValueOrDefault(node.Name) is { Mode: NodeMode.Maintenance })
            .Select(node => (Node: node.Name, Version: (ReleaseVersion?)desired.Spec.Kubernetes));
        foreach (var (node, version) in upgraded.Concat(installed).Where(kubelet => desired.Concerns(kubelet.Node)))
        {
            if (version is { } kubelet && !old.IsAtLeast(kubelet.Major, kubelet.Minor))
            {
                yield return new ChangeRefusal(
                    [node],
                    $"a kubelet with Kubernetes {kubelet} cannot work with the API server of {server}, which has {old}",
                    $"API servers with Kubernetes {kubelet.Line} on all control planes",
                    $"{server} with {old}",
                    $"first upgrade them: slipway up {string.Join(' ', desired.ActiveControlPlanes.Select(node => $"--node {node.Name}"))}"
                );
            }
        }
    }
}
