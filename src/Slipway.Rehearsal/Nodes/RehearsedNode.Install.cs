using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Resources;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Nodes;

/// <content>Putting Talos on the disk.</content>
internal sealed partial class RehearsedNode
{
    public InstallPhase Install { get; private set; } = InstallPhase.None;

    public string? InstallError { get; private set; }

    /// <summary>From 0 to 100 while an install runs.</summary>
    public int InstallPercent { get; private set; }

    public KernelLogState KernelLog => field ??= new(_simulation.Clock);

    /// <summary>Services with 'configuration: true' among their dependencies (siderolabs/extensions).</summary>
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

    /// <summary>Up to 1.13: the install sequence owns the machine, and a reboot ends it.</summary>
    private void InstallThenReboot(NodeConfig config)
    {
        _active = config;
        TakeAddress();
        ConfigChanged();
        SetStage(MachineStage.Installing);
        // 1.13 goes on answering, under the cluster's certificates; before, nothing answers until the next boot.
        SetApi(Traits.MaintenanceIsReader && config.IsControlPlane ? ApiPresence.Cluster : ApiPresence.Away);
        if (Traits.MaintenanceIsReader && !config.IsControlPlane)
        {
            // A worker gets its certificate from a control plane's trustd (controllers/secrets/api.go).
            var boot = _boots;
            _simulation.ClusterOf(config.ClusterKey).Trustd.RequestCertificate(() => RunIf(boot, () => SetApi(ApiPresence.Cluster)));
        }

        PublishSequence("install", SequenceEvent.Types.Action.Start);
        RunInstall(config, () =>
        {
            // The last task reboots by returning an error, so an install that went well reads as failed too (runtime/errors.go).
            FailInstallSequence(phase: 8, "unix.Reboot(4321fedc)");
            BeginReboot("reboot", "after install", "");
        });
    }

    /// <summary>From 1.14: the node boots on at once and installs beside.</summary>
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

    /// <summary>The next attempt of 1.14 finds META, and calls the machine installed (controllers/runtime/unattended_install.go).</summary>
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

    /// <summary>For 20 minutes, without an event; the same error is logged once (Talos: internal/pkg/containers/image/image.go).</summary>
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
            // The controller returned an error, and the runtime starts it anew, later each time and after a minute at most.
            After(Takes(1, 60, "install-retry"), again);
        }
        else
        {
            FailInstallSequence(phase: 2, problem);

            // Unless the installer has partitioned the disk, the node comes back blank.
            BeginReboot("reboot", "install failed", "");
        }
    }

    /// <summary>Talos tells the error in an event of its own, after the sequence's end (v1alpha1_controller.go, Run).</summary>
    private void FailInstallSequence(int phase, string problem)
    {
        PublishSequence("install", SequenceEvent.Types.Action.Stop);
        var error = $"sequence failed: error running phase {phase} in install sequence: task 1/1: failed, {problem}";
        PublishSequence("install", SequenceEvent.Types.Action.Noop, error: error);
    }

    /// <summary>
    /// Another name than the entry that is there (Talos: bootloader/sdboot, generateNextUKIName; up to 1.11 without a number).
    /// </summary>
    private static string EntryFor(ReleaseVersion version, string? former)
    {
        var plain = $"Talos-{version}";
        var parts = former?[..^".efi".Length].Split('~');
        return !version.IsAtLeast(1, 12) || parts?[0] != plain
            ? $"{plain}.efi"
            : $"{plain}~{(parts.Length == 1 ? 0 : int.Parse(parts[1], System.Globalization.CultureInfo.InvariantCulture)) + 1}.efi";
    }

    /// <summary>Installer images are tagged with the Talos version that they carry.</summary>
    private static ReleaseVersion? VersionOf(string image) =>
        (InstallerTag.Find(image)?.Talos ?? StaticPodSettings.VersionOf(image)) is { } version && TalosTraits.IsRehearsed(version)
            ? version
            : null;

    /// <summary>
    /// The boot entry's kernel arguments besides Talos' own: GRUB's takes them from the config, unless that says that the
    /// image's count (Talos: cmd/installer/cmd/installer/install.go).
    /// </summary>
    /// <param name="config">Null for an installer that is never shown one: from 1.13 on LifecycleService goes by the image.</param>
    private IReadOnlyList<string> ArgumentsOf(string image, NodeConfig? config) =>
        Info.Hardware.Bios && config is { Install: not null, UnattendedInstall: null, KernelArgumentsFromImage: false }
            ? config.KernelArguments
            : SchematicOf(image)?.KernelArguments
                ?? _simulation.InstallerArguments?.Invoke(_imported.GetValueOrDefault(image, image))
                ?? [];

    /// <summary>Null for an image from elsewhere than the image factory.</summary>
    private Schematic? SchematicOf(string image) => NodeImage.IdIn(image) is { } id ? _simulation.SchematicOf(id) : null;

    /// <summary>A factory makes an image when it is asked for one, of what it was told under that id.</summary>
    private bool CanBeHad(string image) => NodeImage.IdIn(image) is null || SchematicOf(image) is not null;

    /// <summary>Schematic of the image that runs; null when no image factory made it.</summary>
    public (string Id, Schematic Schematic)? BootedSchematic =>
        Booted.Image switch
        {
            null when Info.Hardware.Medium is { } medium => (medium.Schematic.Id, medium.Schematic),
            { } image when NodeImage.IdIn(image) is { } id && SchematicOf(image) is { } schematic => (id, schematic),
            _ => null,
        };

    /// <summary>Whether the image that runs is more than the stock one, and so may carry extensions.</summary>
    private bool HasOwnImage => Booted.Image is { } image && !IsStock(image);

    private IReadOnlyList<string>? ExtensionsIn(string image) => ListedIn(image) is { } listed ? [.. listed.Union(AssumedIn(image))] : null;

    /// <summary>A user's own image is taken to have the services that the config speaks of. Of the filter, the spec tells.</summary>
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
    /// Extensions are in the image that runs; a stock image has none, whatever the config says of their services, and an own
    /// one of which nobody said anything those that the config speaks of.
    /// </summary>
    public IReadOnlyList<string> ExtensionNames =>
        Has(Misconfiguration.NoExtension) ? []
        : Booted.Extensions is { } extensions ? extensions
        : HasOwnImage ? [.. ConfiguredServices]
        : [];
}
