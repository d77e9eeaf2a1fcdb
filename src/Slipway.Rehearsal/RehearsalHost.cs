using System.Net;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Agents;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Kubernetes;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Rehearsal.Kubernetes.Containers.Cilium;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Serving;

namespace Slipway.Rehearsal;

/// <summary>
/// Hosts simulated Talos nodes, and the Kubernetes API that their control planes start, in this process. The nodes start in maintenance
/// mode, serve the real Talos protocol over TLS on loopback addresses, and behave like their Talos version. Requires neither root nor a
/// network.
/// </summary>
public sealed class RehearsalHost : IAsyncDisposable
{
    /// <summary>The node limit. More nodes are impractical with loopback address blocks and a single Kestrel server.</summary>
    private const int MaxNodes = 2000;

    private readonly RehearsalOptions _options;
    private readonly LoopbackBlock _block;
    private readonly LedgerState _ledger;
    private readonly IReadOnlyList<(RehearsedNode Node, NodeCertificates Certificates)> _nodes;
    private readonly ServedKubernetes _kubernetes;
    private readonly SimulationState _simulation;
    private readonly FaultsState _faults;
    private TalosHost? _host;

    private RehearsalHost(RehearsalOptions options, LoopbackBlock block)
    {
        _options = options;
        _block = block;
        _ledger = new LedgerState(options.Time, options.LedgerPath);
        var identities = new SimulatedIdentities(harm: _ => { });
        _kubernetes = new ServedKubernetes(
            options.Time,
            options.Kubernetes,
            new IPEndPoint(block.VirtualAddress, 6443),
            Enumerable.Range(0, options.ControlPlanes + options.Workers + options.Leased.Length).Select(block.Node),
            _ledger,
            store => CreateAgents(store, options.Time, identities),
            AdmitsToKubernetes
        );
        Endpoint = options.Site?.Endpoint ?? new Uri($"https://{block.VirtualAddress}:6443");
        _faults = new FaultsState(options.Faults);
        var kubernetes = (IRehearsedKubernetes?)options.Site ?? _kubernetes;
        _simulation = new SimulationState(options.Time, _ledger, _faults, () => kubernetes, options.Factory, options.Installers)
        {
            InstallerArguments = options.InstallerArguments,
            InstallerFilter = options.InstallerFilter,
            OnSpec = options.OnSpec,
            ReadVolumeFile = options.Site is { } site ? site.ReadVolumeFile : null,
            AssumesServices = options.AssumesServices,
            Manifests = options.Manifests,
            Identities = identities,
            Agents = options.Agent is { } agent ? new NodeAgents(agent) : null,
        };
        _nodes =
        [
            .. Enumerable
                .Range(0, options.ControlPlanes + options.Workers)
                .Select(index => new RehearsedNode(_simulation, PlateOf(options, block, index)))
                .Select(node => (node, new NodeCertificates(node))),
        ];
        _simulation.Machines.AddRange(_nodes.Select(pair => pair.Node));
        Machines = [.. _nodes.Select(pair => pair.Node)];
        options.Site?.Attach(Machines);
    }

    /// <summary>All machines, control planes first.</summary>
    public IReadOnlyList<RehearsedMachine> Nodes => [.. _nodes.Select((pair, index) => Describe(pair.Node, pair.Certificates, index))];

    /// <summary>
    /// The URL of the Kubernetes API. It responds only if a load balancer serves it or the control planes use its address as their virtual
    /// IP.
    /// </summary>
    public Uri Endpoint { get; }

    /// <summary>Everything that happened so far, in order.</summary>
    public IReadOnlyList<LedgerEntry> Ledger => _ledger.Entries;

    /// <summary>Whether the machines run real packet filter agents instead of a fake.</summary>
    public bool RunsAgents => _simulation.Agents is not null;

    /// <summary>
    /// Sets the clock of clients that do not use the machines' virtual clock. Certificate validity and the try mode timeout then follow
    /// this clock. Otherwise virtual time could jump past the timeout before a client has checked the config.
    /// </summary>
    internal void ServeClientsOn(TimeProvider clock) => _simulation.ClientsClock = clock;

    /// <summary>Makes the nodes see every new client connection as coming from this address.</summary>
    internal void PutClientsBehindNat(IPAddress address) => _simulation.NatAddress = address;

    public VirtualClock Time => _options.Time;

    /// <summary>
    /// Why the Kubernetes API could not be served, for example because the endpoint's port is in use; null if there was no failure.
    /// </summary>
    public string? KubernetesFailure => _kubernetes.Failure?.Message;

    internal IReadOnlyList<RehearsedNode> Machines { get; }

