using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Net;
using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec;

/// <summary>The desired state of one cluster: cluster.yaml, parsed and validated, with every default filled in.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClusterSpec
{
    /// <summary>A DNS label; names the cluster in Talos, the talosconfig context and Cilium.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The URL (<c>https://host:port</c>) at which nodes and operators reach the Kubernetes API: a virtual IP, a DNS name or a load
    /// balancer.
    /// </summary>
    public required Uri Endpoint { get; init; }

    /// <summary>The endpoints that the cluster had before, oldest first, each as <c>https://host:port</c>.</summary>
    internal IReadOnlyList<string> PreviousEndpoints { get; init; } = [];

    /// <summary>The port on which each control plane serves the Kubernetes API (Talos: constants.DefaultControlPlanePort).</summary>
    internal const int ApiServerPort = 6443;

    /// <summary>True if the operator accepts that the endpoint is the address of only one of several control planes.</summary>
    public bool AllowSingleEndpoint { get; init; }

    /// <summary>Control planes get no taint, so that any pod may run there.</summary>
    internal bool AllowsSchedulingOnControlPlanes { get; init; }

    /// <summary>True if runs may apply a Talos, Kubernetes or Cilium version that is one minor version newer than Slipway knows.</summary>
    internal bool AllowsNewerVersions { get; init; }

    public required ReleaseVersion Talos { get; init; }

    /// <summary>The installer image, or null for the one that belongs to the Talos version.</summary>
    public string? InstallerImage { get; init; }

    /// <summary>
    /// The path of an installer archive that nodes receive through the Talos API after installation, instead of pulling it from a registry;
    /// null for none.
    /// </summary>
    public string? InstallerArchive { get; init; }

    /// <summary>The directory of the installers that 'up' builds, absolute or relative to cluster.yaml.</summary>
    internal string InstallerFolder { get; init; } = DefaultInstallerFolder;

    internal const string DefaultInstallerFolder = "installers";

    /// <summary>The host of the image factory that builds installers with kernel arguments and extensions.</summary>
    public string ImageFactory { get; init; } = PublicFactory;

    internal const string PublicFactory = "factory.talos.dev";

    /// <summary>True to use the image factory's Secure Boot installers.</summary>
    public bool SecureBoot { get; init; }

    /// <summary>True if there is no spec file, and these values only describe the running cluster.</summary>
    internal bool IsDescription { get; init; }

    /// <summary>True if no key refers to a variable: the variables are filled in, or the values come from the running cluster.</summary>
    internal bool IsLiteral { get; init; }

    /// <summary>Variables for the config patches of all nodes.</summary>
    internal IReadOnlyDictionary<string, Variable> Variables { get; init; } = ReadOnlyDictionary<string, Variable>.Empty;

    /// <summary>Files with more <see cref="Variables"/>, each with the line of cluster.yaml that lists it.</summary>
    internal IReadOnlyList<(string Path, int Line)> VariableFiles { get; init; } = [];

    /// <summary>The reboot mode of nodes that do not set their own.</summary>
    internal RebootMode RebootMode { get; init; }

    /// <summary>System extensions on every node, as <c>vendor/name</c>.</summary>
    public IReadOnlyList<string> Extensions { get; init; } = [];

    /// <summary>Extensions that an upgrade may remove, by the names that nodes report.</summary>
    public IReadOnlyList<string> DropExtensions { get; init; } = [];

    /// <summary>Names of the kernel arguments that an upgrade may remove.</summary>
    internal IReadOnlyList<string> DropKernelArgs { get; init; } = [];

    /// <summary>The declared profiles by name. Each node's resolved profile is in <see cref="NodeSpec.Layout"/>.</summary>
    public IReadOnlyDictionary<string, ProfileSpec> Profiles { get; init; } = new Dictionary<string, ProfileSpec>();

    public required ReleaseVersion Kubernetes { get; init; }

    /// <summary>The times at which nodes may be disrupted. An empty list allows any time.</summary>
    public IReadOnlyList<MaintenanceWindow> MaintenanceWindows { get; init; } = [];

    public NetworkSpec Network { get; init; } = new();

    /// <summary>The nodes in file order, which is also the order in which a run processes them.</summary>
    public required IReadOnlyList<NodeSpec> Nodes { get; init; }

    public BaseConfigSpec Configs { get; init; } = new();

    /// <summary>Path of secrets.yaml, absolute or relative to cluster.yaml.</summary>
    public string SecretsFile { get; init; } = "secrets.yaml";

    /// <summary>Config patches for all nodes. They are applied first, followed by the role's patches and then the node's.</summary>
    public IReadOnlyList<PatchRef> Patches { get; init; } = [];

    public IReadOnlyList<PatchRef> ControlPlanePatches { get; init; } = [];

    public IReadOnlyList<PatchRef> WorkerPatches { get; init; } = [];

    /// <summary>True if the node gets the cluster's keys or a staked key, so that its fingerprint must be confirmed.</summary>
    internal bool GetsKeys(NodeSpec node) => node.Role == NodeRole.ControlPlane || ValidatorOn(node.Name)?.VoteAccount is not null;

    /// <summary>The patches of the cluster, of both roles and of every node.</summary>
    internal IEnumerable<PatchRef> AllPatches =>
        [.. Patches, .. ControlPlanePatches, .. WorkerPatches, .. Nodes.SelectMany(node => node.Patches)];

    public CiliumSpec Cilium { get; init; } = new();

    public PolicySpec Policies { get; init; } = new();

    public XdpSpec Xdp { get; init; } = new();

    public DaemonSpec Daemon { get; init; } = new();

    internal IReadOnlyList<ValidatorSpec> Validators { get; init; } = [];

    /// <summary>The validator that the spec runs on a node; null for none.</summary>
    internal ValidatorSpec? ValidatorOn(string? node) => Validators.FirstOrDefault(validator => validator.Nodes.Contains(node));

    /// <summary>Returns a node's desired Talos version: its own setting, or else the cluster's.</summary>
    public ReleaseVersion TalosOf(NodeSpec node) => node.Talos ?? Talos;

    /// <summary>
    /// The line and column in cluster.yaml of each key in the first two levels, such as <c>network.mtu</c>, for later findings.
    /// </summary>
    internal IReadOnlyDictionary<string, (int Line, int Column)> Places { get; init; } = new Dictionary<string, (int, int)>();

    /// <summary>
    /// Returns the node's network from its final machine config, or from the spec's keys if the patches and base config have not been read
    /// yet.
    /// </summary>
    internal NodeNetwork NetworkOf(NodeSpec node) =>
        node.FinalNetwork ?? DeclaredNetwork.Read(node, Network, classic: !TalosOf(node).IsAtLeast(1, 12));

    /// <summary>
    /// Returns the endpoint's address if it is neither a node's address nor a virtual IP. Returns null otherwise, and for a DNS name.
    /// </summary>
    internal IPAddress? FindForeignEndpoint() =>
        IpText.TryParse(Endpoint.DnsSafeHost, out var address)
        && !ControlPlanes.Any(node => NetworkOf(node).VirtualIps.Contains(address))
        && NodesWith($"{address}").Count == 0
            ? address
            : null;

    /// <summary>Maps each address to the name of its node.</summary>
    public IReadOnlyDictionary<string, string> NamesByAddress() => NodeAddresses.Names(Nodes);

    /// <summary>Returns the nodes that have this address on a link. There can be several if a shared patch sets the address.</summary>
    public IReadOnlyList<NodeSpec> NodesWith(string address) => [.. Nodes.Where(node => NodeAddresses.List(node).Contains(address))];

    /// <summary>Returns a copy in which the node's Talos version and installer replace the cluster's.</summary>
    public ClusterSpec For(NodeSpec node) => this with { Talos = TalosOf(node), InstallerImage = node.InstallerImage ?? InstallerImage };

    /// <summary>Returns a copy in which the function has mapped every installer archive path and the installer directory.</summary>
    public ClusterSpec WithArchives(Func<string, string> place)
    {
        return this with
        {
            InstallerArchive = Place(InstallerArchive),
            InstallerFolder = place(InstallerFolder),
            Nodes = [.. Nodes.Select(Node)],
        };

        NodeSpec Node(NodeSpec node) =>
            node with
            {
                InstallerArchive = Place(node.InstallerArchive),
                Layout = node.Layout is { } layout ? layout with { InstallerArchive = Place(layout.InstallerArchive) } : null,
            };

        string? Place(string? path) => path is null ? null : place(path);
    }

    /// <summary>
    /// Returns a copy in which all nodes have this Talos version. Installers keep their repository and get the version as their tag.
    /// </summary>
    public ClusterSpec At(ReleaseVersion talos)
    {
        return this with { Talos = talos, InstallerImage = Retag(InstallerImage), Nodes = [.. Nodes.Select(Node)] };

        NodeSpec Node(NodeSpec node) =>
            node with
            {
                Talos = null,
                InstallerImage = Retag(node.InstallerImage),
                Layout = node.Layout is { } layout ? layout with { InstallerImage = Retag(layout.InstallerImage) } : null,
            };

        string? Retag(string? image) => image is null ? null : Images.Retag(image, talos);
    }

    public IEnumerable<NodeSpec> ControlPlanes => Nodes.Where(node => node.Role == NodeRole.ControlPlane);

    public IEnumerable<NodeSpec> Workers => Nodes.Where(node => node.Role == NodeRole.Worker);
}

/// <summary>The base machine configs by role. Each is the path of an existing config, or null to generate the config.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BaseConfigSpec
{
    public string? ControlPlane { get; init; }

    public string? Worker { get; init; }

    /// <summary>The newest Talos version whose config format is generated; null to use the format of each node's Talos version.</summary>
    internal ReleaseVersion? Contract { get; init; }
}

/// <summary>
/// A config patch, either in a file (path relative to cluster.yaml) or inline in the spec. Exactly one of the two is set.
/// </summary>
/// <param name="Line">The patch's line in cluster.yaml, for findings.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PatchRef(string? Path, string? Inline, int Line)
{
    /// <summary>
    /// The inline patch, formatted so that each value keeps its line and column from cluster.yaml; null if it was not read from that file.
    /// </summary>
    public string? Placed { get; init; }
}
