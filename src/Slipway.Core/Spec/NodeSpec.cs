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

    /// <summary>
    /// The machine's address in maintenance mode, usually a DHCP lease, if it differs from <see cref="Address"/>. It appears in no machine
    /// config.
    /// </summary>
    internal string? MaintenanceAddress { get; init; }

    /// <summary>The port of the Talos API, which is 50000 on every real node.</summary>
    public int Port { get; init; } = 50000;

    public required NodeRole Role { get; init; }

    /// <summary>The identity that the machine must report before it is changed.</summary>
    public NodeIdentity Identity { get; init; } = new();

    public required InstallSpec Install { get; init; }

    /// <summary>Data disks by the name of the volume that each of them holds.</summary>
    public IReadOnlyDictionary<string, DataDiskSpec> Disks { get; init; } = new Dictionary<string, DataDiskSpec>();

    /// <summary>This node's Talos version if it differs from the cluster's, for example during an upgrade; otherwise null.</summary>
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

    /// <summary>How the node reboots. When a spec is read, the cluster's setting is filled in for nodes that have none.</summary>
    internal RebootMode? RebootMode { get; init; }

    /// <summary>The Talos platform of the installers that Slipway chooses or builds for it.</summary>
    internal string Platform { get; init; } = TalosPlatforms.Metal;

    public InterfaceSpec? Interface { get; init; }

    /// <summary>
    /// A second network for cluster-internal traffic. If it has the same name as <see cref="Interface"/>, it is a VLAN on that link.
    /// </summary>
    public InterfaceSpec? PrivateInterface { get; init; }

    /// <summary>The network in the node's final machine config; null until the patches and base config are read.</summary>
    internal NodeNetwork? FinalNetwork { get; init; }

    internal IEnumerable<InterfaceSpec> Interfaces => new[] { Interface, PrivateInterface }.OfType<InterfaceSpec>();

    /// <summary>True for a private interface that only adds a VLAN to the link of the main one.</summary>
    internal bool SharesLink(InterfaceSpec link) => !ReferenceEquals(link, Interface) && link.Name == Interface?.Name;

    /// <summary>Kubernetes node labels.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <summary>The taints, mapping each key to <c>[value:]Effect</c> as in a Talos config.</summary>
    public IReadOnlyDictionary<string, string> Taints { get; init; } = new Dictionary<string, string>();

    /// <summary>A named node profile such as <c>agave</c>, or null for none.</summary>
    public string? Profile { get; init; }

    /// <summary>The profile that the spec declares under <see cref="Profile"/>; null if the spec does not declare it.</summary>
    public ProfileSpec? Layout { get; init; }

    /// <summary>
    /// The Solana client that the node is tuned for: the profile's client, or else the client that the profile is named after.
    /// </summary>
    public ValidatorClient Client => Layout?.Client ?? ValidatorClients.Named(Profile);

    /// <summary>
    /// The base64 SHA-256 of the maintenance certificate's SubjectPublicKeyInfo, as shown on the console. Null means trust on first use.
    /// The fingerprint changes at each boot, and at least once a day.
    /// </summary>
    public string? MaintenanceFingerprint { get; init; }

    public IReadOnlyList<PatchRef> Patches { get; init; } = [];

    /// <summary>Returns an entry that matches whichever machine responds at the address.</summary>
    internal NodeSpec ForAnyMachineAt(string address) =>
        this with
        {
            Name = address,
            Address = address,
            Identity = new(),
            MaintenanceFingerprint = null,
            MaintenanceAddress = null,
        };
}

/// <summary>
/// The hardware identifiers of a machine. All given values must match the node's SMBIOS SystemInformation and LinkStatus. If none is given,
/// only the address identifies the machine.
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

/// <summary>The identifiers of a disk, which stay the same across reboots and installations.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract record DiskMark
{
    /// <summary>Folder of udev's links to disks. Talos lists them as a disk's symlinks.</summary>
    internal const string Links = "/dev/disk/";

    /// <summary>The directory of the symlinks that are derived from a disk's hardware identifiers.</summary>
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
    /// <summary>
    /// A device such as <c>/dev/nvme0n1</c>, whose name can change between boots, or a symlink in <c>/dev/disk/by-id</c>.
    /// </summary>
    public string? Disk { get; init; }

    /// <summary>Wipe the disk before the install; only allowed with serial, WWID or a link by id.</summary>
    public bool Wipe { get; init; }
}

/// <summary>A disk that Talos formats once, and whose volume it mounts: exactly one of serial, WWID and link is given.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DataDiskSpec : DiskMark
{
    /// <summary>The directory on the node under which each volume is mounted.</summary>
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
