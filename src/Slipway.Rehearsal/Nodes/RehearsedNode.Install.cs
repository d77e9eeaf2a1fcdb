using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Resources;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Nodes;

/// <content>Installing Talos to disk.</content>
internal sealed partial class RehearsedNode
{
    public InstallPhase Install { get; private set; } = InstallPhase.None;

    public string? InstallError { get; private set; }

    /// <summary>From 0 to 100 while an install runs.</summary>
    public int InstallPercent { get; private set; }

    public KernelLogState KernelLog => field ??= new(_simulation.Clock);

    /// <summary>
    /// Extension services that wait for an ExtensionServiceConfig, because they depend on 'configuration: true' (siderolabs/extensions).
    /// </summary>
    private static readonly string[] s_servicesWithDocument =
    [
        "bird2",
        "cloudflared",
        "lldpd",
        "multipathd",
        "nebula",
        "netbird",
        "newt",
        "nut-client",
        "tailscale",
        "zerotier",
    ];

    private readonly HashSet<Misconfiguration> _struck = [];
    private int _failedInstalls;

    /// <summary>Installs as Talos 1.13 and older do: only the install sequence runs, and it ends with a reboot.</summary>
    private void InstallThenReboot(NodeConfig config)
    {
        _active = config;
        TakeAddress();
        ConfigChanged();
        SetStage(MachineStage.Installing);
        // Talos 1.13 serves its API during the install, with the cluster's certificates. Older versions are unreachable until the next
        // boot.
        SetApi(Traits.MaintenanceIsReader && config.IsControlPlane ? NodeApiMode.Cluster : NodeApiMode.Away);
        if (Traits.MaintenanceIsReader && !config.IsControlPlane)
        {
            // A worker gets its certificate from a control plane's trustd (controllers/secrets/api.go).
            var boot = _boots;
            _simulation.ClusterOf(config.ClusterKey).Trustd.RequestCertificate(() => RunIf(boot, () => SetApi(NodeApiMode.Cluster)));
        }

        PublishSequence("install", SequenceEvent.Types.Action.Start);
        RunInstall(config, () =>
        {
            // The last task triggers the reboot by returning an error, so a successful install is also reported as failed
            // (runtime/errors.go).
            FailInstallSequence(phase: 8, "unix.Reboot(4321fedc)");
            BeginReboot("reboot", "after install", "");
        });
    }

    /// <summary>Installs as Talos 1.14 and later do: the boot continues while the install runs in the background.</summary>
    private void InstallInBackground(NodeConfig config)
    {
        Install = InstallPhase.Pending;
        Changed(ResourceTypes.UnattendedInstallStatus);
        After(Takes(8, 12, "install-wait"), () => RunInstall(config, () =>
            {
                Install = config.InstallReboots ? InstallPhase.WaitingForReboot : InstallPhase.Installed;
                Changed(ResourceTypes.UnattendedInstallStatus);
                if (config.InstallReboots)
                {
                    After(Takes(3, 6, "install-reboot"), () => BeginReboot("reboot", "after install", ""));
                }
            }));
    }

    private void RunInstall(NodeConfig config, Action then)
    {
        var target = InstallTargets.Find(config, Info.Hardware) ?? Info.Hardware.Disks[0];
        var image = config.InstallImage ?? $"ghcr.io/siderolabs/installer:{Traits.Version}";
        Install = InstallPhase.Installing;
        InstallPercent = 0;
        InstallError = null;
        Write(LedgerKind.InstallStarted, image);
        Changed(ResourceTypes.UnattendedInstallStatus);
        if (Has(Misconfiguration.RegistryAway))
        {
            RetryPull(image, problem => InstallFailed(problem, () => RunInstall(_active ?? config, then)));
            return;
        }

        var step = Takes(45, 90, "install") / 10;
        if (FindArrayOn(target) is not null)
        {
            After(step, () => InstallFailed($"{target.Path}: device or resource busy", () => RunInstall(_active ?? config, then)));
            return;
        }

        var savesConfig = StrikesOnce(Misconfiguration.InstallerStopsHalfway);
        if (savesConfig || StrikesOnce(Misconfiguration.InstallerStopsBeforeState))
        {
            After(step, () => StopAfterPartitioning(target, savesConfig ? config : null));
            return;
        }

        After(step, () => InstallStep(
                step,
                again: () => RunInstall(_active ?? config, then),
                done: () =>
                {
                    Persistent = _active;
                    InstallTo(target, image, _active ?? config);
                    Changed(ResourceTypes.MachineConfig);
                    Install = InstallPhase.Installed;
                    then();
                }
            ));
    }

