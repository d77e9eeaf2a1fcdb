using System.ComponentModel;
using Slipway.Core.Filter;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Observing;

[EditorBrowsable(EditorBrowsableState.Never)]
public enum NodeMode
{
    /// <summary>No answer; <see cref="NodeObservation.Failure"/> says why.</summary>
    Unreachable,

    /// <summary>Answers with its own, unknown certificate: it has no configuration.</summary>
    Maintenance,

    /// <summary>Answers to our cluster's certificates.</summary>
    Configured,
}

/// <summary>Talos' MachineStatus.stage.</summary>
public enum NodeStage
{
    Unknown,
    Booting,
    Installing,
    Maintenance,
    Running,
    Rebooting,
    ShuttingDown,
    Resetting,
    Upgrading,
}

/// <summary>A snapshot of one node's self-reported state. Fields that the node's mode or version does not tell are null.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeObservation
{
    /// <summary>The SMBIOS manufacturer of simulated machines.</summary>
    public const string RehearsalManufacturer = "Slipway rehearsal";

    /// <summary>The node's name in the spec.</summary>
    public required string Name { get; init; }

    public required NodeMode Mode { get; init; }

    public NodeFailure? Failure { get; init; }

    /// <summary>The endpoint that forwarded the calls; null when the node answered at its own address.</summary>
    public string? Endpoint { get; init; }

    /// <summary>The node's maintenanceAddress, when its blank machine answered there and not at the node's address.</summary>
    internal string? Lease { get; init; }

    /// <summary>On a silent node: how a blank machine at its maintenanceAddress differs from the node's.</summary>
    internal string? OtherAtLease { get; init; }

    /// <summary>On a silent node: why its maintenanceAddress gave no answer either.</summary>
    internal NodeFailure? LeaseFailure { get; init; }

    public ReleaseVersion? Talos { get; init; }

    public string? Uuid { get; init; }

    public string? Serial { get; init; }

    /// <summary>The name that a configured machine goes by, in etcd and Kubernetes too.</summary>
    public string? Hostname { get; init; }

    /// <summary>The machine says that it is simulated. A loopback address does not tell: it may be a tunnel to a real one.</summary>
    public bool IsRehearsed { get; init; }

    /// <summary>Permanent MACs of the physical links, lower case.</summary>
    public IReadOnlyList<string> Macs { get; init; } = [];

    /// <summary><c>controlplane</c>, <c>worker</c> or null.</summary>
    public string? MachineType { get; init; }

    public NodeStage Stage { get; init; } = NodeStage.Unknown;

    /// <summary>MachineStatus.ready; false on every node until a CNI runs.</summary>
    public bool Ready { get; init; }

    /// <summary>Names of MachineStatus' unmet conditions.</summary>
    public IReadOnlyList<UnmetCondition> Unmet { get; init; } = [];

    /// <summary>The config as it was last submitted and saved on disk.</summary>
    public Sensitive? Config { get; init; }

    /// <summary>
    /// The config that is in force, when it is another than the saved one: that one is staged until a reboot, or this one is on trial and
    /// goes away by itself. Null when both are the same. Told from Talos 1.10 on.
    /// </summary>
    public Sensitive? ActiveConfig { get; init; }

    public string? BootId { get; init; }

    /// <summary>Null on a machine without Talos on a disk, and where the node was asked for its stage alone.</summary>
    public BootObservation? Boot { get; init; }

    internal bool HasFilterExtension => FilterVersion is not null;

    /// <summary>The version of the packet filter's extension in the booted image; null if the image has none, or was not seen.</summary>
    internal string? FilterVersion => Boot?.Extensions.FirstOrDefault(extension => extension.Name == FilterExtension.Name)?.Version;

    /// <summary>Null when no status of the packet filter's agent was read.</summary>
    internal FilterAgentObservation? FilterAgent { get; init; }

    /// <summary>The service of the packet filter's agent was stopped or has failed. Talos does not start it again.</summary>
    internal bool IsFilterStopped { get; init; }

    /// <summary>Says whether a machine in maintenance mode booted with Secure Boot. <see cref="Boot"/> says it of the others.</summary>
    internal bool? SecureBoot { get; init; }

    /// <summary>The system that a blank machine booted from its ISO or from the network. Null once Talos is on a disk.</summary>
    internal BootObservation? BootMedium { get; init; }

    /// <summary>META's key 0x0a: a network that Talos sets up with or without a config. Null when there is none.</summary>
    internal string? NetworkKey { get; init; }

    public IReadOnlyList<DiskObservation> Disks { get; init; } = [];

    public IReadOnlyList<LinkObservation> Links { get; init; } = [];

    internal IReadOnlyList<ProvidedServers> ProvidedServers { get; init; } = [];

    /// <summary>Logical CPUs that the firmware tells of (SMBIOS); null when it tells of none. Known in maintenance mode too.</summary>
    public int? Threads { get; init; }

    /// <summary>Cores that the firmware tells of; null when it tells of none.</summary>
    public int? Cores { get; init; }

    /// <summary>
    /// Base64 of SHA-256 over the SubjectPublicKeyInfo of the certificate that the node showed. On an unreachable node: that of a machine
    /// in maintenance mode which is not the one that the spec names.
    /// </summary>
    public string? Fingerprint { get; init; }

    /// <summary>Member id in etcd, hexadecimal, when the node says that it is one.</summary>
    public string? EtcdMemberId { get; init; }

    public bool? TimeSynced { get; init; }

    /// <summary>Why the last attempt to install failed, in the node's words; it tries again by itself. Told from Talos 1.14 on.</summary>
    public string? InstallFailure { get; init; }

    /// <summary>In maintenance mode, whatever its fingerprint is.</summary>
    internal bool IsBlank => this is { Mode: NodeMode.Maintenance } or { Mode: NodeMode.Unreachable, Fingerprint: not null };

    /// <summary>Nothing answered. A blank machine and one that refuses our certificate have answered.</summary>
    internal bool IsSilent => IsNotAnswering && Fingerprint is null;

    /// <summary>The node is unreachable because the connection failed or timed out, not because either side refused the other.</summary>
    internal bool IsNotAnswering =>
        Mode == NodeMode.Unreachable && Failure is null or { Reason: FailureReason.Unreachable or FailureReason.TimedOut };

    /// <summary>On an unreachable node: the answers of a machine at its address that is not taken for the node, and gets nothing.</summary>
    internal NodeObservation? Unconfirmed { get; init; }

    /// <summary>Whichever machine has the node's address.</summary>
    internal NodeObservation Machine => Unconfirmed ?? this;
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeFailure(FailureReason Reason, string Message)
{
    /// <summary>The machine has a configuration, and its certificate is not from our CA.</summary>
    public bool IsOfOtherCluster { get; init; }

    /// <inheritdoc cref="SlipwayException.IsLate"/>
    public bool IsLate { get; init; }
}

public sealed record UnmetCondition(string Name, string Reason);

/// <summary>A user volume as Talos reports it (VolumeStatus, MountStatus).</summary>
/// <param name="Name">Without Talos' prefix <c>u-</c>.</param>
/// <param name="Phase"><c>waiting</c>, <c>failed</c>, <c>missing</c>, <c>ready</c> …; a ready one may still be unmounted.</param>
/// <param name="Error">Talos' reason for the phase <c>failed</c>.</param>
public sealed record VolumeObservation(string Name, string Phase, string? Error, bool IsMounted);

/// <param name="Size">Bytes.</param>
public sealed record DiskObservation(
    string Device,
    string? Serial,
    string? Wwid,
    string? Model,
    ulong Size,
    bool IsSystemDisk,
    bool ReadOnly
)
{
    /// <summary>Its filesystem and the labels of its partitions; empty for a blank disk, null when the node does not say.</summary>
    public string? Content { get; init; }

    /// <summary>Its other names, such as <c>/dev/disk/by-id/nvme-eui.0025</c>.</summary>
    public IReadOnlyList<string> Symlinks { get; init; } = [];

    internal bool IsUsb { get; init; }

    /// <summary>The devices that a RAID array or a device-mapper volume is made of. A partition counts as its disk.</summary>
    internal IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>True for a RAID array or a device-mapper volume, which Talos lists like a disk.</summary>
    internal bool IsArray => Members.Count > 0 || IsRaid || Device.StartsWith("/dev/dm-", StringComparison.Ordinal);

    /// <summary>True for an open encrypted volume. LVM and multipath use the device mapper too, and their links say so.</summary>
    internal bool IsOpenVolume =>
        Device.StartsWith("/dev/dm-", StringComparison.Ordinal)
        && Symlinks.All(link =>
            !link.Contains("/dm-uuid-", StringComparison.Ordinal) || link.Contains("-CRYPT-", StringComparison.Ordinal)
        );

    internal bool IsRaid => Device.StartsWith("/dev/md", StringComparison.Ordinal);

    /// <summary>Tells whether the disk has this data volume, such as <c>ledger</c>.</summary>
    internal bool Holds(string volume) => Content?.Split(", ").Contains($"u-{volume}") == true;
}

/// <param name="SpeedMbit">0 when the link does not say.</param>
/// <param name="Addresses">With their prefix length.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LinkObservation(
    string Name,
    string Mac,
    int Mtu,
    bool Up,
    string? Driver,
    int SpeedMbit,
    IReadOnlyList<string> Addresses
)
{
    /// <summary>Ethernet that no software made.</summary>
    public bool IsPhysical { get; init; }

    /// <summary>Other names by which a machine config may refer to the link, such as <c>enx</c> and its MAC address.</summary>
    internal IReadOnlyList<string> AltNames { get; init; } = [];

    /// <summary>The address that the NIC was made with; the present one changes inside a bond. Null when the link has none.</summary>
    public string? PermanentMac { get; init; }

    /// <summary><c>0000:81:00.0</c>; null for links that are on no bus.</summary>
    public string? BusPath { get; init; }

    /// <summary><c>vlan</c>, <c>bond</c> …; empty for a link that no software made.</summary>
    public string Kind { get; init; } = "";

    /// <summary>The kernel's number of the link; 0 when it is not known.</summary>
    public int Index { get; init; }

    /// <summary>Index of the link beneath, which a VLAN has; else 0.</summary>
    public int ParentIndex { get; init; }

    /// <summary>Index of the bond or bridge that the link is a member of; else 0.</summary>
    public int MasterIndex { get; init; }

    /// <summary>The tag of a VLAN; else 0.</summary>
    public int VlanId { get; init; }

    /// <summary>Null unless the link is a bond.</summary>
    public BondObservation? Bond { get; init; }

    /// <summary>True for the NIC that the spec means by this member of a bond.</summary>
    internal bool Is(BondMember member) =>
        IsPhysical
        && member switch
        {
            { Name: { } name } => Name == name,
            { Mac: { } mac } => (PermanentMac ?? Mac) == mac,
            _ => BusPath == member.Pci,
        };

    /// <summary>True for the parent of this VLAN, and for the members of this bond or bridge.</summary>
    internal bool RestsOn(LinkObservation other) =>
        other.Index > 0 && (other.Index == ParentIndex || (other.MasterIndex == Index && Kind is "bond" or "bridge"));
}

