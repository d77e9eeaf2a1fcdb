using System.ComponentModel;
using Slipway.Core.Filter;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Observing;

[EditorBrowsable(EditorBrowsableState.Never)]
public enum NodeMode
{
    /// <summary>The node does not respond; <see cref="NodeObservation.Failure"/> says why.</summary>
    Unreachable,

    /// <summary>The node has no config, and responds with a self-signed certificate.</summary>
    Maintenance,

    /// <summary>The node accepts this cluster's certificates.</summary>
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

/// <summary>
/// A snapshot of one node's self-reported state. Fields are null if the node's mode or Talos version does not expose them.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeObservation
{
    /// <summary>The SMBIOS manufacturer of simulated machines.</summary>
    public const string RehearsalManufacturer = "Slipway rehearsal";

    /// <summary>The node's name in the spec.</summary>
    public required string Name { get; init; }

    public required NodeMode Mode { get; init; }

    public NodeFailure? Failure { get; init; }

    /// <summary>The endpoint that forwarded the calls; null if the node responded at its own address.</summary>
    public string? Endpoint { get; init; }

    /// <summary>
    /// The node's maintenanceAddress, if the machine responded there in maintenance mode instead of at the node's address; otherwise null.
    /// </summary>
    internal string? Lease { get; init; }

    /// <summary>For an unreachable node: how the blank machine at its maintenanceAddress differs from the expected machine.</summary>
    internal string? OtherAtLease { get; init; }

    /// <summary>For an unreachable node: why its maintenanceAddress did not respond either.</summary>
    internal NodeFailure? LeaseFailure { get; init; }

    public ReleaseVersion? Talos { get; init; }

    public string? Uuid { get; init; }

    public string? Serial { get; init; }

    /// <summary>The hostname of a configured machine, which is also its name in etcd and Kubernetes.</summary>
    public string? Hostname { get; init; }

    /// <summary>
    /// True if the machine reports that it is simulated. A loopback address is no proof, because it may be a tunnel to a real machine.
    /// </summary>
    public bool IsRehearsed { get; init; }

    /// <summary>Permanent MACs of the physical links, lower case.</summary>
    public IReadOnlyList<string> Macs { get; init; } = [];

    /// <summary><c>controlplane</c>, <c>worker</c> or null.</summary>
    public string? MachineType { get; init; }

    public NodeStage Stage { get; init; } = NodeStage.Unknown;

    /// <summary>MachineStatus.ready; false on every node until a CNI runs.</summary>
    public bool Ready { get; init; }

    /// <summary>The unmet conditions of MachineStatus, each with its reason.</summary>
    public IReadOnlyList<UnmetCondition> Unmet { get; init; } = [];

    /// <summary>The config as it was last submitted and saved on disk.</summary>
    public Sensitive? Config { get; init; }

    /// <summary>
    /// The active config if it differs from the saved config; otherwise null. They differ while the saved config is staged until a reboot,
    /// or while the active config is applied in try mode. Reported from Talos 1.10 on.
    /// </summary>
    public Sensitive? ActiveConfig { get; init; }

    /// <summary>The config that is in effect now.</summary>
    internal Sensitive? RunningConfig => ActiveConfig ?? Config;

    public string? BootId { get; init; }

    /// <summary>The booted image; null if the machine has no Talos on disk, or if only the node's stage was queried.</summary>
    public BootObservation? Boot { get; init; }

    internal bool HasFilterExtension => FilterVersion is not null;

    /// <summary>The version of the packet filter's extension in the booted image; null if the image has none, or was not seen.</summary>
    internal string? FilterVersion => Boot?.Extensions.FirstOrDefault(extension => extension.Name == FilterExtension.Name)?.Version;

    /// <summary>The status of the XDP filter's agent; null if it was not read.</summary>
    internal FilterAgentObservation? FilterAgent { get; init; }

    /// <summary>True if the service of the XDP filter's agent was stopped or has failed. Talos does not restart it.</summary>
    internal bool IsFilterStopped { get; init; }

    /// <summary>Whether a machine in maintenance mode booted with Secure Boot. For other machines, see <see cref="Boot"/>.</summary>
    internal bool? SecureBoot { get; init; }

    /// <summary>The system that a blank machine booted from its ISO or from the network. Null once Talos is on a disk.</summary>
    internal BootObservation? BootMedium { get; init; }

    /// <summary>
    /// The value of META key 0x0a: a network configuration that Talos applies with or without a machine config. Null if it is not set.
    /// </summary>
    internal string? NetworkKey { get; init; }

    public IReadOnlyList<DiskObservation> Disks { get; init; } = [];

    public IReadOnlyList<LinkObservation> Links { get; init; } = [];

    internal IReadOnlyList<ProvidedServers> ProvidedServers { get; init; } = [];

    /// <summary>The number of logical CPUs in SMBIOS; null if the firmware reports none. Also available in maintenance mode.</summary>
    public int? Threads { get; init; }

    /// <summary>The number of cores in SMBIOS; null if the firmware reports none.</summary>
    public int? Cores { get; init; }

    /// <summary>
    /// The Base64 SHA-256 hash of the SubjectPublicKeyInfo in the node's certificate. If the node counts as unreachable because a machine
    /// in maintenance mode does not match the spec, this is that machine's fingerprint.
    /// </summary>
    public string? Fingerprint { get; init; }

    /// <summary>The node's etcd member ID in hexadecimal; null unless the node reports that it is a member.</summary>
    public string? EtcdMemberId { get; init; }

    public bool? TimeSynced { get; init; }

    /// <summary>Talos' error for the last failed install attempt, which it retries automatically. Reported from Talos 1.14 on.</summary>
    public string? InstallFailure { get; init; }

    /// <summary>True if the machine is blank, that is, in maintenance mode, even if its fingerprint does not match the spec.</summary>
    internal bool IsBlank => this is { Mode: NodeMode.Maintenance } or { Mode: NodeMode.Unreachable, Fingerprint: not null };

    /// <summary>
    /// True if nothing responded at the address. False for a blank machine, and for a machine that rejects Slipway's certificate.
    /// </summary>
    internal bool IsSilent => IsNotAnswering && Fingerprint is null;

    /// <summary>The node is unreachable because the connection failed or timed out, not because either side refused the other.</summary>
    internal bool IsNotAnswering =>
        Mode == NodeMode.Unreachable && Failure is null or { Reason: FailureReason.Unreachable or FailureReason.TimedOut };

    /// <summary>
    /// For an unreachable node: the observation of a machine at its address that is not accepted as this node. Slipway sends nothing to
    /// that machine.
    /// </summary>
    internal NodeObservation? Unconfirmed { get; init; }

    /// <summary>The observation of the machine at the node's address, whether or not it is accepted as this node.</summary>
    internal NodeObservation Machine => Unconfirmed ?? this;
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeFailure(FailureReason Reason, string Message)
{
    /// <summary>True if the machine is configured, and its certificate is not from this cluster's CA.</summary>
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
    /// <summary>The disk's filesystem and partition labels; empty for a blank disk, null if the node does not report them.</summary>
    public string? Content { get; init; }

    /// <summary>Its other names, such as <c>/dev/disk/by-id/nvme-eui.0025</c>.</summary>
    public IReadOnlyList<string> Symlinks { get; init; } = [];

    internal bool IsUsb { get; init; }

    /// <summary>The devices that a RAID array or a device-mapper volume is made of. A partition counts as its disk.</summary>
    internal IReadOnlyList<string> Members { get; init; } = [];

    /// <summary>True for a RAID array or a device-mapper volume, which Talos lists like a disk.</summary>
    internal bool IsArray => Members.Count > 0 || IsRaid || Device.StartsWith("/dev/dm-", StringComparison.Ordinal);

    /// <summary>
    /// True for an open encrypted volume. LVM and multipath also use the device mapper, but their symlinks identify them.
    /// </summary>
    internal bool IsOpenVolume =>
        Device.StartsWith("/dev/dm-", StringComparison.Ordinal)
        && Symlinks.All(link =>
            !link.Contains("/dm-uuid-", StringComparison.Ordinal) || link.Contains("-CRYPT-", StringComparison.Ordinal)
        );

    internal bool IsRaid => Device.StartsWith("/dev/md", StringComparison.Ordinal);

    /// <summary>True if the disk has this data volume, such as <c>ledger</c>.</summary>
    internal bool Holds(string volume) => Content?.Split(", ").Contains($"u-{volume}") == true;
}

/// <param name="SpeedMbit">The link speed in Mbit/s; 0 if it is not reported.</param>
/// <param name="Addresses">The link's addresses, with prefix length.</param>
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
    /// <summary>True for a physical Ethernet link.</summary>
    public bool IsPhysical { get; init; }

    /// <summary>Other names by which a machine config may refer to the link, such as <c>enx</c> and its MAC address.</summary>
    internal IReadOnlyList<string> AltNames { get; init; } = [];

    /// <summary>The NIC's factory MAC address; null if it has none. The current MAC address changes inside a bond.</summary>
    public string? PermanentMac { get; init; }

    /// <summary>The bus address, such as <c>0000:81:00.0</c>; null for a link that is not on a bus.</summary>
    public string? BusPath { get; init; }

    /// <summary>The kind of a virtual link, such as <c>vlan</c> or <c>bond</c>; empty for a physical link.</summary>
    public string Kind { get; init; } = "";

    /// <summary>The kernel's interface index; 0 if unknown.</summary>
    public int Index { get; init; }

    /// <summary>The index of a VLAN's parent link; otherwise 0.</summary>
    public int ParentIndex { get; init; }

    /// <summary>Index of the bond or bridge that the link is a member of; else 0.</summary>
    public int MasterIndex { get; init; }

    /// <summary>The tag of a VLAN; else 0.</summary>
    public int VlanId { get; init; }

    /// <summary>Null unless the link is a bond.</summary>
    public BondObservation? Bond { get; init; }

    /// <summary>True if this NIC matches a bond member in the spec.</summary>
    internal bool Is(BondMember member) =>
        IsPhysical
        && member switch
        {
            { Name: { } name } => Name == name,
            { Mac: { } mac } => (PermanentMac ?? Mac) == mac,
            _ => BusPath == member.Pci,
        };

    /// <summary>True if <paramref name="other"/> is the parent of this VLAN, or a member of this bond or bridge.</summary>
    internal bool RestsOn(LinkObservation other) =>
        other.Index > 0 && (other.Index == ParentIndex || (other.MasterIndex == Index && Kind is "bond" or "bridge"));
}

/// <summary>The settings of a bond, with the kernel's names for the values.</summary>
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

    /// <summary>
    /// Returns the text of an installer line. The installer logs like Talos, but without Talos' prefix (Talos:
    /// internal/pkg/install/install.go).
    /// </summary>
    public static string? FindInstallerText(string line) =>
        FindText(line) is { } text && !text.StartsWith(Talos, StringComparison.Ordinal) ? Excerpt.Clean(text, 400) : null;

    /// <summary>
    /// Returns the error of a failed image pull. Talos retries for 20 minutes without sending an event. It logs each distinct error only
    /// once, so earlier log lines must be read too (Talos: internal/pkg/containers/image/image.go).
    /// </summary>
    public static string? FindPullFailure(string line) =>
        FindText(line) is { } text && text.StartsWith($"{Talos} retrying error: failed to pull image ", StringComparison.Ordinal)
            ? Excerpt.Clean(text.Split(": ", 2)[1], 800)
            : null;

    private static string? FindText(string line) =>
        line.StartsWith("user:", StringComparison.Ordinal) && line.Split("]: ", 2)[^1].Trim() is { Length: > 0 } text ? text : null;
}