    private bool StrikesOnce(Misconfiguration fault) => Has(fault) && _struck.Add(fault);

    /// <summary>
    /// Fails the install after partitioning. On its next attempt, Talos 1.14 finds META and reports the machine as installed
    /// (controllers/runtime/unattended_install.go).
    /// </summary>
    private void StopAfterPartitioning(DiskHardware target, NodeConfig? saved)
    {
        _disk = _disk with { System = target, Config = saved?.Text };
        Changed(ResourceTypes.SystemDisk);
        InstallFailed("failed to format partitions: input/output error", again: () =>
        {
            Install = InstallPhase.Installed;
            InstallError = null;
            Changed(ResourceTypes.UnattendedInstallStatus);
        });
    }

    /// <summary>
    /// Retries a failing pull for 20 minutes, as Talos does. No event is published, and a repeated error is logged only once (Talos:
    /// internal/pkg/containers/image/image.go).
    /// </summary>
    private void RetryPull(string image, Action<string> giveUp)
    {
        var problem = $"failed to pull image \"{image}\": failed to resolve reference \"{image}\": 503 Service Unavailable";
        After(TimeSpan.FromSeconds(5), () => KernelLog.Write($"retrying error: {problem}"));
        AfterLimit(TimeSpan.FromMinutes(20), () => giveUp($"2 error(s) occurred:\n\t{problem}\n\ttimeout"));
    }

    private void InstallStep(TimeSpan step, Action again, Action done)
    {
        InstallPercent += 10;
        if (InstallPercent >= 50 && InstallProblem() is { } problem)
        {
            InstallFailed(problem, again);
            return;
        }

        Publish(new TaskEvent { Task = $"install {InstallPercent}%", Action = TaskEvent.Types.Action.Start });
        if (InstallPercent >= 100)
        {
            done();
        }
        else
        {
            After(step, () => InstallStep(step, again, done));
        }
    }

    private string? InstallProblem() =>
        _simulation.FaultOn(FaultKind.DiskFull, Info.Name) is not null ? "failed to copy installer assets: no space left on device"
        : _simulation.FaultOn(FaultKind.InstallFails, Info.Name) is { } fault && _failedInstalls++ < fault.Times
            ? "failed to open the install disk: device or resource busy"
        : null;

    private void InstallFailed(string problem, Action again)
    {
        InstallError = problem;
        Install = InstallPhase.Failed;
        Write(LedgerKind.InstallFailed, InstallError);
        Changed(ResourceTypes.UnattendedInstallStatus);

        if (Traits.AppliesWithoutReboot)
        {
            // The runtime restarts a failed controller with a backoff of up to one minute.
            After(Takes(1, 60, "install-retry"), again);
        }
        else
        {
            FailInstallSequence(phase: 2, problem);

            // Unless the installer has partitioned the disk, the node reboots into maintenance mode without a config.
            BeginReboot("reboot", "install failed", "");
        }
    }

    /// <summary>
    /// Publishes the end of the install sequence and then its error, in separate events as Talos does (v1alpha1_controller.go, Run).
    /// </summary>
    private void FailInstallSequence(int phase, string problem)
    {
        PublishSequence("install", SequenceEvent.Types.Action.Stop);
        var error = $"sequence failed: error running phase {phase} in install sequence: task 1/1: failed, {problem}";
        PublishSequence("install", SequenceEvent.Types.Action.Noop, error: error);
    }

    /// <summary>
    /// Returns a boot entry name that differs from the existing entry's (Talos: bootloader/sdboot, generateNextUKIName). Talos 1.11 and
    /// older add no numeric suffix.
    /// </summary>
    private static string EntryFor(ReleaseVersion version, string? former)
    {
        var plain = $"Talos-{version}";
        var parts = former?[..^".efi".Length].Split('~');
        return !version.IsAtLeast(1, 12) || parts?[0] != plain
            ? $"{plain}.efi"
            : $"{plain}~{(parts.Length == 1 ? 0 : int.Parse(parts[1], System.Globalization.CultureInfo.InvariantCulture)) + 1}.efi";
    }

    /// <summary>Returns the Talos version in an installer image's tag, or null if the tag has no version that can be simulated.</summary>
    private static ReleaseVersion? VersionOf(string image) =>
        (InstallerTag.Find(image)?.Talos ?? StaticPodSettings.VersionOf(image)) is { } version && TalosTraits.IsRehearsed(version)
            ? version
            : null;

