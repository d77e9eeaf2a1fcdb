using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>Source NAT for pod traffic that leaves the cluster (Cilium's masquerading).</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum MasqueradeProfile
{
    /// <summary>
    /// No masquerading: packets keep their pod address. iptables has no NAT rule, and the router needs a route to the pod network.
    /// </summary>
    None,

    /// <summary>Masquerading in eBPF. CoreDNS then queries the upstream resolver directly, which allows eBPF host routing.</summary>
    Ebpf,

    /// <summary>Masquerading in iptables, as with the chart's defaults and with flannel.</summary>
    Iptables,
}

/// <summary>The source of the Helm values that the spec does not set.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum CiliumDefaults
{
    /// <summary>Slipway's values for Talos and validators: metrics, Hubble's relay, the bandwidth manager and more.</summary>
    Slipway,

    /// <summary>The chart's default values, as in a release that was installed by hand.</summary>
    Chart,
}

/// <summary>The tool that manages Cilium after it is installed.</summary>
internal enum CiliumOwner
{
    Slipway,
    Flux,
    ArgoCd,
    Other,
}

/// <summary>Cilium's XDP acceleration for load balancing, which uses the NIC's XDP hook.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum AccelerationProfile
{
    /// <summary>Cilium does not use the XDP hook, which stays free for Slipway's filter or the validator.</summary>
    Disabled,

    BestEffort,

    Native,
}

/// <summary>Where a node keeps Hubble's log of refused connections.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum FlowLogPlace
{
    /// <summary>In /var/run, which is in memory on Talos. The log is lost on reboot.</summary>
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

    /// <summary>The small stub chart that ships with Slipway. Only a rehearsal may use it.</summary>
    StandIn,
}

/// <param name="Location">Repository URL, oci:// reference or path.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ChartSource(ChartSourceKind Kind, string Location)
{
    /// <summary>The digest of the chart's archive, as <c>sha256:</c> and hexadecimal digits; null accepts any archive.</summary>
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

    /// <summary>
    /// True for <c>hostRouting: auto</c>. Off by default, so that clusters created before this key existed keep their routing.
    /// </summary>
    internal bool PrefersEbpfHostRouting { get; init; }

    public AccelerationProfile Acceleration { get; init; } = AccelerationProfile.Disabled;

    public FlowLogPlace FlowLog { get; init; } = FlowLogPlace.Memory;

    /// <summary>Network devices for Cilium; empty lets it detect them.</summary>
    public IReadOnlyList<string> Devices { get; init; } = [];

    /// <summary>True if each node has direct routes to the other nodes' pods. Requires all nodes to be on one L2 segment.</summary>
    public bool AutoDirectNodeRoutes { get; init; } = true;

    /// <summary>Helm values that override the generated values, as YAML text; null if there are none.</summary>
    public string? ValuesOverride { get; init; }

    /// <summary>Line of the overrides in cluster.yaml, for findings.</summary>
    public int ValuesOverrideLine { get; init; }

    /// <summary>
    /// The Helm value overrides, formatted so that each keeps its line and column from cluster.yaml; null if they were not read from that
    /// file.
    /// </summary>
    internal string? PlacedValues { get; init; }
}
