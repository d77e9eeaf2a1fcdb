using System.Net;
using System.Runtime.CompilerServices;
using Slipway.Core.ControlPlane;
using Slipway.Core.Doctor;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;

namespace Slipway.FaultInjection.Simulation;

/// <summary>The connections of one command.</summary>
/// <param name="killed">A process that was killed sends nothing.</param>
internal sealed class Fleet(Site site, InvariantChecker checker, string talosCa, CancellationToken killed) : ITalosFleet
{
    private readonly string _talosCa = SecretsYaml.Encode(talosCa);

    public ITalosNode Node(NodeSpec node) => new TalosPort(node, site, checker, _talosCa, killed);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}

/// <summary>The Talos API of whichever machine has the node's address at the moment of a call.</summary>
internal sealed partial class TalosPort(NodeSpec spec, Site site, InvariantChecker checker, string talosCa, CancellationToken killed)
    : ITalosNode
{
    private static readonly Dictionary<string, IReadOnlyList<string>> s_folders = new()
    {
        ["/sys/kernel/btf"] = ["vmlinux"],
        ["/var/lib/kubelet/seccomp/profiles"] = ["validator.json"],
    };

    public NodeSpec Spec { get; } = spec;

    private Machine? Answering =>
        site.At(Spec.Address) is { Power: Power.On, Reach: not Simulation.Reach.None, IsLockedOut: false } machine ? machine : null;

    public Task<NodeObservation> ObserveAsync(ObservationDepth depth, CancellationToken cancellationToken) =>
        site.Reply.WithAsync(() => Observe(depth), killed, cancellationToken);

    public void Disconnect() { }

    public async IAsyncEnumerable<StageObservation> WatchStageAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var seen = Observe(ObservationDepth.Stage); seen.Mode != NodeMode.Unreachable; seen = Observe(ObservationDepth.Stage))
        {
            yield return new StageObservation(seen.Stage, seen.Ready, seen.Unmet);
            await Task.Delay(TimeSpan.FromSeconds(10), site.Clock, cancellationToken);
        }
    }

    public Task<ApplyOutcome> ApplyConfigurationAsync(ApplyRequest request, CancellationToken cancellationToken) =>
        CarryAsync(
            request.DryRun ? null
                : request.Mode == ApplyMode.Try ? TalosCall.Trial
                : TalosCall.Config,
            _ =>
                site.Reply.WithAsync(
                    () => new ApplyOutcome(request.Maintenance ? Install(request) : Configure(request), [], new Sensitive("")),
                    killed,
                    cancellationToken
                )
        );

    public Task RebootAsync(CancellationToken cancellationToken) => CarryAsync(TalosCall.Reboot, _ => DoAsync(Reboot, cancellationToken));

    public Task RollbackAsync(CancellationToken cancellationToken) =>
        CarryAsync(TalosCall.Rollback, _ => DoAsync(Revert, cancellationToken));

    public Task WipeDataAsync(CancellationToken cancellationToken) =>
        HitAsync(Hit.WipeData, machine => machine.WipeData(), cancellationToken);

    public Task ResetAsync(CancellationToken cancellationToken) =>
        HitAsync(Hit.Reset, machine => machine.Reset(wholeDisk: false), cancellationToken);

    public Task ResetAndPowerOffAsync(CancellationToken cancellationToken) =>
        HitAsync(
            Hit.Reset,
            machine =>
            {
                machine.Reset(wholeDisk: false);
                machine.SwitchOff();
            },
            cancellationToken
        );

    public Task<PulledImage> PullAsync(string image, Action<string> progress, CancellationToken cancellationToken) =>
        AskAsync(_ => new PulledImage(image, DoesTheRest: false), cancellationToken);

    public Task PrefetchAsync(string image, ImageStore store, CancellationToken cancellationToken) => AskAsync(_ => 0, cancellationToken);

    public Task UpgradeAsync(PulledImage image, Action<string> progress, CancellationToken cancellationToken) =>
        CarryAsync(TalosCall.Upgrade, isAwaited => DoAsync(machine => Upgrade(machine, image, isAwaited), cancellationToken));

    public Task<bool> RunsInstallerAsync(CancellationToken cancellationToken) =>
        AskAsync(machine => machine.RunsInstaller, cancellationToken);

    public Task RestartKubeletAsync(CancellationToken cancellationToken) =>
        DoAsync(machine => machine.HasRegistered = false, cancellationToken);

    public Task<IReadOnlyList<string>> DiscoveredControlPlanesAsync(CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<string>>(
            _ =>
                [
                    .. site
                        .Machines.Where(other => other is { Runs: true, Active.IsControlPlane: true })
                        .Select(other => other.Active!.Hostname),
                ],
            cancellationToken
        );

    public Task<IReadOnlyList<string>> DiscoveredAddressesAsync(string hostname, CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<string>>(
            _ => [.. site.Machines.Where(other => other.Active?.Hostname == hostname).Select(other => other.Address)],
            cancellationToken
        );

    public Task<IReadOnlyList<VolumeObservation>?> VolumesAsync(CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<VolumeObservation>?>(
            machine => [.. machine.Active!.Volumes.Select(volume => DescribeVolume(machine, volume.Name))],
            cancellationToken
        );

    public Task<ClockReading?> ClockAsync(CancellationToken cancellationToken) =>
        Task.FromResult<ClockReading?>(new(site.Clock.GetUtcNow(), site.Clock.GetUtcNow()));

    public Task<IReadOnlyList<IPAddress>> SourceAddressesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<IPAddress>>([IPAddress.Parse(Site.Operator)]);

    public Task<NodeDetail> DetailAsync(CancellationToken cancellationToken) =>
        Task.FromResult(
            new NodeDetail
            {
                KubePrism = new("127.0.0.1:7445", Healthy: site.Serving is not null),
                Extensions = ImageFactory.FindExtensions(Answering?.Image ?? ""),
                Chains = Answering?.Active?.Firewall.Policy is { } policy ? new Dictionary<string, string> { ["ingress"] = policy } : [],
            }
        );

    public Task<IReadOnlyDictionary<string, IReadOnlyList<string>>> ListFoldersAsync(
        IReadOnlyCollection<string> folders,
        CancellationToken cancellationToken
    )
    {
        var found = s_folders.ToDictionary();
        if (Answering?.Etcd is not null)
        {
            found["/var/lib/etcd/member/snap"] = ["db"];
        }

        return Task.FromResult<IReadOnlyDictionary<string, IReadOnlyList<string>>>(found);
    }

    public Task<IReadOnlyList<ControlPlanePod>> ControlPlanePodsAsync(CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<ControlPlanePod>>(
            machine =>
                site.ReportsApiServers && machine.Etcd?.HasQuorum == true && MemberOn(machine) is not null
                    ? [DescribeApiServer(machine)]
                    : [],
            cancellationToken
        );

    // A machine may keep these to itself, and Slipway then calls them unknown.

    public Task<IReadOnlyDictionary<string, FileContent>> ReadFilesAsync(
        IReadOnlyCollection<string> paths,
        CancellationToken cancellationToken
    ) =>
        paths.ToList() is [var only] && only.EndsWith(PairPods.VoteAccount, StringComparison.Ordinal)
            ? AskAsync<IReadOnlyDictionary<string, FileContent>>(
                machine => new Dictionary<string, FileContent>
                {
                    [only] = new(site.Pair!.Identities.ReadRecord($"{machine.Active!.Hostname}-{PairPods.VoteAccount}"), null),
                },
                cancellationToken
            )
            : Task.FromResult<IReadOnlyDictionary<string, FileContent>>(
                paths.ToDictionary(path => path, _ => FileContent.Unreadable("denied"))
            );

    public Task ReadLinesAsync(string path, Action<string> read, CancellationToken cancellationToken) =>
        Task.FromException(Fail(FailureReason.NotFound, "no such file"));

    public IAsyncEnumerable<string> LogAsync(string? service, int past, bool follow, CancellationToken cancellationToken) =>
        AsyncEnumerable.Empty<string>();

    public IAsyncEnumerable<NodeEvent> EventsAsync(int past, CancellationToken cancellationToken) => AsyncEnumerable.Empty<NodeEvent>();

    // No move leads here. A command that does ends as a defect, which fails its seed.

    public Task<PulledImage> ImportAsync(Stream archive, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<string> ControlServiceAsync(string service, ServiceCommand command, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    private NodeObservation Observe(ObservationDepth depth)
    {
        var seen = new NodeObservation { Name = Spec.Name, Mode = NodeMode.Unreachable };
        if (Answering is not { } machine)
        {
            return seen with { Failure = new NodeFailure(FailureReason.Unreachable, "connection refused") };
        }

        if (machine.IsBlank && Spec.MaintenanceFingerprint is { } pinned && pinned != machine.Fingerprint)
        {
            return seen with { Failure = new(FailureReason.UntrustedPeer, "another fingerprint"), Fingerprint = machine.Fingerprint };
        }

        if (machine.Runs && machine.Active!.TalosCa != talosCa)
        {
            return seen with { Failure = new(FailureReason.UntrustedPeer, "it belongs to another cluster") { IsOfOtherCluster = true } };
        }

        machine.AnsweredWith.Add(machine.Active?.Resolver ?? 0);
        var hasFailingPod = machine.Active?.BreaksApiServer == true;
        var isRegistered =
            machine.Runs && site.Serving?.Data is { Releases.IsEmpty: false } data && data.Nodes.ContainsKey(machine.Active!.Hostname);
        seen = seen with
        {
            Mode = machine.IsBlank ? NodeMode.Maintenance : NodeMode.Configured,
            Talos = ReleaseVersion.Parse(machine.Image.Split(':')[1]),
            Stage = machine.IsBlank ? NodeStage.Maintenance : NodeStage.Running,
            Ready = isRegistered && !hasFailingPod,
            Unmet = hasFailingPod ? [new("staticPods", $"kube-system/kube-apiserver-{machine.Active!.Hostname} not ready")] : [],
            Fingerprint = machine.IsBlank ? machine.Fingerprint : null,
        };
        return depth == ObservationDepth.Stage
            ? seen
            : seen with
            {
                Uuid = machine.Uuid,
                Hostname = machine.Active?.Hostname,
                Disks = [.. machine.Disks.Select(disk => Describe(machine, disk))],
                Links =
                [
                    DescribeLink(machine, 0, machine.Address, machine.SecondAddress),
                    DescribeLink(machine, 1, machine.PrivateAddress),
                ],
                Boot = machine.System is null ? null : DescribeBoot(machine),
                MachineType =
                    machine.Active is null ? null
                    : machine.Active.IsControlPlane ? "controlplane"
                    : "worker",
                Config = machine.Saved?.Text,
                ActiveConfig = machine.Active?.Text.Reveal() == machine.Saved?.Text.Reveal() ? null : machine.Active?.Text,
                BootId = machine.IsBlank ? null : machine.BootId,
                EtcdMemberId = MemberOn(machine) is { IsLearner: false } member && machine.Etcd!.HasQuorum ? Hex(member) : null,
                TimeSynced = machine.IsBlank ? null : true,
            };
    }

    private static LinkObservation DescribeLink(Machine machine, int index, params string?[] addresses) =>
        new(
            $"eth{index}",
            $"02:00:00:00:{index:x2}:{machine.Number:x2}",
            1500,
            Up: addresses[0] is not null,
            "mlx5_core",
            25_000,
            [.. addresses.OfType<string>().Select(address => $"{address}/24")]
        )
        {
            IsPhysical = true,
        };

    private BootObservation DescribeBoot(Machine machine) =>
        new BootObservation
        {
            Uki = true,
            Entry = machine.Slots.Running.Name,
            DefaultEntry = site.ReportsDefaultEntry && machine.Runs ? machine.Slots.Default.Name : null,
        }.WithContentOf(machine.Image);

    private static ControlPlanePod DescribeApiServer(Machine machine)
    {
        var (config, defined) = (machine.Active!, machine.ApiServerDefined);
        var revision = $"{config.ApiServer} {config.HasFeatureGate}";
        return config.BreaksApiServer
            ? new("kube-apiserver", revision, defined, Started: null, Ready: false, "CrashLoopBackOff, exit code 1")
            : new("kube-apiserver", revision, defined, Started: defined, Ready: true, Waiting: null);
    }

    private static VolumeObservation DescribeVolume(Machine machine, string name) =>
        machine.HasVolume(name)
            ? new(name, "ready", null, IsMounted: true)
            : new(name, "failed", "no disks matched selector for volume", IsMounted: false);

    private static DiskObservation Describe(Machine machine, Disk disk) =>
        new(disk.Device, disk.Serial, null, "NVMe", disk.Size, disk == machine.System, ReadOnly: false)
        {
            Content =
                disk == machine.System ? (machine.IsBlank ? "EFI, META" : "EFI, META, STATE, EPHEMERAL")
                : disk.Volume is { } volume ? $"u-{volume}"
                : "",
        };

    private bool Install(ApplyRequest request)
    {
        var (machine, config) = (Answering ?? throw Fail(FailureReason.Unreachable, "connection refused"), new Config(request.Config));
        if (!machine.IsBlank || machine.Fingerprint != request.Fingerprint)
        {
            throw Fail(FailureReason.UntrustedPeer, "another fingerprint");
        }

        if (machine.System is null && machine.FindDisk(config.InstallSerial) is null)
        {
            throw Fail(FailureReason.Rejected, "no disks matched the install disk selector");
        }

        if (!request.DryRun)
        {
            checker.JudgeConfig(machine, config);
            checker.Judge(Hit.Install, machine, () => machine.TakeFirstConfig(config));
        }

        return false;
    }

    /// <returns>Whether the machine reboots.</returns>
    private bool Configure(ApplyRequest request)
    {
        var (machine, config) = (Reach(), new Config(request.Config));
        if (Spec.Role == NodeRole.ControlPlane && !machine.Active!.IsControlPlane)
        {
            throw Fail(FailureReason.Unsafe, "it does not have the key of the Talos CA");
        }

        var needsReboot = config.Variable != machine.Active!.Variable;
        if (needsReboot && request.Mode is ApplyMode.NoReboot or ApplyMode.Try)
        {
            throw Fail(FailureReason.Rejected, "this config change can't be applied in immediate mode");
        }

        if (request.Mode != ApplyMode.Try)
        {
            machine.CancelRevert();
        }

        if (request.DryRun)
        {
            return false;
        }

        checker.JudgeConfig(machine, config);
        if (request.Mode != ApplyMode.Try)
        {
            checker.JudgeSave(machine, config);
        }

        if (request.Mode == ApplyMode.Try)
        {
            machine.Try(config, request.TryTimeout ?? TimeSpan.FromMinutes(1));
        }
        else if (request.Mode == ApplyMode.Staged || needsReboot)
        {
            machine.Stage(config);
        }
        else
        {
            machine.Apply(config);
        }

        if (needsReboot && request.Mode == ApplyMode.Auto)
        {
            checker.Judge(Hit.Reboot, machine, machine.Reboot);
        }

        return !machine.Runs;
    }

    private void Upgrade(Machine machine, PulledImage image, bool isAwaited)
    {
        if (machine.RunsInstaller)
        {
            throw Fail(FailureReason.NotYet, "another installation/upgrade is already in progress");
        }

        checker.JudgeInstaller(machine);
        checker.JudgeLosses(machine, image.Reference);
        checker.Judge(Hit.Upgrade, machine, () => machine.Upgrade(image.Reference, isAwaited));
    }

    private void Reboot(Machine machine)
    {
        checker.JudgeReboot(machine);
        checker.Judge(Hit.Reboot, machine, machine.Reboot);
    }

    private void Revert(Machine machine)
    {
        if (machine.Slots.Other is null)
        {
            throw Fail(FailureReason.Unknown, "previous UKI not found");
        }

        machine.Slots.Revert();
        Reboot(machine);
    }

    /// <param name="send">Is told whether its answer will reach the caller.</param>
    private async Task<T> CarryAsync<T>(TalosCall? call, Func<bool, Task<T>> send)
    {
        if (site.Cut is not { } cut || cut.Call != call)
        {
            return await send(true);
        }

        site.Cut = null;
        await (cut.Arrives ? send(false) : Task.CompletedTask);
        throw Fail(FailureReason.Unreachable, "connection reset");
    }

    private Machine Reach() =>
        Answering switch
        {
            null => throw Fail(FailureReason.Unreachable, "connection refused"),
            var machine when machine.Active?.TalosCa != talosCa => throw Fail(
                FailureReason.UntrustedPeer,
                "its certificate is not from the cluster's CA"
            ),
            var machine => machine,
        };

    private Task<T> AskAsync<T>(Func<Machine, T> ask, CancellationToken cancellationToken) =>
        site.Reply.WithAsync(() => ask(Reach()), killed, cancellationToken);

    private Task<bool> DoAsync(Action<Machine> act, CancellationToken cancellationToken) =>
        AskAsync(
            machine =>
            {
                act(machine);
                site.Settle();
                return true;
            },
            cancellationToken
        );

    private Task<bool> HitAsync(Hit hit, Action<Machine> act, CancellationToken cancellationToken) =>
        DoAsync(machine => checker.Judge(hit, machine, () => act(machine)), cancellationToken);

    private SlipwayException Fail(FailureReason reason, string why) =>
        new(reason, $"{Spec.Name} ({Spec.Address}): {why}") { Node = Spec.Name, Found = why };
}
