using Slipway.Core.Configs.Rendering;
using Slipway.MachineConfig.Documents;

namespace Slipway.Core.KubernetesUpgrades;

/// <summary>A part of Kubernetes that Talos runs from an image, and where a machine config names that image.</summary>
/// <param name="Kind">The document that names it from Talos 1.14 on.</param>
/// <param name="Field">The field of v1alpha1 that names it before.</param>
internal sealed record KubernetesPart(string Name, string Kind, string Field)
{
    public static KubernetesPart ApiServer { get; } = new("kube-apiserver", "KubeAPIServerConfig", "cluster.apiServer");

    public static KubernetesPart ControllerManager { get; } =
        new("kube-controller-manager", "KubeControllerManagerConfig", "cluster.controllerManager");

    public static KubernetesPart Scheduler { get; } = new("kube-scheduler", "KubeSchedulerConfig", "cluster.scheduler");

    /// <summary>Not a part that runs where Cilium replaces it, but configs name its image all the same.</summary>
    public static KubernetesPart Proxy { get; } = new("kube-proxy", "KubeProxyConfig", "cluster.proxy");

    public static KubernetesPart Kubelet { get; } = new("kubelet", "KubeletConfig", "machine.kubelet");

    /// <summary>Null where the config leaves it to Talos.</summary>
    public string? ImageIn(BaseConfig config) => config.Text(Kind, "image") ?? config.Text(ConfigDocument.LegacyKind, $"{Field}.image");
}
