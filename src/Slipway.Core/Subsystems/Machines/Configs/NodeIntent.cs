using System.ComponentModel;

namespace Slipway.Core.Doctor;

/// <summary>A node's desired settings, read from its machine config in any format.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeIntent
{
    public static NodeIntent Nothing { get; } = new();

    /// <summary>The sysctls, each with its key and its file under /proc/sys.</summary>
    public IReadOnlyList<KernelSetting> Sysctls { get; init; } = [];

    /// <summary>Settings under /sys.</summary>
    public IReadOnlyList<KernelSetting> Sysfs { get; init; } = [];

    /// <summary>Arguments that /proc/cmdline should show.</summary>
    public IReadOnlyList<string> KernelArguments { get; init; } = [];

    /// <summary>The link settings, by link name.</summary>
    public IReadOnlyDictionary<string, LinkIntent> Links { get; init; } = new Dictionary<string, LinkIntent>();

    /// <summary>Null when no config was read.</summary>
    internal NodeNetwork? Network { get; init; }

    /// <summary>The containers' soft resource limits, by name, such as <c>RLIMIT_NOFILE</c>.</summary>
    public IReadOnlyDictionary<string, long> Limits { get; init; } = new Dictionary<string, long>();

    /// <summary>The file names in the kubelet's seccomp profile directory.</summary>
    public IReadOnlyList<string> SeccompProfiles { get; init; } = [];

    /// <summary>Extension services that the config configures, without <c>ext-</c>.</summary>
    public IReadOnlyList<string> ExtensionServices { get; init; } = [];

    /// <summary>The node's desired Kubernetes labels.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    internal IReadOnlyList<NodeTaint> Taints { get; init; } = [];

    /// <summary>Port of KubePrism on the node's loopback; null when it is off.</summary>
    public int? KubePrismPort { get; init; }

    /// <summary>The kubelet's CPU manager policy, such as <c>static</c>; null for the default, <c>none</c>.</summary>
    public string? CpuManagerPolicy { get; init; }

    /// <summary>The expression that selects the disk of the EPHEMERAL volume; null for the system disk.</summary>
    public string? EphemeralDisk { get; init; }

    /// <summary>True if Talos' firewall drops all ingress that no rule allows.</summary>
    public bool BlocksIngress { get; init; }

    /// <summary>True if Talos' firewall has rules, with or without a default action.</summary>
    internal bool HasFirewallRules { get; init; }

    /// <summary>Extensions that the spec lists for the image, by the names that nodes report.</summary>
    public IReadOnlyList<string> Extensions { get; init; } = [];

    /// <summary>Returns the value of the kernel argument <c>name=value</c>; null if there is no such argument.</summary>
    public string? Argument(string name) =>
        KernelArguments.LastOrDefault(argument => argument.StartsWith(name + "=", StringComparison.Ordinal))?[(name.Length + 1)..];
}

/// <param name="Path">The absolute path of the setting's file.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record KernelSetting(string Key, string Path, string Value);

/// <summary>Desired settings of one link. Keys as in EthernetConfig.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LinkIntent
{
    /// <summary>The MTU; null to keep the link's current MTU.</summary>
    public int? Mtu { get; init; }

    public IReadOnlyDictionary<string, int> Rings { get; init; } = new Dictionary<string, int>();

    public IReadOnlyDictionary<string, int> Channels { get; init; } = new Dictionary<string, int>();

    public IReadOnlyDictionary<string, bool> Features { get; init; } = new Dictionary<string, bool>();
}
