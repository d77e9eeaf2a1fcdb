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
    /// <summary>The number of control planes, named cp1, cp2 and so on.</summary>
    public int ControlPlanes { get; init; } = 3;

    /// <summary>The number of workers, named w1, w2 and so on.</summary>
    public int Workers { get; init; } = 2;

    /// <summary>Custom machine names, control planes first. If empty, the machines are named cp1, cp2, … and w1, w2, ….</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>
    /// The Talos version that the machines boot: one of <see cref="TalosRelease.Supported"/>, or a release of the next minor version.
    /// </summary>
    public required ReleaseVersion Talos { get; init; }

    /// <summary>The Talos version of each node that does not boot the common version, by node name.</summary>
    public IReadOnlyDictionary<string, ReleaseVersion> TalosByNode { get; init; } = new Dictionary<string, ReleaseVersion>();

    /// <summary>Names of the machines that boot with BIOS and GRUB; the others boot unified kernel images.</summary>
    public IReadOnlySet<string> Bios { get; init; } = new HashSet<string>();

    /// <summary>The network that the hosting provider gives each unconfigured machine, by machine index.</summary>
    internal Func<int, IReadOnlyList<HostedLink>>? Hosted { get; init; }

    /// <summary>Names of the machines whose loopback address changes when their config replaces DHCP with a static address.</summary>
    internal string[] Leased { get; init; } = [];

    /// <summary>Customizes a machine's hardware, given its name. Runs after <see cref="Kinds"/> has been applied.</summary>
    internal Func<string, NodeHardware, NodeHardware>? Equip { get; init; }

    /// <summary>The hardware variants that make machines differ from the default machine.</summary>
    internal IReadOnlyList<MachineKind> Kinds { get; init; } = [];

    /// <summary>The number of CPU cores of each machine. A machine has one socket and two threads per core.</summary>
    internal int Cores { get; init; } = 32;

    /// <summary>
    /// Looks up a schematic in the Image Factory by id, and returns null for an unknown id. If unset, only the empty schematic is known.
    /// See <see cref="SpecSchematics"/>.
    /// </summary>
    public Func<string, Schematic?>? Factory { get; init; }

    /// <summary>
    /// Returns the extension names in an installer that is not from an Image Factory, or null if the image reference is unknown. See
    /// <see cref="SpecInstallers"/>.
    /// </summary>
    public Func<string, IReadOnlyList<string>?>? Installers { get; init; }

    /// <summary>Returns the kernel arguments in an installer that is not from an Image Factory, or null if it has none.</summary>
    public Func<string, IReadOnlyList<string>?>? InstallerArguments { get; init; }

    /// <summary>
    /// Returns the packet filter's version in a custom installer. Null means the version in the image tag, or else that of this Slipway
    /// build.
    /// </summary>
    internal Func<string, ReleaseVersion?>? InstallerFilter { get; init; }

    /// <summary>
    /// Whether an installer image with unknown content is assumed to contain every extension that an ExtensionServiceConfig document
    /// configures.
    /// </summary>
    internal bool AssumesServices { get; init; }

    /// <summary>Objects that an operator would create with kubectl. They exist as soon as Kubernetes starts.</summary>
    internal IReadOnlyList<Manifest> Manifests { get; init; } = [];

    /// <summary>
    /// The agent to run on every machine whose image has the filter extension. If null, a fake writes the agent's output.
    /// </summary>
    public AgentProgram? Agent { get; init; }

    /// <summary>
    /// Whether <see cref="RehearsalHost.ClusterYaml"/> enables the packet filter in observe mode and gives the workers an installer that
    /// contains it.
    /// </summary>
    public bool Filter { get; init; }

    /// <summary>
    /// Whether the spec puts the packet filter in guard mode without a stake source, as 'init' does. Applies only if <see cref="Filter"/>
    /// is set.
    /// </summary>
    internal bool GuardsFloods { get; init; }

    /// <summary>Whether <see cref="RehearsalHost.ClusterYaml"/> has a 'policies' key that opens the port range Agave needs.</summary>
    internal bool OpensGossip { get; init; }

    /// <summary>Whether the spec gives validators the CPU layout that 'init' would propose; only with <see cref="Filter"/>.</summary>
    internal bool HasCpuLayout { get; init; }

    /// <summary>
    /// Whether a load balancer serves <see cref="RehearsalHost.Endpoint"/>. Otherwise the endpoint responds only through a virtual IP.
    /// </summary>
    internal bool HasLoadBalancer { get; init; }

    /// <summary>An additional spec whose images the machines can pull, besides those of the rehearsal's own spec.</summary>
    internal string? OtherSpec { get; init; }

    /// <summary>Called with the path of the spec of each Slipway command that calls a machine.</summary>
    internal Action<string>? OnSpec { get; init; }

    /// <summary>The timeout of one request, in real time; null for the defaults.</summary>
    internal TimeSpan? RequestTimeout { get; init; }

    public required ReleaseVersion Kubernetes { get; init; }

    /// <summary>The virtual clock of the machines. The rehearsal does not dispose it.</summary>
    public required VirtualClock Time { get; init; }

    public IReadOnlyList<Fault> Faults { get; init; } = [];

    /// <summary>The loopback address block, such as <c>127.71.5.0</c>; null selects a free block.</summary>
    public IPAddress? AddressBlock { get; init; }

    /// <summary>A JSON Lines file that also receives the ledger, for readers in other processes.</summary>
    public string? LedgerPath { get; init; }

    /// <summary>The name that <see cref="RehearsalHost.ClusterYaml"/> gives the cluster.</summary>
    public string ClusterName { get; init; } = "rehearsal";

    /// <summary>
    /// An external environment that supplies the addresses and the Kubernetes API; null for loopback addresses and the simulated API. The
    /// rehearsal does not dispose it.
    /// </summary>
    internal IRehearsalSite? Site { get; init; }
}
