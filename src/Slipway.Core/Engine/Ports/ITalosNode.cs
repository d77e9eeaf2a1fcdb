using System.ComponentModel;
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

    /// <summary>Asks the node what it is. Never fails for a node that is away: that is an observation too.</summary>
    Task<NodeObservation> ObserveAsync(ObservationDepth depth, CancellationToken cancellationToken);

    /// <summary>
    /// Gives up the connections: what is asked next goes over a new one. An old one may live on where none could be made any more.
    /// </summary>
    void Disconnect();

    /// <summary>Sends a whole machine config. In maintenance mode no client certificate is used.</summary>
    Task<ApplyOutcome> ApplyConfigurationAsync(ApplyRequest request, CancellationToken cancellationToken);

    /// <summary>
    /// MachineStatus as it changes, starting with the present one. Ends quietly when the connection does, which a reboot is.
    /// </summary>
    IAsyncEnumerable<StageObservation> WatchStageAsync(CancellationToken cancellationToken);

    /// <summary>
    /// A checksum of the node's status, services and machine configs: the present one, and then one after each event. Fails when the
    /// connection ends.
    /// </summary>
    /// <param name="maintenance">True for a node in maintenance mode, which has only a status.</param>
    IAsyncEnumerable<string> WatchChangesAsync(bool maintenance, CancellationToken cancellationToken) => AsyncEnumerable.Empty<string>();

    /// <summary>Starts a new etcd cluster on this node. The intent lives in the node's memory only: confirm by its members.</summary>
    Task BootstrapEtcdAsync(CancellationToken cancellationToken);

    /// <param name="local">Asks the etcd of this node and no other member's. It too answers only while there is a leader, so while there is
    /// a quorum.</param>
    Task<IReadOnlyList<EtcdMember>> EtcdMembersAsync(bool local, CancellationToken cancellationToken);

    /// <summary>Hostnames of the control planes that Talos' cluster discovery knows, without etcd. Empty where it is turned off.</summary>
    Task<IReadOnlyList<string>> DiscoveredControlPlanesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>The addresses at which cluster discovery last saw one of those.</summary>
    Task<IReadOnlyList<string>> DiscoveredAddressesAsync(string hostname, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>The node's own etcd, with or without a leader.</summary>
    Task<EtcdStatus> EtcdStatusAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Writes all data of etcd, and so all secrets of Kubernetes. The last 32 bytes are the SHA-256 of those before them.
    /// </summary>
    Task EtcdSnapshotAsync(Stream target, CancellationToken cancellationToken);

    /// <summary>
    /// Wipes the partitions on which etcd, images and logs are (EPHEMERAL, and those of their own), and reboots. The node keeps its config.
    /// Protects neither pods nor etcd.
    /// </summary>
    Task WipeDataAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Starts a new etcd cluster on this node with the data of a snapshot. AlreadyDone: etcd has data here. As for
    /// <see cref="BootstrapEtcdAsync"/>, confirm by its members: the node reads the snapshot later, and refuses a damaged one in its log
    /// only.
    /// </summary>
    Task EtcdRecoverAsync(Stream snapshot, CancellationToken cancellationToken);

    /// <summary>Reads the node's clock, without the help of its time server; null when it does not tell.</summary>
    Task<ClockReading?> ClockAsync(CancellationToken cancellationToken);

    /// <summary>The node's user volumes; null when it does not tell.</summary>
    Task<IReadOnlyList<VolumeObservation>?> VolumesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<VolumeObservation>?>(null);

    /// <summary>Size and free bytes of each user volume that is mounted, by its name; null when the node does not tell.</summary>
    Task<IReadOnlyDictionary<string, (long Size, long Free)>?> DiskSpaceAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyDictionary<string, (long Size, long Free)>?>(null);

    /// <summary>Kubernetes' control plane on this node; empty on workers, and while etcd does not run here.</summary>
    Task<IReadOnlyList<ControlPlanePod>> ControlPlanePodsAsync(CancellationToken cancellationToken);

    /// <summary>The names of the inline and downloaded manifests that a control plane has in its config, and has not applied.</summary>
    Task<IReadOnlyList<string>> PendingManifestsAsync(CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<string>>([]);

    /// <summary>
    /// Gets an installer image onto the node, which disturbs nobody. Up to Talos 1.12 that is a part of the upgrade itself, and nothing is
    /// done.
    /// </summary>
    Task<PulledImage> PullAsync(string image, Action<string> progress, CancellationToken cancellationToken);

    /// <summary>Gets an image onto the node that it will need later. An image that is there already is left as it is.</summary>
    Task PrefetchAsync(string image, ImageStore store, CancellationToken cancellationToken);

    /// <summary>
    /// Gets an installer image onto the node without any registry. Since Talos 1.13, and only where the node has its config.
    /// </summary>
    /// <param name="archive">OCI or docker archive, from its beginning. Read errors propagate unchanged.</param>
    Task<PulledImage> ImportAsync(Stream archive, CancellationToken cancellationToken);

    /// <summary>
    /// Puts another system beside the one that runs; it takes effect at the next boot. From Talos 1.13 on nobody but the
    /// caller looks after etcd, drains and reboots; before, the node does all three.
    /// </summary>
    /// <param name="progress">A line at a time of what the installer says.</param>
    Task UpgradeAsync(PulledImage image, Action<string> progress, CancellationToken cancellationToken);

    /// <summary>Since Talos 1.13: whether an installer runs. It goes on when the connection of its caller is lost.</summary>
    Task<bool> RunsInstallerAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    Task RebootAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Makes the other boot entry the default, which holds the system from before the last upgrade, and reboots into it. Calling it again
    /// goes back. Protects neither pods nor etcd.
    /// </summary>
    Task RollbackAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Wipes config and data (the partition STATE, and those of <see cref="WipeDataAsync"/>) and reboots into maintenance mode. Volumes of
    /// the user are left alone. The node answers before it begins, and looks after neither pods nor etcd.
    /// </summary>
    Task ResetAsync(CancellationToken cancellationToken);

    /// <summary>Writes the network in META, which applies at once and outlasts a wipe. The node must have a config.</summary>
    /// <param name="value">Null deletes it, if it is there.</param>
    Task SetNetworkKeyAsync(string? value, CancellationToken cancellationToken) => throw new NotSupportedException();

    /// <summary>Takes this node out of etcd and deletes its data. etcd refuses when it would lose its quorum.</summary>
    Task EtcdLeaveAsync(CancellationToken cancellationToken);

    /// <summary>Takes another member out of etcd, which may be dead. etcd refuses when it would lose its quorum.</summary>
    Task EtcdRemoveMemberAsync(ulong id, CancellationToken cancellationToken);

    /// <summary>Its pods go on. A kubelet registers its node whenever it starts.</summary>
    Task RestartKubeletAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Reads the details that a checkup needs beyond an observation, as far as the node's mode tells it; files and folders are still empty.
    /// </summary>
    Task<NodeDetail> DetailAsync(CancellationToken cancellationToken);

    /// <summary>
    /// The names in each folder that is there; one that is not, or may not be listed, is missing. From Talos 1.13 on in maintenance mode
    /// too.
    /// </summary>
    Task<IReadOnlyDictionary<string, IReadOnlyList<string>>> ListFoldersAsync(
        IReadOnlyCollection<string> folders,
        CancellationToken cancellationToken
    );

    /// <summary>Every one of <paramref name="paths"/>, read or with the reason why not; needs the administrator's role.</summary>
    Task<IReadOnlyDictionary<string, FileContent>> ReadFilesAsync(IReadOnlyCollection<string> paths, CancellationToken cancellationToken);

    /// <summary>Copies one file of any length; needs the administrator's role.</summary>
    Task CopyFileAsync(string path, Stream target, CancellationToken cancellationToken) =>
        throw new Failures.SlipwayException(Failures.FailureReason.NotSupported, $"{Spec.Name}: {path} cannot be copied");

    /// <summary>Reads a log of any length, which never is in memory as a whole; needs the administrator's role.</summary>
    /// <param name="read">Gets each line as it comes.</param>
    Task ReadLinesAsync(string path, Action<string> read, CancellationToken cancellationToken);
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum ObservationDepth
{
    /// <summary>Mode, version and stage: cheap enough to poll.</summary>
    Stage,

    /// <summary>Everything.</summary>
    Full,
}

/// <summary>Modes of ApplyConfiguration. REBOOT, the wire's default, is refused by Talos 1.14 and not offered.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum ApplyMode
{
    Auto,
    NoReboot,
    Staged,
    Try,
}

/// <param name="Maintenance">True speaks to a node in maintenance mode.</param>
/// <param name="Fingerprint">
/// Fingerprint of the key by which that machine was identified: a dry run too sends the cluster's keys, and they go to the owner of this
/// key or to nobody.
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

/// <summary>Where a node keeps an image: Talos' containers do not see those of Kubernetes, nor the other way round.</summary>
public enum ImageStore
{
    /// <summary>Images of Talos' own containers, such as the kubelet.</summary>
    Talos,

    /// <summary>Images of pods.</summary>
    Kubernetes,
}

/// <param name="Reference">As the node itself calls it.</param>
/// <param name="DoesTheRest">True for a node that drains, installs and reboots by itself once it is asked to upgrade.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct PulledImage(string Reference, bool DoesTheRest);

/// <summary>
/// The node's clock shows a time from <paramref name="Earliest"/> to <paramref name="Latest"/>: nodes only tell when they last did
/// something.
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
