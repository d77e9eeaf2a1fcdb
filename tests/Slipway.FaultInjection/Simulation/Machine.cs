using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace Slipway.FaultInjection.Simulation;

internal enum Power
{
    Off,

    /// <summary>Installs or reboots, and does not answer.</summary>
    Starting,
    On,
}

/// <summary>These APIs reach a machine. Its traffic with Solana does not depend on them.</summary>
internal enum Reach
{
    All,
    TalosOnly,
    None,
}

/// <summary>The troubles of a kubelet whose machine works.</summary>
internal enum KubeletTrouble
{
    None,

    /// <summary>It hears the API server, which cannot reach its port.</summary>
    Deaf,

    /// <summary>It runs commands and containers, but hears of no change and renews no Lease.</summary>
    LacksApi,

    /// <summary>It works, and reports that its Node is not ready.</summary>
    NotReady,
}

internal sealed class Disk(string device, string serial, ulong size)
{
    public string Device { get; } = device;

    public string Serial { get; } = serial;

    public ulong Size { get; } = size;

    /// <summary>The user volume on it; null for none.</summary>
    public string? Volume { get; set; }
}

/// <summary>A server with Talos 1.13. It knows no spec: it has hardware, an address, and what was written to its disks.</summary>
internal sealed class Machine(Site site, int number, string address, string image)
{
    private static readonly TimeSpan s_boot = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan s_catchUp = TimeSpan.FromSeconds(80);

    private static readonly TimeSpan s_installer = TimeSpan.FromSeconds(30);

    private int _applies;

    public string Uuid { get; } = $"00000000-0000-4000-8000-{number:D12}";

    public int Number { get; } = number;

    public string Address { get; set; } = address;

    /// <summary>The DHCP address of a second NIC, on a lower subnet than <see cref="Address"/>; null for none.</summary>
    public string? PrivateAddress { get; set; }

    /// <summary>A further address on the main link, which the kernel prefers as the source, as it does with SLAAC; null for none.</summary>
    public string? SecondAddress { get; set; }

    public IEnumerable<string> Addresses => new[] { Address, PrivateAddress, SecondAddress }.OfType<string>();

    public string KubeletAddress => ChooseAddress(Active?.KubeletSubnets);

    public string EtcdAddress => ChooseAddress((Active ?? Saved)?.EtcdSubnets);

    /// <summary>The addresses that it sends from. It uses the private network once its kubelet or etcd has moved there.</summary>
    public IEnumerable<string> Sources =>
        new[] { KubeletAddress, Active?.IsControlPlane == true ? EtcdAddress : Address }
            .Where(own => own == PrivateAddress)
            .Append(SecondAddress ?? Address);

    public List<Disk> Disks { get; } =
    [
        new("/dev/nvme0n1", $"M{number}-SMALL", 500_000_000_000),
        new("/dev/nvme1n1", $"M{number}-LARGE", 4_000_000_000_000),
        new("/dev/nvme2n1", $"M{number}-SPARE", 4_000_000_000_000),
    ];

    public Power Power { get; private set; } = Power.On;

    /// <summary>True if the machine never starts again.</summary>
    public bool IsScrapped { get; set; }

    /// <summary>True if its network config or firewall cuts it off from Slipway. Its kubelet may still reach the cluster.</summary>
    public bool IsLockedOut => int.IsOddInteger(Active?.Resolver ?? 0) || Active?.Firewall.Admits(Site.Operator, Config.TalosPort) == false;

    public Reach Reach { get; set; }

    /// <summary>Until this time Kubernetes has not noticed that its kubelet is silent.</summary>
    public TimeSpan LooksReadyUntil { get; set; }

    public KubeletTrouble Kubelet { get; set; }

    public int Boots { get; private set; }

    public string BootId => $"boot-{Number}-{Boots}";

