using System.Collections.ObjectModel;
using System.ComponentModel;

namespace Slipway.Core.Spec;

[EditorBrowsable(EditorBrowsableState.Never)]
public enum NodeRole
{
    ControlPlane,
    Worker,
}

/// <summary>One machine.</summary>
public sealed record NodeSpec
{
    /// <summary>Its hostname and Kubernetes node name: a DNS label.</summary>
    public required string Name { get; init; }

    /// <summary>IP address or DNS name of its Talos API, without a port.</summary>
    public required string Address { get; init; }

    /// <summary>Where its machine answers while it is blank, if not at <see cref="Address"/>: its DHCP lease. No config has it.</summary>
    internal string? MaintenanceAddress { get; init; }

    /// <summary>50000 on every real node.</summary>
    public int Port { get; init; } = 50000;

    public required NodeRole Role { get; init; }

    /// <summary>The identity that the machine must report before it is changed.</summary>
    public NodeIdentity Identity { get; init; } = new();

    public required InstallSpec Install { get; init; }

    /// <summary>Data disks by the name of the volume that each of them holds.</summary>
    public IReadOnlyDictionary<string, DataDiskSpec> Disks { get; init; } = new Dictionary<string, DataDiskSpec>();

    /// <summary>The Talos of this node where it is not the cluster's, as in the middle of an upgrade; null for the cluster's.</summary>
    public ReleaseVersion? Talos { get; init; }

    /// <summary>The installer of this node, or null for the cluster's.</summary>
    public string? InstallerImage { get; init; }

    /// <summary>Path of an installer's archive that is sent to this node.</summary>
    public string? InstallerArchive { get; init; }

    /// <summary>System extensions besides those of the cluster and the profile, as <c>vendor/name</c>.</summary>
    public IReadOnlyList<string> Extensions { get; init; } = [];

    /// <summary>Kernel arguments besides those of the profile.</summary>
    internal IReadOnlyList<string> KernelArgs { get; init; } = [];

    /// <summary>Whether it boots with Secure Boot; null for the cluster's setting.</summary>
    public bool? SecureBoot { get; init; }

    /// <summary>Variables for config patches, which override the cluster's.</summary>
    internal IReadOnlyDictionary<string, Variable> Variables { get; init; } = ReadOnlyDictionary<string, Variable>.Empty;

    /// <summary>How the node reboots. A spec that was read has the cluster's setting here if the node has none of its own.</summary>
    internal RebootMode? RebootMode { get; init; }

    /// <summary>The Talos platform of the installers that Slipway chooses or builds for it.</summary>
    internal string Platform { get; init; } = TalosPlatforms.Metal;

    public InterfaceSpec? Interface { get; init; }

    /// <summary>A second network, for the cluster's own traffic. With the name of <see cref="Interface"/>, a VLAN on that link.</summary>
    public InterfaceSpec? PrivateInterface { get; init; }

    /// <summary>The network as the node's final config has it; null until patches and base config are read.</summary>
    internal NodeNetwork? FinalNetwork { get; init; }

    internal IEnumerable<InterfaceSpec> Interfaces => new[] { Interface, PrivateInterface }.OfType<InterfaceSpec>();

    /// <summary>True for a private interface that only adds a VLAN to the link of the main one.</summary>
    internal bool SharesLink(InterfaceSpec link) => !ReferenceEquals(link, Interface) && link.Name == Interface?.Name;

    /// <summary>Kubernetes node labels.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <summary>Key to <c>[value:]Effect</c>, as Talos writes taints.</summary>
    public IReadOnlyDictionary<string, string> Taints { get; init; } = new Dictionary<string, string>();

    /// <summary>A named node profile such as <c>agave</c>, or null for none.</summary>
    public string? Profile { get; init; }

    /// <summary>The profile declared under that name in the spec; null when it declares nothing.</summary>
    public ProfileSpec? Layout { get; init; }

    /// <summary>The client that the node is for: its profile's, or the one that the profile is called after.</summary>
    public ValidatorClient Client => Layout?.Client ?? ValidatorClients.Named(Profile);

    /// <summary>
    /// Base64 of SHA-256 over the SubjectPublicKeyInfo of the maintenance certificate, as the console shows it; null trusts
    /// the first answer. It changes within a day, and at each boot.
    /// </summary>
    public string? MaintenanceFingerprint { get; init; }

    public IReadOnlyList<PatchRef> Patches { get; init; } = [];
}

/// <summary>
/// Marks by which a machine is known. Those given must all match (SMBIOS SystemInformation and LinkStatus of the node);
/// with none, the address alone is trusted.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeIdentity
{
    /// <summary>SMBIOS system UUID, lower case.</summary>
    public string? Uuid { get; init; }

    /// <summary>Permanent MAC of one of its links, lower case, colons.</summary>
    public string? Mac { get; init; }

    /// <summary>SMBIOS system serial number.</summary>
    public string? Serial { get; init; }

    public bool IsEmpty => Uuid is null && Mac is null && Serial is null;
}

/// <summary>Marks by which a disk is known. They stay the same over reboots and installs.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract record DiskMark
{
    /// <summary>Folder of udev's links to disks. Talos lists them as a disk's symlinks.</summary>
    internal const string Links = "/dev/disk/";

    /// <summary>The links that are made of a disk's own marks.</summary>
    internal const string LinksById = Links + "by-id/";

    public string? Serial { get; init; }

    public string? Wwid { get; init; }

    /// <summary>The path of the device, or of a link to it.</summary>
    internal string? Path => (this as InstallSpec)?.Disk ?? (this as DataDiskSpec)?.Disk;
}

/// <summary>The disk that Talos is installed on: exactly one of serial, WWID and device is given.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record InstallSpec : DiskMark
{
    /// <summary>Such as <c>/dev/nvme0n1</c>, which can change between boots, or a link in <c>/dev/disk/by-id</c>.</summary>
    public string? Disk { get; init; }

    /// <summary>Wipe the disk before the install; only allowed with serial, WWID or a link by id.</summary>
    public bool Wipe { get; init; }
}

/// <summary>A disk that Talos formats once, and whose volume it mounts: exactly one of serial, WWID and link is given.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DataDiskSpec : DiskMark
{
    /// <summary>Folder of the node that has a folder for each volume.</summary>
    public const string MountPoint = "/var/mnt";

    /// <summary>A link in <c>/dev/disk/by-id</c> or <c>/dev/disk/by-path</c>.</summary>
    public string? Disk { get; init; }

    /// <summary>xfs or ext4.</summary>
    public string Filesystem { get; init; } = "xfs";
}

/// <summary>The modes of <c>talosctl reboot --mode</c>.</summary>
internal enum RebootMode
{
    /// <summary>Talos starts the next kernel with kexec if it can.</summary>
    Default,

    /// <summary>The machine restarts through its firmware.</summary>
    Powercycle,
}
