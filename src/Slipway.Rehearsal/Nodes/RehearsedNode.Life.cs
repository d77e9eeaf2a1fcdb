using System.Security.Cryptography;
using System.Text;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Resources;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Nodes;

/// <content>Power, boot, reboot.</content>
internal sealed partial class RehearsedNode
{
    /// <summary>The node reboots if the boot takes longer than this (Talos pkg/machinery/constants, BootTimeout).</summary>
    public static TimeSpan BootTimeout { get; } = TimeSpan.FromMinutes(70);

    private ITimer? _bootLimit;
    private bool _rebootRequested;
    private bool _powerCycles;

    /// <summary>Powers the machine on. Without a config on disk, the machine enters maintenance mode immediately.</summary>
    public void PowerOn()
    {
        lock (_simulation.Gate)
        {
            Boot();
        }
    }

    /// <summary>Boots a machine that is off or shutting down. Runs under the simulation lock.</summary>
    public void SwitchOn()
    {
        if (Stage == MachineStage.ShuttingDown)
        {
            GoDown("shutdown", null);
        }

        if (IsOff)
        {
            _rebootRequested = false;
            Boot();
        }
    }

    /// <summary>Cuts the power and restores it after the given time.</summary>
    public void PowerCut(TimeSpan off)
    {
        lock (_simulation.Gate)
        {
            GoDown("power cut", off);
        }
    }

    /// <summary>
    /// Applies a fault that takes effect immediately. Faults that need a trigger, such as a call, are ignored here. Runs under the
    /// simulation lock.
    /// </summary>
    public void InjectFault(FaultKind kind)
    {
        switch (kind)
        {
            case FaultKind.NeverBack:
                GoDown("power cut", null);
                break;
            case FaultKind.WrongCertificate:
                Write(LedgerKind.Fault, "another CA's certificate from now on");
                BeginApiLife();
                break;
            case FaultKind.WrongUuid:
                Write(LedgerKind.Fault, "another machine's UUID from now on");
                Info = Info with { Hardware = Info.Hardware.Swapped() };
                Changed(ResourceTypes.SystemInformation);
                break;
        }
    }

    /// <returns>The actor id that the events of the reboot carry.</returns>
    public string Reboot(bool powerCycle = false)
    {
        lock (_simulation.Gate)
        {
            var actor = NewActor("reboot");
            BeginReboot("reboot", "asked for", actor, powerCycle);
            return actor;
        }
    }

    public string Shutdown()
    {
        lock (_simulation.Gate)
        {
            var actor = NewActor("shutdown");
            PublishSequence("shutdown", SequenceEvent.Types.Action.Start, actor);
            SetStage(MachineStage.ShuttingDown, actor);
            PublishServicesStop(actor);
            After(Takes(5, 15, "shutdown"), () => GoDown("shutdown", null));
            return actor;
        }
    }

    private void BeginReboot(string sequence, string reason, string actor, bool powerCycle = false)
    {
        if (_rebootRequested)
        {
            return;
        }

        _rebootRequested = true;
        _powerCycles = powerCycle;
        PublishSequence(sequence, SequenceEvent.Types.Action.Start, actor);
        SetStage(MachineStage.Rebooting, actor);
        After(Takes(3, 8, "stop"), () => GoDown(powerCycle ? $"{reason}, by power cycle" : reason, Takes(30, 120, "firmware")));
    }

    /// <param name="back">How long until Talos runs again; null for never.</param>
    private void GoDown(string reason, TimeSpan? back)
    {
        _boots++;
        _bootLimit?.Dispose();
        CancelTrial();
        _services.Clear();
        _staticPods.Clear();
        FilterGoesDown();
        Write(LedgerKind.Rebooted, reason);
        Cluster?.Down(this);
        Stage = MachineStage.Unknown;
        SetApi(NodeApiMode.Away);
        _events.Clear();
        KernelLog.Clear();
        CloseWatches();
        if (_simulation.FaultOn(FaultKind.NeverBack, Info.Name) is not null)
        {
            Write(LedgerKind.Fault, "never comes back");
        }
        else if (back is { } wait)
        {
            After(wait, Boot);
        }
    }

    private void Boot()
    {
        _boots++;
        var isKexec = _rebootRequested && !_powerCycles;
        _rebootRequested = false;
        _cutOff = false;
        _services.Clear();
        _lastStatus = "";
        _wasReady = false;
        TimeSynced = false;
        KubernetesReady = false;
        HasCniConfig = false;
        NetworkTraces.Clear();
        _bootstrapIntent = false;
        Install = InstallPhase.None;
        _etcd = null;
        WaitsForEtcd = false;
        _active = null;
        Persistent = null;
        BootedAt = _simulation.Clock.GetUtcNow();
        BootId = new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{Info.Hardware.Uuid}/{_boots}")).AsSpan(0, 16)).ToString();
        LoadSystem(isKexec);
        if ((FindReasonToHalt() ?? FindBootProblem()) is { } problem)
        {
            Write(LedgerKind.Fault, problem);
            return;
        }

        Traits = new TalosTraits(Booted.Talos ?? _disk.Talos ?? Info.Talos);
        Write(LedgerKind.Booted, BootId);
        SetStage(MachineStage.Booting);
        StartEarlyServices();
        Persistent = _disk.Config is { } text
            ? ConfigReader.Read(text, Traits.Version, Info.Hardware, installed: true, saved: true).Config
            : null;
        if (Persistent is { IsComplete: true } config)
        {
            StartWith(config);
        }
        else
        {
            EnterMaintenance();
        }
    }

