using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;

namespace Slipway.Rehearsal.Kubernetes;

/// <summary>A machine whose kubelet registers with the rehearsed API.</summary>
public sealed record RehearsedKubelet
{
    public required string Name { get; init; }

    /// <summary>InternalIP of the Node.</summary>
    public required IPAddress Address { get; init; }

    /// <summary>
    /// True for a control plane, which gets the control-plane label, the mirror pods and, unless <see cref="AllowScheduling"/> is set, the
    /// control-plane taint.
    /// </summary>
    public bool ControlPlane { get; init; }

    /// <summary>Talos' <c>cluster.allowSchedulingOnControlPlanes</c>.</summary>
    public bool AllowScheduling { get; init; }

    /// <summary>Talos' <c>machine.nodeLabels</c>.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <summary>Talos' <c>machine.nodeTaints</c>: key to <c>value:Effect</c> or <c>Effect</c>.</summary>
    public IReadOnlyDictionary<string, string> Taints { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// True if the kubelet registers its Node with <see cref="Taints"/>, as it does from Talos 1.14. Otherwise, an administrator must set a
    /// worker's taints.
    /// </summary>
    public bool RegistersWithTaints { get; init; } = true;

    /// <summary>True for the first registration since the machine was installed.</summary>
    internal bool IsNewMachine { get; init; }

    /// <summary>Returns runc's error if no container can currently start on the node; otherwise null.</summary>
    public Func<string?> ContainerProblem { get; init; } = () => null;

    /// <summary>Version of the kubelet; null for the cluster's.</summary>
    public ReleaseVersion? Version { get; init; }

    /// <summary>
    /// Returns the kubelet's reason and message if a pod with this spec cannot currently start on the node; otherwise null.
    /// </summary>
    public Func<JsonNode, (string Reason, string? Message)?> PodProblem { get; init; } = _ => null;

    /// <summary>All CPUs of the machine.</summary>
    public int Cpus { get; init; } = 16;

    /// <summary>The number of CPUs that the kubelet reserves for the system.</summary>
    public int ReservedCpus { get; init; }

    public int MemoryMiB { get; init; } = 65_536;

    /// <summary>The huge pages that the kernel reserved at its last boot; they are part of <see cref="MemoryMiB"/>.</summary>
    public Func<HugePagesSpec> HugePages { get; init; } = () => new();

    /// <summary>The machine's SMBIOS UUID.</summary>
    public string SystemUuid { get; init; } = "";

    /// <summary>Reads the ID of the machine's current boot; null for a kubelet without a simulated machine.</summary>
    internal Func<string>? BootId { get; init; }

    internal NetworkLeftovers Traces { get; init; } = new();

    /// <summary>True from Talos 1.14 on, where /etc/cni is a tmpfs (runtime/v1alpha2/etc_overlay.go).</summary>
    internal Func<bool> LosesCniConfigAtBoot { get; init; } = () => false;

    /// <summary>Shown as the node's OS image.</summary>
    public string OsImage { get; init; } = "Talos";

    /// <summary>Shown as the node's kernel version.</summary>
    public string KernelVersion { get; init; } = "unknown";
}
