using System.Net;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>The state of one simulated kubelet, from which its Node object is built.</summary>
internal sealed class SimulatedKubeletState(RehearsedKubelet kubelet, IPAddress podNetwork)
{
    public RehearsedKubelet Kubelet { get; set; } = kubelet;

    /// <summary>The base of the node's pod range, a /24.</summary>
    public IPAddress PodNetwork { get; } = podNetwork;

    public bool IsUp { get; set; } = true;

    /// <summary>True while registration is pending. A kubelet registers only at startup, not when its Node is deleted.</summary>
    public bool Registers { get; set; } = true;

    /// <summary>The boot count. Pods that started in an earlier boot must start again.</summary>
    public int Boot { get; set; } = 1;

    /// <summary>
    /// True once a CNI config has been written. The config survives deletion of the agent's pod, but not a wipe. Up to Talos 1.13, it also
    /// survives a reboot.
    /// </summary>
    public bool HasNetwork { get; set; }

    /// <summary>The machine's boot in which the kubelet last started.</summary>
    public string? BootId { get; set; } = kubelet.BootId?.Invoke();

    /// <summary>
    /// True from a boot without a CNI config until a CNI pod starts. Until then, that pod's status is left over from the previous boot.
    /// </summary>
    public bool AwaitsCniPod { get; set; }

    /// <summary>True if the API server rejected Talos' last update of the Node.</summary>
    public bool IsRefused { get; set; }

    public DateTimeOffset DownSince { get; set; }

    /// <summary>The number of pod addresses allocated so far, which determines the next address.</summary>
    public int NextPodAddress { get; set; }

    /// <summary>The readiness that the last ReadyChanged event reported.</summary>
    public bool WasReady { get; set; }
}
