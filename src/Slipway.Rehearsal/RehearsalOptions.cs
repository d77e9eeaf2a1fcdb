using System.Net;
using Slipway.Core.Installers;
using Slipway.Core.Policies;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Clusters;
using Slipway.Rehearsal.Hardware;

namespace Slipway.Rehearsal;

/// <summary>Settings of a rehearsal.</summary>
public sealed record RehearsalOptions
{
    /// <summary>Named cp1, cp2, …</summary>
    public int ControlPlanes { get; init; } = 3;

    /// <summary>Named w1, w2, …</summary>
    public int Workers { get; init; } = 2;

    /// <summary>Names of the machines, control planes first, in place of cp1, cp2 … and w1, w2 …; empty for those.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>A release of <see cref="TalosRelease.Supported"/>, or of the next minor.</summary>
    public required ReleaseVersion Talos { get; init; }

    /// <summary>Nodes that boot another version, by name.</summary>
    public IReadOnlyDictionary<string, ReleaseVersion> TalosByNode { get; init; } = new Dictionary<string, ReleaseVersion>();

    /// <summary>Names of machines that boot by BIOS, and so by GRUB; the others boot unified kernel images.</summary>
    public IReadOnlySet<string> Bios { get; init; } = new HashSet<string>();

    /// <summary>The network that a hoster gives to each blank machine, by the machine's index.</summary>
    internal Func<int, IReadOnlyList<HostedLink>>? Hosted { get; init; }

    /// <summary>Names of the machines that leave their lease for a second loopback address when they get a static one.</summary>
    internal string[] Leased { get; init; } = [];

    /// <summary>Changes the hardware of the machine with this name, after <see cref="Kinds"/>.</summary>
    internal Func<string, NodeHardware, NodeHardware>? Equip { get; init; }

    /// <summary>The ways in which machines differ from a new one.</summary>
    internal IReadOnlyList<MachineKind> Kinds { get; init; } = [];

    /// <summary>Cores of each machine's one socket, with two threads each.</summary>
    internal int Cores { get; init; } = 32;

    /// <summary>
    /// Looks up a schematic in the image factory by id; null for an id that it never heard of. Without this it knows the
    /// empty one alone. See <see cref="SpecSchematics"/>.
    /// </summary>
    public Func<string, Schematic?>? Factory { get; init; }

    /// <summary>
    /// Names of the extensions in an installer that no factory made, by its reference; null for one that nobody spoke of. See
    /// <see cref="SpecInstallers"/>.
    /// </summary>
    public Func<string, IReadOnlyList<string>?>? Installers { get; init; }

    /// <summary>The kernel arguments in such an installer; null for none.</summary>
    public Func<string, IReadOnlyList<string>?>? InstallerArguments { get; init; }

    /// <summary>The version of the filter in such an installer; null where its reference tells it, or for that of this Slipway.</summary>
    internal Func<string, ReleaseVersion?>? InstallerFilter { get; init; }

    /// <summary>Whether an installer that cannot be looked into has the extension of each ExtensionServiceConfig.</summary>
    internal bool AssumesServices { get; init; }

    /// <summary>Objects that an operator would create with kubectl. Kubernetes has them from its start.</summary>
    internal IReadOnlyList<Manifest> Manifests { get; init; } = [];

    /// <summary>Runs on every machine whose image has the filter's extension; null lets a stand-in write what an agent would.</summary>
    public AgentProgram? Agent { get; init; }

    /// <summary>
    /// The spec of <see cref="RehearsalHost.ClusterYaml"/> asks for the filter in observe, and gives the workers an installer with it.
    /// </summary>
    public bool Filter { get; init; }

    /// <summary>Whether the filter is in mode guard without a stake source, as 'init' writes it; only with <see cref="Filter"/>.</summary>
    internal bool GuardsFloods { get; init; }

    /// <summary>The spec of <see cref="RehearsalHost.ClusterYaml"/> has a key 'policies' that opens as many ports as Agave needs.</summary>
    internal bool OpensGossip { get; init; }

    /// <summary>Whether the spec gives validators the CPU layout that 'init' would propose; only with <see cref="Filter"/>.</summary>
    internal bool HasCpuLayout { get; init; }

    /// <summary>True puts a load balancer at <see cref="RehearsalHost.Endpoint"/>; else only a virtual IP makes it answer.</summary>
    internal bool HasLoadBalancer { get; init; }

    /// <summary>A further spec whose images the machines can get, beside the rehearsal's own.</summary>
    internal string? OtherSpec { get; init; }

    /// <summary>Called with the path of the spec of each Slipway command that calls a machine.</summary>
    internal Action<string>? OnSpec { get; init; }

    /// <summary>Real time that the rehearsed run waits for one answer; null for the defaults.</summary>
    internal TimeSpan? RequestTimeout { get; init; }

    public required ReleaseVersion Kubernetes { get; init; }

    /// <summary>Not disposed by the rehearsal.</summary>
    public required VirtualClock Time { get; init; }

    public IReadOnlyList<Fault> Faults { get; init; } = [];

    /// <summary>Such as <c>127.71.5.0</c>; null takes a free one.</summary>
    public IPAddress? AddressBlock { get; init; }

    /// <summary>The ledger goes here too, one JSON object a line, for readers in other processes.</summary>
    public string? LedgerPath { get; init; }

    /// <summary>The name that <see cref="RehearsalHost.ClusterYaml"/> gives the cluster.</summary>
    public string ClusterName { get; init; } = "rehearsal";

    /// <summary>Null for loopback addresses and the simulated Kubernetes API. Not disposed by the rehearsal.</summary>
    internal IRehearsalSite? Site { get; init; }
}