    public string Fingerprint => Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes($"{Number} {Boots}")));

    /// <summary>The disk with Talos on it; null while it boots from a medium.</summary>
    public Disk? System { get; private set; }

    public BootSlots Slots { get; private set; } = new(image);

    public string Image => Slots.Running.Image;

    /// <summary>An installer goes on when its caller's connection is cut.</summary>
    public bool RunsInstaller { get; private set; }

    /// <summary>The resolvers with which it has answered Slipway since it last saved a config.</summary>
    public HashSet<int> AnsweredWith { get; } = [];

    public Config? Saved { get; private set; }

    public Config? Active { get; private set; }

    /// <summary>The cluster whose data it has on its disk, also after others have removed it.</summary>
    public Etcd? Etcd { get; set; }

    /// <summary>An etcd that has left its cluster does not start again before the next boot.</summary>
    public bool HasLeftEtcd { get; set; }

    /// <summary>etcd serves no client until it has had a quorum since its start (etcd: server/embed/serve.go).</summary>
    public bool HasSeenQuorum { get; set; }

    /// <summary>A kubelet registers its node once, when it starts.</summary>
    public bool HasRegistered { get; set; }

    /// <summary>When its validator started; null while none runs.</summary>
    public TimeSpan? ValidatorStarted { get; set; }

    /// <summary>Null while no validator runs.</summary>
    public long? SlotsBehind =>
        ValidatorStarted is not { } started ? null
        : site.Clock.Elapsed - started >= s_catchUp ? 0
        // Agave calls itself healthy from 128 slots on.
        : site.Clock.Elapsed - started >= s_catchUp / 2 ? 100
        : 900;

    public bool IsCaughtUp => site.Pair is null ? SlotsBehind == 0 : ValidatorStarted is not null && site.Pair.On(this)?.KeepsUp == true;

    public bool Runs => Power == Power.On && Active is not null;

    /// <summary>When Talos last gave the API server other settings, or booted.</summary>
    public DateTimeOffset ApiServerDefined { get; private set; }

    public bool ServesApi => this is { Runs: true, Etcd.HasQuorum: true, Active.BreaksApiServer: false };

    public bool Hangs => Power == Power.Starting && Slots.Default.Flaw == Flaw.Hangs;

    public bool IsBlank => Power == Power.On && Active is null;

    public bool HasAllVolumes => Active?.Volumes.All(volume => HasVolume(volume.Name)) == true;

    public bool HasVolume(string name) => Disks.Exists(disk => disk.Volume == name);

    public Disk? FindDisk(string serial) => Disks.FirstOrDefault(disk => disk.Serial == serial);

    /// <summary>A machine that has Talos on a disk is not installed again: it goes on booting with the config.</summary>
    public void TakeFirstConfig(Config config)
    {
        Saved = config;
        if (System is null)
        {
            System = FindDisk(config.InstallSerial)!;
            (System.Volume, Slots) = (null, new(config.Installer));
        }

        Reboot();
    }

    /// <param name="isAwaited">False when the caller is gone, and does not learn when the installer has ended.</param>
    public void Upgrade(string installer, bool isAwaited)
    {
        RunsInstaller = true;
        if (isAwaited)
        {
            Finish();
        }
        else
        {
            site.Clock.After(s_installer, Finish);
        }

        void Finish()
        {
            if (RunsInstaller)
            {
                RunsInstaller = false;
                Slots.Write(installer, site.Flaws.GetValueOrDefault(installer.Split(':')[1]));
            }
        }
    }

    public void Stage(Config config)
    {
        Saved = config;
        AnsweredWith.Clear();
    }

    public void Apply(Config config)
    {
        Stage(config);
        Activate(config);
    }

    public void Try(Config config, TimeSpan timeout)
    {
        var before = Active;
        Activate(config);
        var (applies, boots) = (_applies, Boots);
        site.Clock.After(timeout, () =>
        {
            if ((applies, boots) == (_applies, Boots))
            {
                Activate(before);
            }
        });
    }

    /// <summary>Any call to apply a config but a trial does so, even a dry run (Talos: v1alpha1_server.go, ApplyConfiguration).</summary>
    public void CancelRevert() => _applies++;

    public void Reboot() => Boot(fromMenu: false);

    /// <inheritdoc cref="BootSlots.Boot"/>
    public void Boot(bool fromMenu)
    {
        SwitchOff();
        Power = Power.Starting;
        var boots = Boots;
        site.Clock.After(s_boot, () =>
        {
            if (boots == Boots && (fromMenu ? Slots.CanBoot : !Hangs))
            {
                Power = Power.On;
                Slots.Boot(fromMenu);
                Activate(Saved);
            }
        });
    }

    public void SwitchOff()
    {
        Boots++;
        HasSeenQuorum = false;
        RunsInstaller = false;
        (Power, Active, ValidatorStarted, HasRegistered, HasLeftEtcd) = (Power.Off, null, null, false, false);
    }

    /// <summary>Erases the system disk, and boots from a medium with this version of Talos.</summary>
    public void BootMedium(string talos)
    {
        Slots = new($"ghcr.io/siderolabs/installer:{talos}");
        Reset(wholeDisk: true);
    }

    public void SwapDataDisk()
    {
        var slot = Disks.FindIndex(disk => disk.Volume is not null);
        Disks[slot] = new(Disks[slot].Device, $"M{Number}-NEW", Disks[slot].Size);
        Reboot();
    }

    public void WipeData()
    {
        Etcd = null;
        Reboot();
    }

    /// <param name="wholeDisk">Talos itself goes too, and the machine boots from a medium.</param>
    public void Reset(bool wholeDisk)
    {
        (Saved, System, Slots) = wholeDisk ? (null, null, new(Image)) : ((Config?)null, System, Slots);
        WipeData();
    }

    /// <summary>Talos makes a volume only on an empty disk.</summary>
    public IEnumerable<(Disk Disk, string Volume)> FindNewVolumes(Config? config) =>
        from volume in config?.Volumes ?? []
        let disk = FindDisk(volume.Serial)
        where disk is { Volume: null } && disk != System && Disks.All(other => other.Volume != volume.Name)
        select (disk, volume.Name);

    public override string ToString() => $"machine {Number} ({Saved?.Hostname ?? "blank"}, {Address})";

    /// <summary>Talos takes the lowest address that the config allows (Talos: controllers/k8s/nodeip.go and etcd/spec.go).</summary>
    private string ChooseAddress(IPNetwork[]? subnets) =>
        PrivateAddress is { } lower
        && subnets is not null
        && (subnets is [] || subnets.Any(subnet => subnet.Contains(IPAddress.Parse(lower))))
            ? lower
            : Address;

    private void Activate(Config? config)
    {
        _applies++;
        HasRegistered &= Active?.Hostname == config?.Hostname;
        if ((Active?.ApiServer, Active?.HasFeatureGate) != (config?.ApiServer, config?.HasFeatureGate))
        {
            ApiServerDefined = site.Clock.GetUtcNow();
        }

        Active = config;
        foreach (var (disk, volume) in FindNewVolumes(config))
        {
            disk.Volume = volume;
        }

        site.Settle();
    }
}
