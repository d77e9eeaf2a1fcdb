using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Slipway.Core.ControlPlane;
using Slipway.Core.Doctor;
using Slipway.Core.Failures;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Clusters;
using Slipway.Testing.Clusters;
using Slipway.Testing.Images;

namespace Slipway.Testing.Simulation.Fakes;

/// <summary>
/// A node in a few lines, for what the engine must do in odd moments. The true behaviour of Talos is the rehearsal's matter.
/// </summary>
internal sealed class FakeNode(NodeSpec spec, FakeCluster world) : ITalosNode
{
    private static readonly TimeSpan InstallTime = TimeSpan.FromSeconds(90);

    private DateTimeOffset _backAt = DateTimeOffset.MinValue;

    public NodeSpec Spec { get; set; } = spec;

    public Sensitive? Config { get; set; }

    /// <summary>By the image that its config names.</summary>
    public string KubeletVersion =>
        Config?.Reveal().Split("siderolabs/kubelet:") is [_, var tag, ..] ? tag.Split('\n')[0].Trim() : "v1.34.1";

    /// <summary>Saved, and in force from the next boot on.</summary>
    public Sensitive? Staged { get; set; }

    public Action? OnStaged { get; set; }

    public int Applies { get; private set; }

    /// <summary>Of every config that was sent, those on trial too.</summary>
    public List<ApplyMode> Modes { get; } = [];

    public int Bootstraps { get; private set; }

    public bool EtcdMember { get; set; }

    public bool IsLearner { get; set; }

    /// <summary>As Talos does while its etcd is slow or has no quorum.</summary>
    public bool HidesMemberId { get; set; }

    public IReadOnlyList<UnmetCondition>? Unmet { get; set; }

    /// <summary>Of its Node in Kubernetes.</summary>
    public Dictionary<string, string> Labels { get; } = [];

    /// <summary>The others' list of members still has it, whatever it says itself.</summary>
    public bool StillListed { get; set; }

    /// <summary>Bootstraps that the node accepts and forgets, as a reboot right after the call does.</summary>
    public int BootstrapsToForget { get; set; }

    public bool NeverReady { get; set; }

    public IReadOnlyList<string> PeerUrls { get; set; } = [];

    /// <summary>What it booted; null for a node that does not tell, which is never upgraded.</summary>
    public BootObservation? Boot { get; set; }

    public ReleaseVersion? Talos { get; set; }

    /// <summary>Images that it was upgraded to, in their order.</summary>
    public List<string> UpgradedTo { get; } = [];

    /// <summary>Archives that were sent to it; each is called <see cref="ImportedName"/> then.</summary>
    public List<byte[]> Imported { get; } = [];

    public static readonly string ImportedName = DockerArchive.Installer("v1.13.9");

    /// <summary>While an archive is on its way to it.</summary>
    public Action? OnImport { get; set; }

    /// <summary>Connections that break while an upgrade is asked for, before anything has happened.</summary>
    public int UpgradesToLose { get; set; }

    /// <summary>Connections that break after the installer has written its image.</summary>
    public int UpgradeRepliesToLose { get; set; }

    public Action? OnWritten { get; set; }

    /// <summary>True for a node that drains and reboots by itself, as Talos up to 1.12.</summary>
    public bool DoesTheRest { get; set; }

    public Dictionary<string, string> Files { get; } = [];

    public Dictionary<string, IReadOnlyList<string>> Folders { get; } = new() { ["/sys/kernel/btf"] = ["vmlinux"] };

    public IReadOnlyList<LinkObservation> Links { get; set; } = [];

    /// <summary>True for a node that boots its former image again.</summary>
    public bool FallsBack { get; set; }

    private (Sensitive? Config, DateTimeOffset Ends) _trial;

    private int _boots;

    private string? _next;

    /// <summary>Null for the name in the spec.</summary>
    public string? Hostname { get; set; }