    /// <summary>Starts the services that also run in maintenance mode (Talos: v1alpha1_sequencer.go, Initialize).</summary>
    private void StartEarlyServices()
    {
        foreach (var id in (string[])["udevd", "machined", "auditd", "syslogd", "containerd"])
        {
            Up(id);
        }

        if (!Booted.Arguments.Contains("talos.dashboard.disabled=1"))
        {
            Up("dashboard", healthy: null);
        }
    }

    private void EnterMaintenance()
    {
        TakeAddress();
        TimeSynced = true;
        if (Traits.MaintenanceIsReader)
        {
            Up("apid");
        }

        SetStage(MachineStage.Maintenance);

        // Only an installed system can be left without an address. A boot medium has its own network settings.
        if (Booted.Image is not null && _wayIn?.IsOpen(this) == false)
        {
            Write(LedgerKind.Fault, $"has no address: its config is gone, and neither DHCP nor META gives one on {_wayIn.Path}");
            return;
        }

        SetApi(NodeApiMode.Maintenance);
    }

    /// <summary>Runs the rest of the boot sequence once the node has its config.</summary>
    private void StartWith(NodeConfig config)
    {
        _active = config;
        TakeAddress();
        if (Traits.AppliesWithoutReboot && _disk.IsInstalled && (config.Install ?? config.UnattendedInstall) is not null)
        {
            Install = InstallPhase.Installed;
        }

        Cluster = _simulation.ClusterOf(config.ClusterKey);
        Cluster.Discovered[Info.Name] = this;
        ConfigChanged();
        _bootLimit = AfterLimit(BootTimeout, BootTookTooLong);
        PublishSequence("boot", SequenceEvent.Types.Action.Start);
        After(Takes(1, 2, "containerd"), () =>
        {
            StartExtensionServices();
            After(Takes(1, 2, "apid"), StartApi);
            After(Takes(2, 4, "ntp"), SyncTime);
            After(Takes(4, 8, "cri"), StartWorkloads);
        });
    }

    private void StartApi()
    {
        if (IsControlPlane)
        {
            Up("trustd");
            Cluster!.Trustd.Start(this);
            AnswerForCluster();
            return;
        }

        // A worker has no CA key, so apid cannot start until a control plane's trustd has issued its certificate.
        Service("apid", "Waiting", "Waiting for api certificates", null);
        var boot = _boots;
        Cluster!.Trustd.RequestCertificate(() => RunIf(boot, AnswerForCluster));
    }

    private void AnswerForCluster()
    {
        Up("apid");
        SetApi(NodeApiMode.Cluster);
        CheckBootDone();
    }

    private void SyncTime()
    {
        TimeSynced = true;
        Changed(ResourceTypes.TimeStatus);
        StatusChanged();
    }

    private void StartWorkloads()
    {
        if (MachineFiles.Problem(_active!) is { } problem)
        {
            PublishSequence("boot", SequenceEvent.Types.Action.Stop, error: problem);
            BeginReboot("reboot", problem, "");
            return;
        }

        Up("cri");
        if (IsControlPlane)
        {
            Service("etcd", "Preparing", "Running pre state", null);
            StartEtcd();
        }

        After(Takes(4, 10, "kubelet"), () =>
        {
            StartKubelet();
            CheckBootDone();
        });
    }

    /// <summary>Completes the boot once every service is up. The Kubernetes node need not be Ready.</summary>
    private void CheckBootDone()
    {
        if (
            Stage == MachineStage.Booting
            && Array.TrueForAll(RequiredServices, id => _services.TryGetValue(id, out var service) && service.IsUp)
            && !_services.Values.Any(AwaitsDocument)
        )
        {
            PublishSequence("boot", SequenceEvent.Types.Action.Stop);
            SetStage(MachineStage.Running);
        }
    }

    private void BootTookTooLong()
    {
        var unmet = string.Join(", ", Unmet().Select(condition => condition.Name));
        Write(LedgerKind.BootLimit, unmet);
        PublishSequence("boot", SequenceEvent.Types.Action.Stop, error: "boot sequence timed out");
        BeginReboot("reboot", "boot took longer than 70 minutes", "");
    }

    private string NewActor(string cause) =>
        new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{Info.Name}/{cause}/{_draws++}")).AsSpan(0, 16)).ToString();

    private void ConfigChanged()
    {
        StaticPodsMayChange();
        KubeletMayChange();
        StartConfiguredServices();
        if (_active is not null)
        {
            Cluster?.MarksMayChange(this, _active);
            Cluster?.UpdateAddresses();
        }

        FormatDataDisks();
        FilterMayChange();
        Changed(ResourceTypes.MachineConfig);
        Changed(ResourceTypes.MachineType);
        Changed(ResourceTypes.HostnameStatus);
        Changed(ResourceTypes.KernelParamStatus);
        Changed(ResourceTypes.LinkStatus);
        Changed(ResourceTypes.AddressStatus);
        Changed(ResourceTypes.AddressSpec);
        Changed(ResourceTypes.OperatorSpec);
        Changed(ResourceTypes.ResolverSpec);
        Changed(ResourceTypes.TimeServerSpec);
        Changed(ResourceTypes.RouteStatus);
        Changed(ResourceTypes.EthernetStatus);
    }

    private void FormatDataDisks()
    {
        if (_active is { } config && _disk.System is { } systemDisk)
        {
            Volumes.Provision(config, [.. Info.Hardware.Disks.Where(TakesVolume)], systemDisk);
        }

        Changed(ResourceTypes.DiscoveredVolume);
        Changed(ResourceTypes.VolumeStatus);
        Changed(ResourceTypes.MountStatus);
    }
}