/// <summary>Settings of a bond, in the words of the kernel.</summary>
public sealed record BondObservation(string Mode, string? LacpRate, string? XmitHashPolicy);

/// <summary>A route of the main table.</summary>
/// <param name="Destination">A CIDR; <c>0.0.0.0/0</c> or <c>::/0</c> for a default route.</param>
/// <param name="Gateway">Null when the destination is on the link.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RouteObservation(string Link, string Destination, string? Gateway);

/// <summary>Status of etcd on one node. Ids are hexadecimal.</summary>
public sealed record EtcdStatus
{
    public required string MemberId { get; init; }

    /// <summary>Null while there is no leader.</summary>
    public string? LeaderId { get; init; }

    public required long DatabaseBytes { get; init; }

    public required long DatabaseBytesInUse { get; init; }

    public required ulong RaftIndex { get; init; }

    public required ulong RaftAppliedIndex { get; init; }

    public required bool IsLearner { get; init; }

    public IReadOnlyList<string> Errors { get; init; } = [];
}

/// <summary>Reads what programs write to a node's kernel log: "user: warning: [TIME]: TEXT".</summary>
internal static class KernelLine
{
    private const string Talos = "[talos]";

    /// <summary>The installer writes there as Talos does, without its prefix (Talos: internal/pkg/install/install.go).</summary>
    public static string? FindInstallerText(string line) =>
        FindText(line) is { } text && !text.StartsWith(Talos, StringComparison.Ordinal) ? Excerpt.Clean(text, 400) : null;

    /// <summary>
    /// Talos repeats a failed pull for 20 minutes and sends no event. It logs each different error once, so the past must be read too
    /// (Talos: internal/pkg/containers/image/image.go).
    /// </summary>
    public static string? FindPullFailure(string line) =>
        FindText(line) is { } text && text.StartsWith($"{Talos} retrying error: failed to pull image ", StringComparison.Ordinal)
            ? Excerpt.Clean(text.Split(": ", 2)[1], 800)
            : null;

    private static string? FindText(string line) =>
        line.StartsWith("user:", StringComparison.Ordinal) && line.Split("]: ", 2)[^1].Trim() is { Length: > 0 } text ? text : null;
}