    public string? Uuid { get; set; } = spec.Identity.Uuid;

    /// <summary>Of the key that it shows while it is blank.</summary>
    public string? Fingerprint { get; set; } = spec.MaintenanceFingerprint;

    public IReadOnlyList<DiskObservation>? Disks { get; set; }

    /// <summary>What it says to any config; null when it takes them.</summary>
    public string? ConfigProblem { get; set; }

    /// <summary>Somebody without the cluster's keys answers in its place.</summary>
    public bool IsImpostor { get; set; }

    /// <summary>Its installs fail, and it comes back as it was.</summary>
    public bool StaysBlank { get; set; }

    /// <summary>It does not answer, however long one waits.</summary>
    public bool IsDead { get; set; }

    /// <summary>Until then it has its config and still installs, and says of itself that it is ready.</summary>
    public DateTimeOffset InstallsUntil { get; set; } = DateTimeOffset.MinValue;

    /// <summary>It runs, and no answer comes in time.</summary>
    public bool IsSlow { get; set; }

    public bool Away => IsDead || IsSlow || world.Time.GetUtcNow() < _backAt;

    public Task<NodeObservation> ObserveAsync(ObservationDepth depth, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return Task.FromResult(Observe());
    }

    public void Disconnect() { }

    public Task<ApplyOutcome> ApplyConfigurationAsync(ApplyRequest request, CancellationToken cancellationToken)
    {
        ThrowUnless(!Away);
        if (IsImpostor)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{Spec.Name}: not a control plane") { Node = Spec.Name };
        }

        if (request.DryRun)
        {
            return ConfigProblem is null
                ? Task.FromResult(new ApplyOutcome(false, [], new Sensitive("")))
                : throw new SlipwayException(FailureReason.Rejected, $"{Spec.Name}: ApplyConfiguration failed: {ConfigProblem}")
                {
                    Found = ConfigProblem,
                };
        }

        Modes.Add(request.Mode);
        _trial = request.Mode == ApplyMode.Try ? (request.Config, world.Time.GetUtcNow() + request.TryTimeout!.Value) : default;
        if (request.Mode == ApplyMode.Try)
        {
            return Task.FromResult(new ApplyOutcome(false, [], new Sensitive("")));
        }

        Applies++;
        if (request.Mode == ApplyMode.Staged)
        {
            Staged = request.Config;
            OnStaged?.Invoke();
            return Task.FromResult(new ApplyOutcome(false, [], new Sensitive("")));
        }