    /// <summary>
    /// Returns the boot entry's extra kernel arguments. With GRUB they come from the config, unless the config selects the image's
    /// arguments (Talos: cmd/installer/cmd/installer/install.go).
    /// </summary>
    /// <param name="config">Null if the installer receives no config. From Talos 1.13, LifecycleService uses only the image.</param>
    private IReadOnlyList<string> ArgumentsOf(string image, NodeConfig? config) =>
        Info.Hardware.Bios && config is { Install: not null, UnattendedInstall: null, KernelArgumentsFromImage: false }
            ? config.KernelArguments
            : SchematicOf(image)?.KernelArguments
                ?? _simulation.InstallerArguments?.Invoke(_imported.GetValueOrDefault(image, image))
                ?? [];

    /// <summary>Returns the image's schematic, or null if the image is not from an Image Factory.</summary>
    private Schematic? SchematicOf(string image) => NodeImage.IdIn(image) is { } id ? _simulation.SchematicOf(id) : null;

    /// <summary>
    /// Returns false for an Image Factory image with an unknown schematic id, because the factory builds images on demand from the
    /// schematic.
    /// </summary>
    private bool CanBeHad(string image) => NodeImage.IdIn(image) is null || SchematicOf(image) is not null;

    /// <summary>The ID and schematic of the running image; null if the image is not from an Image Factory.</summary>
    public (string Id, Schematic Schematic)? BootedSchematic =>
        Booted.Image switch
        {
            null when Info.Hardware.Medium is { } medium => (medium.Schematic.Id, medium.Schematic),
            { } image when NodeImage.IdIn(image) is { } id && SchematicOf(image) is { } schematic => (id, schematic),
            _ => null,
        };

    /// <summary>Whether the running image is a custom image, which may contain extensions.</summary>
    private bool HasOwnImage => Booted.Image is { } image && !IsStock(image);

    private IReadOnlyList<string>? ExtensionsIn(string image) => ListedIn(image) is { } listed ? [.. listed.Union(AssumedIn(image))] : null;

    /// <summary>
    /// Lists the extensions that a custom image is assumed to contain: every service that the config configures. The packet filter is
    /// excluded because the spec says whether the image has it.
    /// </summary>
    private IEnumerable<string> AssumedIn(string image)
    {
        var isKnown = SchematicOf(image) is { } schematic ? schematic.Id == NodeImage.IdIn(image) : IsStock(image);
        return _simulation.AssumesServices && (!isKnown || _imported.ContainsKey(image))
            ? ConfiguredServices.Except([FilterExtension.Name])
            : [];
    }

    private static bool IsStock(string image) => image.Contains("siderolabs/installer:", StringComparison.Ordinal);

    private IEnumerable<string> ConfiguredServices =>
        _active?.DocumentsOf("ExtensionServiceConfig").Select(document => document.TextAt("name")).OfType<string>() ?? [];

    private IReadOnlyList<string>? ListedIn(string image) =>
        SchematicOf(image) is { } schematic
            ? [.. schematic.Extensions.Select(extension => extension[(extension.IndexOf('/', StringComparison.Ordinal) + 1)..])]
            : _simulation.ExtensionsOf(_imported.GetValueOrDefault(image, image));

    private ReleaseVersion? FilterIn(string image) =>
        _simulation.InstallerFilter?.Invoke(_imported.GetValueOrDefault(image, image)) ?? InstallerTag.Find(image)?.Filter;

    private void StartExtensionServices()
    {
        foreach (var extension in ExtensionNames)
        {
            StartExtensionService(extension == "multipath-tools" ? "multipathd" : extension);
        }
    }

    private void StartExtensionService(string name)
    {
        var hasDocument = _active?.DocumentsOf("ExtensionServiceConfig").Any(document => document.TextAt("name") == name) == true;
        var (state, message) =
            hasDocument || !s_servicesWithDocument.Contains(name)
                ? ("Running", $"Started task ext-{name}")
                : ("Waiting", "Waiting for extension service config");
        Service($"ext-{name}", state, message, null);
    }

    private static bool AwaitsDocument(ServiceState service) =>
        service.State == "Waiting" && s_servicesWithDocument.Any(name => service.Id == $"ext-{name}");

    private void StartConfiguredServices()
    {
        foreach (var service in _services.Values.Where(AwaitsDocument).ToList())
        {
            StartExtensionService(service.Id["ext-".Length..]);
            CheckBootDone();
        }
    }

    /// <summary>
    /// The extensions in the running image. A stock image has none, even if the config configures their services. A custom image with
    /// unknown content is assumed to have every configured service.
    /// </summary>
    public IReadOnlyList<string> ExtensionNames =>
        Has(Misconfiguration.NoExtension) ? []
        : Booted.Extensions is { } extensions ? extensions
        : HasOwnImage ? [.. ConfiguredServices]
        : [];
}
