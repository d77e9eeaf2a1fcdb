using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>Source NAT for pod traffic that leaves the cluster (Cilium's masquerading).</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum MasqueradeProfile
{
    /// <summary>Nobody: pods leave with their pod address. No NAT rule in iptables; needs a router that knows the way back.</summary>
    None,

    /// <summary>eBPF does. CoreDNS then asks the upstream resolver itself, which allows eBPF host routing.</summary>
    Ebpf,

    /// <summary>iptables does, as with the chart's defaults and with flannel.</summary>
    Iptables,
}

/// <summary>The source of the chart values that no key of the spec decides.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum CiliumDefaults
{
    /// <summary>Slipway's values for Talos and validators: metrics, Hubble's relay, the bandwidth manager and more.</summary>
    Slipway,

    /// <summary>The chart's own, as in a release that was installed by hand.</summary>
    Chart,
}

/// <summary>The tool that changes Cilium once it is installed.</summary>
internal enum CiliumOwner
{
    Slipway,
    Flux,
    ArgoCd,
    Other,
}

/// <summary>Selects the user of the NIC's XDP hook for load balancing.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum AccelerationProfile
{
    /// <summary>Not Cilium: the hook is left to Slipway's own program, or to the validator.</summary>
    Disabled,

    BestEffort,

    Native,
}

/// <summary>Where a node keeps Hubble's log of refused connections.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum FlowLogPlace
{
    /// <summary>In memory: /var/run is no disk on Talos. Gone after a reboot.</summary>
    Memory,

    Disk,
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum ChartSourceKind
{
    Repository,
    Oci,
    Folder,
    Archive,

    /// <summary>The small stand-in that ships inside Slipway; only a rehearsal may use it.</summary>
    StandIn,
}

/// <param name="Location">Repository URL, oci:// reference or path.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ChartSource(ChartSourceKind Kind, string Location)
{
    /// <summary><c>sha256:</c> and the hexadecimal digits, over the chart's archive; null takes what comes.</summary>
    public string? Digest { get; init; }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CiliumSpec
{
    public static ReleaseVersion DefaultVersion { get; } = new(1, 16, 19);

    public ReleaseVersion Version { get; init; } = DefaultVersion;

    public ChartSource Chart { get; init; } = new(ChartSourceKind.Repository, "https://helm.cilium.io");

    public CiliumDefaults Defaults { get; init; } = CiliumDefaults.Slipway;

    internal CiliumOwner Owner { get; init; }

    public MasqueradeProfile Masquerade { get; init; } = MasqueradeProfile.None;

    /// <summary>True for <c>hostRouting: auto</c>. Off by default, so that clusters from before that key keep what they have.</summary>
    internal bool PrefersEbpfHostRouting { get; init; }

    public AccelerationProfile Acceleration { get; init; } = AccelerationProfile.Disabled;

    public FlowLogPlace FlowLog { get; init; } = FlowLogPlace.Memory;

    /// <summary>Network devices for Cilium; empty lets it detect them.</summary>
    public IReadOnlyList<string> Devices { get; init; } = [];

    /// <summary>All nodes on one L2 segment, so that each can hold direct routes to the others' pods.</summary>
    public bool AutoDirectNodeRoutes { get; init; } = true;

    /// <summary>Chart values that win over the generated ones, as YAML text; null when there are none.</summary>
    public string? ValuesOverride { get; init; }

    /// <summary>Line of the overrides in cluster.yaml, for findings.</summary>
    public int ValuesOverrideLine { get; init; }

    /// <summary>The same values with each at its line and column of cluster.yaml; null when they were not read from one.</summary>
    internal string? PlacedValues { get; init; }
}
