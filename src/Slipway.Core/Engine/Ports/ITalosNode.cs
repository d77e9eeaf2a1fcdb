using System.ComponentModel;
using System.Net;
using Slipway.Core.ControlPlane;
using Slipway.Core.Doctor;

namespace Slipway.Core.Ports;

/// <summary>
/// One Talos node, reached at its own address. Every call has a deadline of its own and fails with a
/// <see cref="Core.Failures.SlipwayException"/> that names the node and the reason.
/// </summary>
/// <remarks>A cancelled call should throw <see cref="OperationCanceledException"/>, and not report an interruption itself.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ITalosNode : INodeServices
{
    NodeSpec Spec { get; }

    /// <summary>Reads the node's state. An unreachable node is returned as an observation instead of causing an exception.</summary>
    Task<NodeObservation> ObserveAsync(ObservationDepth depth, CancellationToken cancellationToken);

    /// <summary>
    /// Closes the connections, so that the next call opens a new one. An existing connection may keep working although new connections
    /// would fail.
    /// </summary>
    void Disconnect();

    /// <summary>Sends a whole machine config. In maintenance mode no client certificate is used.</summary>
    Task<ApplyOutcome> ApplyConfigurationAsync(ApplyRequest request, CancellationToken cancellationToken);

    /// <summary>
    /// Streams the current MachineStatus and its changes. Ends without an error when the connection is lost, as in a reboot.
    /// </summary>
    IAsyncEnumerable<StageObservation> WatchStageAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Yields a checksum of the node's status, services and machine configs: first the current one, then one after each event. Throws when
    /// the connection ends.
    /// </summary>
    /// <param name="maintenance">True for a node in maintenance mode, which has only a status.</param>
    IAsyncEnumerable<string> WatchChangesAsync(bool maintenance, CancellationToken cancellationToken) => AsyncEnumerable.Empty<string>();

    /// <summary>
    /// Starts a new etcd cluster on this node. The node keeps the request only in memory, so confirm the result by listing etcd's members.
    /// </summary>
    Task BootstrapEtcdAsync(CancellationToken cancellationToken);

    /// <param name="local">
    /// True to query only this node's etcd member. Even a local query succeeds only while etcd has a leader, which requires a quorum.
    /// </param>
    Task<IReadOnlyList<EtcdMember>> EtcdMembersAsync(bool local, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the hostnames of the control planes in Talos' cluster discovery, which works without etcd. Empty if discovery is disabled.
    /// </summary>
    Task<IReadOnlyList<string>> DiscoveredControlPlanesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>Returns the addresses at which cluster discovery last saw the control plane with this hostname.</summary>
    Task<IReadOnlyList<string>> DiscoveredAddressesAsync(string hostname, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>Returns the status of the node's own etcd member. Works with or without a leader.</summary>
    Task<EtcdStatus> EtcdStatusAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Writes an etcd snapshot, which contains all Kubernetes secrets. Its last 32 bytes are the SHA-256 hash of the preceding bytes.
    /// </summary>
    Task EtcdSnapshotAsync(Stream target, CancellationToken cancellationToken);

    /// <summary>
    /// Wipes the partitions that store etcd, images and logs (EPHEMERAL and any dedicated partitions), and reboots. The node keeps its
    /// config. Neither drains pods nor leaves etcd first.
    /// </summary>
    Task WipeDataAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Starts a new etcd cluster on this node from a snapshot. Fails with AlreadyDone if etcd has data on the node. As with
    /// <see cref="BootstrapEtcdAsync"/>, confirm the result by listing the members: the node reads the snapshot later, and reports a
    /// damaged snapshot only in its log.
    /// </summary>
    Task EtcdRecoverAsync(Stream snapshot, CancellationToken cancellationToken);

    /// <summary>Reads the node's clock without querying its time server. Returns null if the node does not report the time.</summary>
    Task<ClockReading?> ClockAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Returns the source addresses that the node may see for this computer: exactly one if the address is known, and otherwise those of
    /// all clients of the Talos API. Empty if the node does not report its clients and NAT or a proxy hides the address.
    /// </summary>
    Task<IReadOnlyList<IPAddress>> SourceAddressesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<IPAddress>>([]);

    /// <summary>Returns the node's user volumes, or null if the node does not report them.</summary>
    Task<IReadOnlyList<VolumeObservation>?> VolumesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<VolumeObservation>?>(null);

    /// <summary>
    /// Returns the size and free bytes of each mounted user volume, keyed by name, or null if the node does not report them.
    /// </summary>
    Task<IReadOnlyDictionary<string, (long Size, long Free)>?> DiskSpaceAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyDictionary<string, (long Size, long Free)>?>(null);

    /// <summary>
    /// Returns the Kubernetes control plane pods on this node. Empty on workers, and while etcd is not running on the node.
    /// </summary>
    Task<IReadOnlyList<ControlPlanePod>> ControlPlanePodsAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Returns the names of the inline and downloaded manifests that are in a control plane's config but that Talos has not applied yet.
    /// </summary>
    Task<IReadOnlyList<string>> PendingManifestsAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>
    /// Pulls an installer image to the node, which is not disruptive. Does nothing up to Talos 1.12, where the upgrade itself pulls the
    /// image.
    /// </summary>
    Task<PulledImage> PullAsync(string image, Action<string> progress, CancellationToken cancellationToken);

    /// <summary>Pulls an image that the node will need later. Does nothing if the node already has the image.</summary>
    Task PrefetchAsync(string image, ImageStore store, CancellationToken cancellationToken);

    /// <summary>Uploads an installer image to the node without a registry. Requires Talos 1.13 or later and a configured node.</summary>
    /// <param name="archive">OCI or docker archive, from its beginning. Read errors propagate unchanged.</param>
    Task<PulledImage> ImportAsync(Stream archive, CancellationToken cancellationToken);

    /// <summary>
    /// Installs the image alongside the running system; it takes effect at the next boot. From Talos 1.13 on, the caller must protect etcd,
    /// drain and reboot. Earlier versions do all three themselves.
    /// </summary>
    /// <param name="progress">Receives each line of the installer's output.</param>
    Task UpgradeAsync(PulledImage image, Action<string> progress, CancellationToken cancellationToken);

    /// <summary>
    /// True if an installer is running on the node (Talos 1.13 and later). An installer keeps running when its caller's connection is lost.
    /// </summary>
    Task<bool> RunsInstallerAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    Task RebootAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Reboots into the other boot entry, which holds the system from before the last upgrade, and makes it the default. A second call
    /// switches back. Neither drains pods nor protects etcd's quorum.
    /// </summary>
    Task RollbackAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Wipes the config and data (the STATE partition and those of <see cref="WipeDataAsync"/>) and reboots into maintenance mode. User
    /// volumes are kept. The node responds before it starts, and neither drains pods nor leaves etcd.
    /// </summary>
    Task ResetAsync(CancellationToken cancellationToken);

    /// <summary>Like <see cref="ResetAsync"/>, but powers the machine off instead of rebooting it.</summary>
    Task ResetAndPowerOffAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    /// <summary>
    /// Writes the network configuration to the META partition, where it applies immediately and survives a wipe. The node must be
    /// configured.
    /// </summary>
    /// <param name="value">The network configuration; null to delete it if it exists.</param>
    Task SetNetworkKeyAsync(string? value, CancellationToken cancellationToken) => throw new NotSupportedException();

    /// <summary>Makes this node leave etcd and deletes its etcd data. etcd refuses if it would lose its quorum.</summary>
    Task EtcdLeaveAsync(CancellationToken cancellationToken);

    /// <summary>Removes another member, which may be dead, from etcd. etcd refuses if it would lose its quorum.</summary>
    Task EtcdRemoveMemberAsync(ulong id, CancellationToken cancellationToken);

    /// <summary>Restarts the kubelet, which makes it register its Node again. Pods keep running.</summary>
    Task RestartKubeletAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Reads the details that a checkup needs in addition to an observation, as far as the node's mode allows. The result's files and
    /// folders are left empty.
    /// </summary>
    Task<NodeDetail> DetailAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Lists the entries of each directory. Directories that do not exist or may not be listed are omitted. From Talos 1.13 on, this also
    /// works in maintenance mode.
    /// </summary>
    Task<IReadOnlyDictionary<string, IReadOnlyList<string>>> ListFoldersAsync(
        IReadOnlyCollection<string> folders,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the content, or the read error, of each file in <paramref name="paths"/>. Requires the os:admin role.</summary>
    Task<IReadOnlyDictionary<string, FileContent>> ReadFilesAsync(IReadOnlyCollection<string> paths, CancellationToken cancellationToken);

    /// <summary>Copies one file of any size. Requires the os:admin role.</summary>
    Task CopyFileAsync(string path, Stream target, CancellationToken cancellationToken) =>
        throw new Failures.SlipwayException(Failures.FailureReason.NotSupported, $"{Spec.Name}: {path} cannot be copied");

    /// <summary>Streams a log file of any size without loading all of it into memory. Requires the os:admin role.</summary>
    /// <param name="read">Called for each line as it arrives.</param>
    Task ReadLinesAsync(string path, Action<string> read, CancellationToken cancellationToken);
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum ObservationDepth
{
    /// <summary>Mode, version and stage: cheap enough to poll.</summary>
    Stage,

    /// <summary>All the facts about the node.</summary>
    Full,
}

/// <summary>The modes of ApplyConfiguration. REBOOT, the protocol's default, is omitted because Talos 1.14 refuses it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ApplyMode
{
    Auto,
    NoReboot,
    Staged,
    Try,
}

/// <param name="Maintenance">True to connect to a node in maintenance mode.</param>
/// <param name="Fingerprint">
/// The fingerprint of the key that identified the machine in maintenance mode. Even a dry run sends the cluster's keys, so the request goes
/// only to the owner of this key.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ApplyRequest(
    Sensitive Config,
    ApplyMode Mode,
    bool Maintenance,
    bool DryRun = false,
    TimeSpan? TryTimeout = null,
    string? Fingerprint = null
);

/// <param name="Details">The node's description of the change, made or (in a dry run) planned; may hold secrets.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ApplyOutcome(bool RebootsNow, IReadOnlyList<string> Warnings, Sensitive Details);

/// <summary>The image stores of a node. Talos' own containers and Kubernetes pods cannot use each other's images.</summary>
public enum ImageStore
{
    /// <summary>Images of Talos' own containers, such as the kubelet.</summary>
    Talos,

    /// <summary>Images of pods.</summary>
    Kubernetes,
}

/// <param name="Reference">The image reference as the node reports it.</param>
/// <param name="DoesTheRest">True for a node that drains, installs and reboots by itself once it is asked to upgrade.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct PulledImage(string Reference, bool DoesTheRest);

/// <summary>
/// A reading of a node's clock, which is between <paramref name="Earliest"/> and <paramref name="Latest"/>. It is a range because nodes
/// report only the time of their last activity.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClockReading(DateTimeOffset Earliest, DateTimeOffset Latest);

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StageObservation(NodeStage Stage, bool Ready, IReadOnlyList<UnmetCondition> Unmet);

/// <summary>The nodes of one cluster. Connections are made on first use and shared.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ITalosFleet : IAsyncDisposable
{
    ITalosNode Node(NodeSpec node);
}
