using System.Security.Cryptography;
using System.Text;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Resources;

namespace Slipway.Rehearsal.Nodes;

/// <summary>
/// One Talos machine as a state machine in virtual time, independent of gRPC and TLS. Public methods take the simulation lock, except those
/// that a cluster calls while already holding it.
/// </summary>
internal sealed partial class RehearsedNode
{
    private readonly SimulationState _simulation;
    private readonly NodeEventsState _events;
    private NodeDisk _disk = new();
    private NodeConfig? _active;
    private int _boots;
    private int _draws;

    public RehearsedNode(SimulationState world, MachineInfo info)
    {
        _simulation = world;
        Info = info with
        {
            Hardware = info.Hardware with { Disks = [.. info.Hardware.Disks.Select((disk, index) => index == 0 ? disk : Spoil(disk))] },
        };
        _events = new NodeEventsState(world.Clock);
        Traits = new TalosTraits(info.Talos);

        DiskHardware Spoil(DiskHardware disk) =>
            disk with
            {
                Size = world.Has(Misconfiguration.SmallDataDisks, info.Name) ? 8L << 30 : disk.Size,
                HasMbrPartition = world.Has(Misconfiguration.MbrDataDisks, info.Name),
            };
    }

    /// <summary>Raised under the simulation lock when connections to the node must be closed. Handlers must not block.</summary>
    public event Action<RehearsedNode>? ApiChanged;

    /// <summary>Raised under the simulation lock when the machine's address changes.</summary>
    public event Action<RehearsedNode>? Moved;

    public SimulationState Simulation => _simulation;

    public MachineInfo Info { get; private set; }

    /// <summary>The traits of the running Talos version. They change with an upgrade.</summary>
    public TalosTraits Traits { get; private set; }

    public NodeApiMode Api { get; private set; } = NodeApiMode.Away;

    /// <summary>
    /// A counter that increases whenever the node's Talos API starts or stops. Connections that were opened at an earlier value are closed.
    /// </summary>
    public int ApiGeneration { get; private set; }

    public string BootId { get; private set; } = "";

    /// <summary>The active config; null in maintenance mode.</summary>
    public NodeConfig? Active => _active;

    /// <summary>The config that the next boot starts from; null when none was saved.</summary>
    public NodeConfig? Persistent { get; private set; }

    /// <summary>The current disk content, which survives a power cut.</summary>
    public NodeDisk Disk => _disk;

    /// <summary>Labels of the partitions on the system disk.</summary>
    public IReadOnlyList<string> SystemPartitions =>
        _disk switch
        {
            { IsInstalled: false } => [],
            { IsHalfInstalled: true, Config: null } => [.. LoaderPartitions, "META"],
            _ => [.. LoaderPartitions, "META", "STATE", "EPHEMERAL", .. _active?.OwnPartitions ?? []],
        };

    /// <summary>
    /// Labels of the boot loader's partitions. GRUB has two more than systemd-boot (Talos: bootloader/grub, GenerateAssets).
    /// </summary>
    public IReadOnlyList<string> LoaderPartitions => Info.Hardware.Bios ? ["EFI", "BIOS", "BOOT"] : ["EFI"];

    /// <summary>The partitions of EPHEMERAL and of user volumes. They remain when the node's config is wiped.</summary>
    public VolumePartitions Volumes { get; } = new();

    /// <summary>
    /// The disk content at the last boot, which describes the running system. An image written since then is not included.
    /// </summary>
    public NodeDisk Booted { get; private set; } = new();

    public bool IsControlPlane => _active is { IsControlPlane: true };

    /// <summary>The hostname from the config. If the config sets none, Talos generates one from the machine id.</summary>
    public string Hostname => _active?.Hostname?.Split('.')[0] ?? $"talos-{Info.Hardware.Uuid[^3..]}-{Info.Index % 1000:D3}";

    /// <summary>The node's name in Kubernetes.</summary>
    internal string NodeName => (_active is { RegistersWithDomain: true, Hostname: { } whole } ? whole : Hostname).ToLowerInvariant();

    public RehearsedCluster? Cluster { get; private set; }

    public DateTimeOffset BootedAt { get; private set; }

    public bool Has(Misconfiguration misconfiguration) => _simulation.Has(misconfiguration, Info.Name);

    /// <summary>
    /// Returns a deterministic pseudo-random duration between two bounds in seconds, scaled up on a slow node. The result depends on the
    /// node, the occasion and the order of events. It is rounded to whole seconds so that the timers of many nodes fire together.
    /// </summary>
    public TimeSpan Takes(int least, int most, string occasion)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{Info.Index}/{occasion}/{_draws++}"));
        var seconds = least + (BitConverter.ToUInt32(hash) % (uint)(most - least + 1));
        return TimeSpan.FromSeconds(Math.Ceiling(seconds * (_simulation.FaultOn(FaultKind.Slow, Info.Name)?.Factor ?? 1)));
    }

    /// <summary>Runs an action after a delay, unless the node has gone down by then.</summary>
    private void After(TimeSpan delay, Action then)
    {
        var boot = _boots;
        _simulation.Clock.CreateTimer(_ => RunIf(boot, then), null, delay, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Like <see cref="After"/>, but for a timeout: virtual time does not jump ahead to reach it.</summary>
    private ITimer AfterLimit(TimeSpan delay, Action then)
    {
        var boot = _boots;
        return _simulation.Clock.CreatePassiveTimer(() => RunIf(boot, then), delay);
    }

    private void RunIf(int boot, Action then)
    {
        lock (_simulation.Gate)
        {
            if (boot == _boots)
            {
                then();
            }
        }
    }

    private void Write(LedgerKind kind, string detail = "") => _simulation.Ledger.Write(Info.Name, kind, detail);

    /// <summary>
    /// Updates the node's address from its config. Called whenever Talos loads a config or finds none, so the address changes before the
    /// installer is pulled.
    /// </summary>
    private void TakeAddress()
    {
        var address = NodeAddressing.FindAddress(this);
        if (!address.Equals(Info.Address))
        {
            Info = Info with { Address = address };
            Moved?.Invoke(this);
        }
    }

    private void SetApi(NodeApiMode api)
    {
        if (api == NodeApiMode.Cluster && _active is { } config && NetworkReach.IsCutOff(config, Traits.Version, Info.Hardware))
        {
            Write(LedgerKind.Fault, "no link with a cable has an address: the config ended DHCP on it");
            api = NodeApiMode.Away;
        }

        if (Api == api)
        {
            return;
        }

        Api = api;
        BeginApiLife();
    }

    /// <summary>
    /// Simulates network policies switching between enforcement and audit mode. The caller must hold the simulation lock.
    /// </summary>
    public void EnforcePolicies(bool enforced)
    {
        if (_simulation.FaultOn(FaultKind.PoliciesCutOff, Info.Name) is not null)
        {
            Write(LedgerKind.Fault, enforced ? "policies drop packets to the Talos API" : "policies are in audit mode again");
            SetApi(enforced ? NodeApiMode.Away : NodeApiMode.Cluster);
        }
    }

    private void BeginApiLife()
    {
        ApiGeneration++;
        ApiChanged?.Invoke(this);
    }
}