        _backAt = Config is null ? world.Time.GetUtcNow() + InstallTime : _backAt;
        Config = StaysBlank ? null : request.Config;
        world.OnApply?.Invoke(this);
        return Task.FromResult(new ApplyOutcome(false, [], new Sensitive("")));
    }

    public async IAsyncEnumerable<StageObservation> WatchStageAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var seen = Observe();
        yield return new StageObservation(seen.Stage, seen.Ready, seen.Unmet);
        await Task.Delay(TimeSpan.FromSeconds(1), world.Time, cancellationToken);
    }

    public Task BootstrapEtcdAsync(CancellationToken cancellationToken)
    {
        ThrowUnless(!Away && Config is not null);
        if (EtcdMember)
        {
            throw new SlipwayException(FailureReason.AlreadyDone, "etcd data directory is not empty");
        }

        Bootstraps++;
        if (Bootstraps > BootstrapsToForget)
        {
            world.EtcdStarted(this);
        }

        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<EtcdMember>> EtcdMembersAsync(bool local, CancellationToken cancellationToken)
    {
        ThrowUnless(!Away && EtcdMember && world.Time.GetUtcNow() >= world.EtcdLeaderFrom && ListsMembers);
        return Task.FromResult<IReadOnlyList<EtcdMember>>([
            .. world
                .Nodes.Values.Where(node => (node.EtcdMember && !node.HasOldEtcd) || node.StillListed)
                .Select(node => new EtcdMember("1", node.Spec.Name, node.PeerUrls, node.IsLearner)),
        ]);
    }

    /// <summary>Empty as with cluster discovery turned off.</summary>
    public IReadOnlyList<string> Discovered { get; set; } = [];

    public Task<IReadOnlyList<string>> DiscoveredControlPlanesAsync(CancellationToken cancellationToken) => Task.FromResult(Discovered);

    public Task<IReadOnlyList<string>> DiscoveredAddressesAsync(string hostname, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([world.Nodes[hostname].Spec.Address]);

    /// <summary>False for an etcd that tells its status and then fails.</summary>
    public bool ListsMembers { get; set; } = true;

    /// <summary>How far its clock is ahead; null for a node that does not tell its time.</summary>
    public TimeSpan? ClockAhead { get; set; } = TimeSpan.Zero;

    /// <summary>By how much the clock may be later than it says; on Talos that is 30 seconds.</summary>
    public TimeSpan ClockLag { get; set; }

    /// <summary>How long the reading of the clock is on its way.</summary>
    public TimeSpan ClockDelay { get; set; }

    public Task<IReadOnlyList<IPAddress>> SourceAddressesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<IPAddress>>([IPAddress.Parse("192.0.2.7")]);

    public async Task<ClockReading?> ClockAsync(CancellationToken cancellationToken)
    {
        var reading = world.Time.GetUtcNow() + ClockAhead is { } now ? new ClockReading(now - ClockLag, now) : null;
        await Task.Delay(ClockDelay, world.Time, cancellationToken);
        return reading;
    }

    /// <summary>Empty: no API server whose settings could change.</summary>
    public Func<IReadOnlyList<ControlPlanePod>> Pods { get; set; } = () => [];

    public Task<IReadOnlyList<ControlPlanePod>> ControlPlanePodsAsync(CancellationToken cancellationToken)
    {
        ThrowUnless(!Away);
        return Task.FromResult(Pods());
    }

    public Task<PulledImage> PullAsync(string image, Action<string> progress, CancellationToken cancellationToken)
    {
        ThrowUnless(!Away);
        return Task.FromResult(new PulledImage(image, DoesTheRest));
    }

    /// <summary>Images that it was told to pull before they are needed.</summary>
    public List<string> Prefetched { get; } = [];

    /// <summary>No registry has its images of Kubernetes.</summary>
    public bool LacksImages { get; set; }

    public Task PrefetchAsync(string image, ImageStore store, CancellationToken cancellationToken)
    {
        ThrowUnless(!Away);
        if (LacksImages)
        {
            throw new SlipwayException(FailureReason.NotFound, $"{Spec.Name}: ImagePull failed: not found") { Node = Spec.Name };
        }

        Prefetched.Add(image);
        return Task.CompletedTask;
    }

    public async Task<PulledImage> ImportAsync(Stream archive, CancellationToken cancellationToken)
    {
        ThrowUnless(!Away);
        using var kept = new MemoryStream();
        OnImport?.Invoke();
        await archive.CopyToAsync(kept, cancellationToken);
        Imported.Add(kept.ToArray());
        return new PulledImage(ImportedName, DoesTheRest: false);
    }

    public Task UpgradeAsync(PulledImage pulled, Action<string> progress, CancellationToken cancellationToken)
    {
        UpgradesToLose--;
        ThrowUnless(!Away && UpgradesToLose < 0);
        progress("running Talos installer");
        var image = pulled.Reference;
        UpgradedTo.Add(image);
        world.OnNodeUpgrade?.Invoke(this);
        _next = FallsBack ? null : image;
        OnWritten?.Invoke();
        ThrowUnless(UpgradeRepliesToLose-- <= 0);
        return pulled.DoesTheRest ? RebootAsync(cancellationToken) : Task.CompletedTask;
    }

    public Task RebootAsync(CancellationToken cancellationToken)
    {
        ThrowUnless(!Away);
        world.OnReboot?.Invoke(this);
        world.Work.Log.Add($"{Spec.Name} reboots");
        if (_next is { } image)
        {
            (_next, _other) = (null, (Observe().Talos, Boot));
            Talos = ReleaseVersion.Parse(image[(image.LastIndexOf(':') + 1)..]);
            Boot = Boot! with { SchematicId = NodeImage.IdIn(image), Cmdline = world.CmdlineOf(image) };
        }

        (Config, Staged) = (Staged ?? Config, null);
        _trial = default;
        _boots++;
        _backAt = world.Time.GetUtcNow() + InstallTime;
        return Answer();
    }

    /// <summary>Its etcd belongs to the cluster from before a restore, and has no leader.</summary>
    public bool HasOldEtcd { get; set; }

    /// <summary>Runs before each request for etcd's status or a snapshot, until the node is wiped.</summary>
    public Action? OnEtcdRequest { get; set; }

    public Task<EtcdStatus> EtcdStatusAsync(CancellationToken cancellationToken)
    {
        OnEtcdRequest?.Invoke();
        ThrowUnless(!Away && EtcdMember);
        return Task.FromResult(
            new EtcdStatus
            {
                MemberId = HasOldEtcd ? "old" : "1",
                LeaderId = !HasOldEtcd && world.Time.GetUtcNow() >= world.EtcdLeaderFrom ? "1" : null,
                DatabaseBytes = 4096,
                DatabaseBytesInUse = 4096,
                RaftIndex = RaftIndex,
                RaftAppliedIndex = RaftIndex,
                IsLearner = IsLearner,
            }
        );
    }

    /// <summary>How much its etcd knows.</summary>
    public ulong RaftIndex { get; set; } = 10_000;

    /// <summary>Written by <see cref="EtcdSnapshotAsync"/>, and replaced by <see cref="EtcdRecoverAsync"/>.</summary>
    public byte[] Snapshot { get; set; } = EtcdSnapshot.Write([]);

    public async Task EtcdSnapshotAsync(Stream target, CancellationToken cancellationToken)
    {
        ThrowUnless(!Away && EtcdMember);
        OnEtcdRequest?.Invoke();
        await target.WriteAsync(Snapshot, cancellationToken);
    }

    public async Task CopyFileAsync(string path, Stream target, CancellationToken cancellationToken) =>
        await target.WriteAsync(
            Folders.ContainsKey(Path.GetDirectoryName(path)!)
                ? Snapshot.AsMemory(..^32)
                : throw new SlipwayException(FailureReason.NotFound, "no such file"),
            cancellationToken
        );

    public async Task EtcdRecoverAsync(Stream snapshot, CancellationToken cancellationToken)
    {
        using var received = new MemoryStream();
        await snapshot.CopyToAsync(received, cancellationToken);
        await BootstrapEtcdAsync(cancellationToken);
        Snapshot = received.ToArray();
    }

    /// <summary>The node accepts a request to wipe etcd's data, but neither wipes nor reboots.</summary>
    public bool IgnoresDataWipe { get; set; }

    public Task WipeDataAsync(CancellationToken cancellationToken)
    {
        if (IgnoresDataWipe)
        {
            return Task.CompletedTask;
        }

        OnEtcdRequest = null;
        HasOldEtcd = false;
        EtcdMember = false;
        return RebootAsync(cancellationToken);
    }

    /// <summary>What its other boot entry holds since an upgrade.</summary>
    private (ReleaseVersion? Talos, BootObservation? Boot) _other;

    public Task RollbackAsync(CancellationToken cancellationToken)
    {
        if (_next is not null)
        {
            // The written image was the default, so the other entry is the running system.
            _next = null;
            return RebootAsync(cancellationToken);
        }

        ThrowUnless(!Away && _other.Talos is not null);
        (_other, (Talos, Boot)) = ((Talos, Boot), _other);
        return RebootAsync(cancellationToken);
    }

    public Func<IReadOnlyList<VolumeObservation>?> Volumes { get; set; } = () => null;

    public IReadOnlyDictionary<string, (long Size, long Free)>? Space { get; set; }

    public Task<IReadOnlyDictionary<string, (long Size, long Free)>?> DiskSpaceAsync(CancellationToken cancellationToken) =>
        Task.FromResult(Space);

    public Task<IReadOnlyList<VolumeObservation>?> VolumesAsync(CancellationToken cancellationToken) => Task.FromResult(Volumes());

    public IReadOnlyList<ServiceObservation> Services { get; set; } = [];

    public Task<IReadOnlyList<ServiceObservation>> ServicesAsync(CancellationToken cancellationToken) => Task.FromResult(Services);

    public Task<string> ControlServiceAsync(string service, ServiceCommand command, CancellationToken cancellationToken)
    {
        world.Work.Log.Add($"{Spec.Name}: {command} {service}");
        return Task.FromResult("done");
    }

    public async IAsyncEnumerable<string> LogAsync(
        string? service,
        int past,
        bool follow,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        foreach (var line in service == "kubelet" ? KubeletLog : KernelLog)
        {
            yield return line;
        }

        await LogEnd(cancellationToken);
    }

    /// <summary>Awaited after the last line of a log.</summary>
    public Func<CancellationToken, Task> LogEnd { get; set; } = _ => Task.CompletedTask;

    public IReadOnlyList<string> KubeletLog { get; set; } = [];

    /// <summary>Until then its kubelet renews no lease.</summary>
    public DateTimeOffset SilentUntil { get; set; }

    public Manifest Lease
    {
        get
        {
            var renewed = Away || world.Time.GetUtcNow() < SilentUntil ? default : world.Time.GetUtcNow();
            return new(
                new("coordination.k8s.io/v1", "Lease", "kube-node-lease", Spec.Name),
                new JsonObject { ["spec"] = new JsonObject { ["renewTime"] = $"{renewed:O}" } }
            );
        }
    }

    /// <summary>Until then it answers, and says that it is booting.</summary>
    public DateTimeOffset BootsUntil { get; set; }

    public IReadOnlyList<string> KernelLog { get; set; } = [];

    public IReadOnlyList<NodeEvent> Events { get; set; } = [];

    public IAsyncEnumerable<NodeEvent> EventsAsync(int past, CancellationToken cancellationToken) => Events.ToAsyncEnumerable();

    /// <summary>The network config that is stored in META.</summary>
    public string? NetworkKey { get; set; }

    public Task SetNetworkKeyAsync(string? value, CancellationToken cancellationToken)
    {
        NetworkKey = value;
        return Task.CompletedTask;
    }

    public int Resets { get; private set; }

    public Task ResetAsync(CancellationToken cancellationToken)
    {
        ThrowUnless(!Away);
        Resets++;
        (Config, Staged, EtcdMember) = (null, null, false);
        _backAt = world.Time.GetUtcNow() + InstallTime;
        return Answer();
    }

    public Task ResetAndPowerOffAsync(CancellationToken cancellationToken)
    {
        var reply = ResetAsync(cancellationToken);
        _backAt = DateTimeOffset.MaxValue;
        return reply;
    }

    /// <summary>Of calls that take it or its kubelet down: it does, and nobody hears that it will.</summary>
    public int RepliesToLose { get; set; }

    private Task Answer()
    {
        ThrowUnless(RepliesToLose-- <= 0);
        return Task.CompletedTask;
    }

    public Task EtcdLeaveAsync(CancellationToken cancellationToken)
    {
        ThrowUnless(!Away && EtcdMember);
        EtcdMember = false;
        return Task.CompletedTask;
    }

    public Task EtcdRemoveMemberAsync(ulong id, CancellationToken cancellationToken) => throw new NotSupportedException();

    /// <summary>Without success: a Node that is missing stays so.</summary>
    public Task RestartKubeletAsync(CancellationToken cancellationToken) => Answer();

    public Task<NodeDetail> DetailAsync(CancellationToken cancellationToken) => Task.FromResult(NodeDetail.Nothing);

    public Task<IReadOnlyDictionary<string, IReadOnlyList<string>>> ListFoldersAsync(
        IReadOnlyCollection<string> folders,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult<IReadOnlyDictionary<string, IReadOnlyList<string>>>(
            Folders.Where(pair => folders.Contains(pair.Key)).ToDictionary()
        );

    public Action? WhileFilesAreRead { get; set; }

    public Task<IReadOnlyDictionary<string, FileContent>> ReadFilesAsync(
        IReadOnlyCollection<string> paths,
        CancellationToken cancellationToken
    )
    {
        WhileFilesAreRead?.Invoke();
        return Task.FromResult<IReadOnlyDictionary<string, FileContent>>(
            paths.ToDictionary(
                path => path,
                path =>
                    Files.TryGetValue(path, out var text)
                        ? FileContent.FromText(text)
                        : FileContent.Unreadable("this node has no such files")
            )
        );
    }

    public Task ReadLinesAsync(string path, Action<string> read, CancellationToken cancellationToken)
    {
        if (!Files.TryGetValue(path, out var text))
        {
            throw new SlipwayException(FailureReason.NotFound, $"{path}: no such file");
        }

        foreach (var line in text.AsSpan().Split('\n'))
        {
            read(text[line]);
        }

        return Task.CompletedTask;
    }

    private NodeObservation Observe()
    {
        if (Away)
        {
            return new NodeObservation
            {
                Name = Spec.Name,
                Mode = NodeMode.Unreachable,
                Failure = new NodeFailure(FailureReason.Unreachable, IsSlow ? "no answer within 5 s" : "connection refused")
                {
                    IsLate = IsSlow,
                },
            };
        }

        if (Config is null && Spec.MaintenanceFingerprint is { } pinned && pinned != Fingerprint)
        {
            return new NodeObservation
            {
                Name = Spec.Name,
                Mode = NodeMode.Unreachable,
                Failure = new NodeFailure(FailureReason.UntrustedPeer, "another fingerprint"),
                Fingerprint = Fingerprint,
            };
        }

        var seen = Config is null
            ? Sample.Maintenance(Spec)
            : Sample.Configured(world.Desired, Spec) with
            {
                Config = Staged ?? Config,
                ActiveConfig =
                    world.Time.GetUtcNow() < _trial.Ends ? _trial.Config
                    : Staged is null ? null
                    : Config,
                Ready = world.CiliumRuns && !NeverReady,
            };
        if (world.Time.GetUtcNow() < BootsUntil)
        {
            seen = seen with { Stage = NodeStage.Booting };
        }

        if (world.Time.GetUtcNow() < InstallsUntil)
        {
            seen = seen with { Stage = NodeStage.Installing, Ready = true };
        }

        return seen with
        {
            Links = Links,
            Unmet = Unmet ?? seen.Unmet,
            NetworkKey = NetworkKey,
            Uuid = Uuid,
            Hostname = Hostname ?? seen.Hostname,
            Fingerprint = Config is null ? Fingerprint : null,
            // A reset leaves Talos on its disk.
            Disks = Disks ?? [.. seen.Disks.Select(disk => Resets > 0 ? disk with { IsSystemDisk = true } : disk)],
            Talos = Talos ?? seen.Talos,
            Boot = Config is null ? null : Boot,
            BootId = $"boot-{_boots}",
            EtcdMemberId = EtcdMember && !HidesMemberId ? "1" : null,
        };
    }

    private void ThrowUnless(bool served)
    {
        if (!served)
        {
            throw new SlipwayException(FailureReason.Unreachable, $"{Spec.Name}: connection refused") { Node = Spec.Name, IsLate = IsSlow };
        }
    }
}
