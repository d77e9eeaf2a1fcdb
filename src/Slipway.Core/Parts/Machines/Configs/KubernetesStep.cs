using Slipway.Core.Planning;

namespace Slipway.Core.KubernetesUpgrades;

/// <summary>
/// Parts of Kubernetes that are replaced together on one node. A step is done on every node before the next one begins: no other part may
/// be newer than an API server that it may be sent to (kubernetes.io/releases/version-skew-policy).
/// </summary>
internal sealed record KubernetesStep(string Title, params IReadOnlyList<KubernetesPart> Parts)
{
    public static KubernetesStep ApiServers { get; } = new("API server", KubernetesPart.ApiServer);

    public static KubernetesStep Managers { get; } =
        new("controller manager and scheduler", KubernetesPart.ControllerManager, KubernetesPart.Scheduler, KubernetesPart.Proxy);

    public static KubernetesStep Kubelets { get; } = new("kubelet", KubernetesPart.Kubelet);

    public static IReadOnlyList<KubernetesStep> All { get; } = [ApiServers, Managers, Kubelets];

    public bool Contains(PlannedAction action) => action.Changes.Any(change => Parts.Any(part => part.Name == change.Path));
}