    /// <summary>Powers the machines on. They are in maintenance mode when this returns.</summary>
    /// <exception cref="ArgumentException">A number, version, fault or address block is invalid; the message says which.</exception>
    /// <exception cref="IOException">No free loopback addresses, or the ledger's file cannot be written.</exception>
    public static async Task<RehearsalHost> StartAsync(RehearsalOptions options, CancellationToken cancellationToken)
    {
        Check(options);
        var block = LoopbackBlock.Claim(options.ControlPlanes + options.Workers + options.Leased.Length, options.AddressBlock);
        RehearsalHost? rehearsal = null;
        try
        {
            rehearsal = new RehearsalHost(options, block);
            if (options.HasLoadBalancer)
            {
                rehearsal._kubernetes.StartLoadBalancer();
            }

            foreach (var node in rehearsal.Machines)
            {
                node.PowerOn();
            }

            rehearsal._host = await TalosHost.StartAsync(rehearsal._nodes, rehearsal._faults, options.Site, cancellationToken);
            return rehearsal;
        }
        catch
        {
            rehearsal?._ledger.Dispose();
            block.Dispose();
            throw;
        }
    }

    /// <summary>Triggers the faults that are scheduled for this phase of the run.</summary>
    /// <param name="phase">The phase id, such as <c>etcd</c>.</param>
    public void BeginPhase(string phase)
    {
        lock (_simulation.Gate)
        {
            _simulation.BeginPhase(phase, Machines);
        }
    }

    /// <summary>Powers on the machine with this name or address, unless it is already running.</summary>
    /// <returns>Why the machine is not running, or null if it is.</returns>
    internal string? SwitchOn(string name)
    {
        lock (_simulation.Gate)
        {
            if ((FindMachine(name) ?? Machines.FirstOrDefault(one => one.Info.Address.ToString() == name)) is not { } machine)
            {
                return $"there is no machine '{name}'; name one of {string.Join(", ", Machines.Take(20).Select(one => one.Info.Name))}";
            }

            machine.SwitchOn();
            return machine.IsOff ? $"{name} does not boot; ledger.ndjson in the rehearsal's directory says why" : null;
        }
    }

    /// <summary>A cluster.yaml that names these machines, for Slipway's own commands.</summary>
    public string ClusterYaml() => RehearsalClusterYaml.Write(_options, Endpoint, Nodes);

    /// <summary>Maps a node name in the spec to the rehearsal's machine name. They can differ: 'init' renames w1 to worker1.</summary>
    private string MachineName(string node) => FindMachine(node)?.Info.Name ?? node;

    /// <summary>
    /// Finds a machine by its rehearsal or Kubernetes name. A replacement machine takes precedence over the one that it replaced.
    /// </summary>
    private RehearsedNode? FindMachine(string node) =>
        Machines
            .Where(machine => machine.Info.Name == node || machine.NodeName == node)
            .OrderBy(machine => machine is { IsOff: true } or { Active: null, Disk.Config: null })
            .ThenBy(machine => machine.Info.Name != node)
            .FirstOrDefault();

    private bool AdmitsToKubernetes(string server, IPAddress client) =>
        Machines.FirstOrDefault(machine => machine.Info.Name == server)?.Admits(_simulation.NatAddress ?? client, Endpoint.Port) != false;

    private int CountBoots(string machine) => _ledger.Entries.Count(entry => entry.Kind == LedgerKind.Booted && entry.Node == machine);

    private LedgerEntry? FindLastInstall(string machine) =>
        _ledger.Entries.LastOrDefault(entry => entry.Node == machine && entry.Kind is LedgerKind.InstallStarted or LedgerKind.Reset);

    private void EnforcePolicies(string name, bool enforced)
    {
        lock (_simulation.Gate)
        {
            var known = MachineName(name);
            Machines.FirstOrDefault(machine => machine.Info.Name == known)?.EnforcePolicies(enforced);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_host is not null)
        {
            await _host.DisposeAsync();
        }

        await _kubernetes.DisposeAsync();
        _simulation.Agents?.Dispose();
        _ledger.Dispose();
        _block.Dispose();
    }

    private static void Check(RehearsalOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options.ControlPlanes < 1 || options.Workers < 0 || options.ControlPlanes + options.Workers > MaxNodes)
        {
            throw new ArgumentException(
                $"a rehearsal has 1 or more control planes and at most {MaxNodes} nodes, not {options.ControlPlanes} and "
                    + $"{options.Workers} workers"
            );
        }

        foreach (var version in options.TalosByNode.Values.Append(options.Talos))
        {
            if (!TalosTraits.IsRehearsed(version))
            {
                throw new ArgumentException($"Talos {version} cannot be rehearsed: expected {TalosRelease.SupportedRange}");
            }
        }

