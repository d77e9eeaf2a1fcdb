using Slipway.Core.Configs.Generation;
using Slipway.Core.Refusals;

namespace Slipway.Core.KubernetesUpgrades;

/// <summary>
/// Refuses to install or upgrade a kubelet to a newer minor version than an API server outside the run's scope. Kubernetes does not support
/// that skew (kubernetes.io/releases/version-skew-policy).
/// </summary>
internal static class KubeletRefusals
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed)
    {
        var actions = KubernetesPlanner.Plan(desired, observed);
        var behind = actions
            .Where(action => KubernetesStep.ApiServers.Contains(action) && !desired.Concerns(action.Target))
            .Select(action => (action.Target, Version: Images.VersionOf(action.Settings[0].Before?.Reveal())))
            .Where(other => other.Version is not null)
            .OrderBy(other => other.Version)
            .FirstOrDefault();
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
                    SuggestWayOut(desired, observed, node, old)
                );
            }
        }
    }

    /// <param name="running">The version of an API server that is not upgraded yet.</param>
    private static NextStep SuggestWayOut(DesiredState desired, ObservedState observed, string node, ReleaseVersion running)
    {
        var servers = desired
            .ActiveControlPlanes.Where(server => observed.Nodes.GetValueOrDefault(server.Name)?.Mode == NodeMode.Configured)
            .ToList();
        var up = servers.Aggregate(AdvisedCommand.Up, (command, server) => command.With("--node", server.Name));
        var step = new NextStep("first upgrade the control planes with", up);
        if (servers.Count == desired.Spec.ControlPlanes.Count())
        {
            return step;
        }

        // No control plane is upgraded while an etcd member is missing, so upgrading the API servers first may not be possible. Suggest how
        // to get past that.
        if (IsAheadOfApiServers(desired.Spec.Kubernetes, desired.Spec, observed))
        {
            var edit = new ManualStep.EditSpec(Node: null, "kubernetes.version", $"{running}");
            return NextStep.Do(edit, $"set kubernetes.version to {running} until all control planes run");
        }

        var isControlPlane = desired.Spec.ControlPlanes.Any(server => server.Name == node);
        var remove = AdvisedCommand.RemoveDeadNode(node, switchedOff: false);
        return isControlPlane ? step.Or(new($"if that waits for the previous machine of {node}, first run", remove)) : step;
    }

    /// <summary>True if a kubelet of this version has a newer minor version than the API server of every control plane.</summary>
    public static bool IsAheadOfApiServers(ReleaseVersion kubelet, ClusterSpec spec, ObservedState observed)
    {
        var servers = (
            from node in spec.ControlPlanes
            let config = observed.Nodes.GetValueOrDefault(node.Name)?.Config
            where config is not null
            select KubernetesImages.FindVersion(config.Reveal(), KubernetesPart.ApiServer)
        ).ToList();
        return servers.Count > 0 && servers.TrueForAll(server => server?.IsAtLeast(kubelet.Major, kubelet.Minor) == false);
    }
}
