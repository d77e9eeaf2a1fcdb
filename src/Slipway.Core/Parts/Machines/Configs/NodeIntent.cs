using System.ComponentModel;

namespace Slipway.Core.Doctor;

/// <summary>A node's desired settings, read from its machine config in any format.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeIntent
{
    public static NodeIntent Nothing { get; } = new();

    /// <summary>Sysctls by their key, each with its file under /proc/sys.</summary>
    public IReadOnlyList<KernelSetting> Sysctls { get; init; } = [];

    /// <summary>Settings under /sys.</summary>
    public IReadOnlyList<KernelSetting> Sysfs { get; init; } = [];

    /// <summary>Arguments that /proc/cmdline should show.</summary>
    public IReadOnlyList<string> KernelArguments { get; init; } = [];

    /// <summary>By the link's name.</summary>
    public IReadOnlyDictionary<string, LinkIntent> Links { get; init; } = new Dictionary<string, LinkIntent>();

    /// <summary>Null when no config was read.</summary>
    internal NodeNetwork? Network { get; init; }

    /// <summary>Soft limits of containers by their name, such as <c>RLIMIT_NOFILE</c>.</summary>
    public IReadOnlyDictionary<string, long> Limits { get; init; } = new Dictionary<string, long>();

    /// <summary>File names below the kubelet's folder of seccomp profiles.</summary>
    public IReadOnlyList<string> SeccompProfiles { get; init; } = [];

    /// <summary>Extension services that the config configures, without <c>ext-</c>.</summary>
    public IReadOnlyList<string> ExtensionServices { get; init; } = [];

    /// <summary>Kubernetes labels that the node is to bear.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    internal IReadOnlyList<NodeTaint> Taints { get; init; } = [];

    /// <summary>Port of KubePrism on the node's loopback; null when it is off.</summary>
    public int? KubePrismPort { get; init; }

    /// <summary>kubelet's, such as <c>static</c>; null for its default, which is <c>none</c>.</summary>
    public string? CpuManagerPolicy { get; init; }

    /// <summary>Expression by which Talos chooses the disk of its volume EPHEMERAL; null for the system disk.</summary>
    public string? EphemeralDisk { get; init; }

    /// <summary>Whether Talos' firewall drops what no rule of it lets in.</summary>
    public bool BlocksIngress { get; init; }

    /// <summary>Extensions that the spec lists for the image, by the names that nodes report.</summary>
    public IReadOnlyList<string> Extensions { get; init; } = [];

    /// <summary>The value that an argument <c>name=value</c> gives; null when it is not among the arguments.</summary>
    public string? Argument(string name) =>
        KernelArguments.LastOrDefault(argument => argument.StartsWith(name + "=", StringComparison.Ordinal))?[(name.Length + 1)..];
}

/// <param name="Path">Absolute.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KernelSetting(string Key, string Path, string Value);

/// <summary>Desired settings of one link. Keys as in EthernetConfig.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LinkIntent
{
    /// <summary>Null leaves the link's own.</summary>
    public int? Mtu { get; init; }

    public IReadOnlyDictionary<string, int> Rings { get; init; } = new Dictionary<string, int>();

    public IReadOnlyDictionary<string, int> Channels { get; init; } = new Dictionary<string, int>();

    public IReadOnlyDictionary<string, bool> Features { get; init; } = new Dictionary<string, bool>();
}