        var names = Enumerable.Range(0, options.ControlPlanes + options.Workers).Select(index => NameOf(options, index)).ToHashSet();
        var unknown = options
            .Faults.Select(fault => fault.Node)
            .Concat(options.TalosByNode.Keys)
            .Concat(options.Kinds.Select(kind => kind.Node))
            .FirstOrDefault(name => name is not null && !names.Contains(name));
        if (unknown is not null)
        {
            throw new ArgumentException(
                $"there is no node '{unknown}' in this rehearsal: its nodes are {string.Join(", ", names.Take(20))}"
            );
        }
    }

    private static string NameOf(RehearsalOptions options, int index) =>
        index < options.Names.Count ? options.Names[index]
        : index < options.ControlPlanes ? $"cp{index + 1}"
        : $"w{index - options.ControlPlanes + 1}";

    private static MachineInfo PlateOf(RehearsalOptions options, LoopbackBlock block, int index)
    {
        var name = NameOf(options, index);
        var hardware = NodeHardware.Create(index) with
        {
            Bios = options.Bios.Contains(name),
            Hosted = options.Hosted?.Invoke(index) ?? [],
            Cores = options.Cores,
            Threads = 2 * options.Cores,
        };
        hardware = MachineKind.Apply(options.Kinds, name, hardware);
        hardware = options.Equip?.Invoke(name, hardware) ?? hardware;
        if (options.Faults.Any(fault => fault.Phase is null && fault.Strikes(FaultKind.WrongUuid, name)))
        {
            hardware = hardware.Swapped();
        }

        return new MachineInfo(
            name,
            index,
            index < options.ControlPlanes ? NodeRole.ControlPlane : NodeRole.Worker,
            options.Site?.AddressOf(index) ?? block.Node(index),
            hardware,
            options.TalosByNode.GetValueOrDefault(name, options.Talos)
        )
        {
            Static = Array.IndexOf(options.Leased, name) is >= 0 and var at
                ? block.Node(options.ControlPlanes + options.Workers + at)
                : null,
        };
    }

    private static RehearsedMachine Describe(RehearsedNode node, NodeCertificates certificates, int index)
    {
        var label = NodeHardware.Create(index);
        if (node.Info.Hardware.Disks[0].IsVirtio)
        {
            label = MachineKind.AsTalosctlMakesIt(label);
        }

        label = label with { Links = node.Info.Hardware.Links };
        return new RehearsedMachine
        {
            Name = node.Info.Name,
            Address = node.Info.Address,
            Static = node.Info.Static,
            Role = node.Info.Role,
            Talos = node.Info.Talos,
            Uuid = label.Uuid,
            Serial = label.Serial,
            Mac = label.Links[0].Mac,
            LinkName = label.Links[0].Name,
            Links = [.. label.Links.Select(link => (link.Name, link.Mac, link.PciAddress))],
            DiskSerial = label.Disks[0].Serial,
            DiskPath = label.Disks[0].Path,
            DataDiskSerials = [.. label.Disks.Skip(1).Select(disk => disk.Serial)],
            NicFirmware = node.Info.Hardware.NicFirmware,
            SecureBoot = node.Info.Hardware.SecureBoot,
            MaintenanceFingerprint = certificates.MaintenanceFingerprint(),
        };
    }

    private CiliumAgents CreateAgents(KubernetesStore store, VirtualClock time, SimulatedIdentities identities)
    {
        var trials = new PolicyTrials(time, EnforcePolicies);
        var validators = new ValidatorContainers(store, time, HasFault, FindBootCount, FindCpuManager, identities);
        _simulation.Validators = validators;
        return new CiliumAgents(store, time, HasFault, IsFirewalled, trials, validators)
        {
            FindLinks = node => FindMachine(node) is { } machine ? HostLink.List(machine) : [],
            FindOldRules = node => FindMachine(node) is { } machine ? OldNatRules.Find(machine) : OldNatRules.None,
            FindInstall = node => time.Start + FindLastInstall(MachineName(node))?.At,
            ForwardsDns = node => FindMachine(node)?.Active?.ForwardsDnsToHost == true,
        };

        bool HasFault(Misconfiguration fault, string node) => _simulation.Has(fault, MachineName(node));

        bool IsFirewalled(string node) => FindMachine(node)?.Active is { } config && NodeFirewall.Blocks(config);

        CpuManager? FindCpuManager(string node) => FindMachine(node) is { } machine ? new CpuManager(machine) : null;

        int? FindBootCount(string node)
        {
            var isOffOrBlank = FindMachine(node) is null or { IsOff: true } or { Active: null, Disk.Config: null };
            return isOffOrBlank ? null : CountBoots(MachineName(node));
        }
    }
}
