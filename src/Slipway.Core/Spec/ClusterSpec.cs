using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Net;
using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Spec;

/// <summary>The desired state of one cluster: cluster.yaml, read and checked, with every default filled in.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ClusterSpec
{
    /// <summary>A DNS label; names the cluster in Talos, the talosconfig context and Cilium.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// The Kubernetes API as nodes and operators reach it: a VIP, a DNS name or a load balancer. <c>https://host:port</c>
    /// </summary>
    public required Uri Endpoint { get; init; }

    /// <summary>The endpoints that the cluster had before, oldest first, each as <c>https://host:port</c>.</summary>
    internal IReadOnlyList<string> PreviousEndpoints { get; init; } = [];

    /// <summary>Where each control plane serves the Kubernetes API (Talos: constants.DefaultControlPlanePort).</summary>
    internal const int ApiServerPort = 6443;

    /// <summary>The operator knows that the endpoint is the address of one control plane among several.</summary>
    public bool AllowSingleEndpoint { get; init; }

    /// <summary>Control planes get no taint, so that any pod may run there.</summary>
    internal bool AllowsSchedulingOnControlPlanes { get; init; }

    /// <summary>Runs may apply the minor after the last known one of Talos, Kubernetes and Cilium.</summary>
    internal bool AllowsNewerVersions { get; init; }

    public required ReleaseVersion Talos { get; init; }

    /// <summary>The installer image, or null for the one that belongs to the Talos version.</summary>
    public string? InstallerImage { get; init; }

    /// <summary>
    /// Path of an installer's archive that is sent to nodes after their install, by Talos' API instead of a registry; null for none.
    /// </summary>
    public string? InstallerArchive { get; init; }

    /// <summary>The directory of the installers that 'up' builds, absolute or relative to cluster.yaml.</summary>
    internal string InstallerFolder { get; init; } = DefaultInstallerFolder;

    internal const string DefaultInstallerFolder = "installers";

    /// <summary>Host of the image factory that makes installers with kernel arguments and extensions in them.</summary>
    public string ImageFactory { get; init; } = PublicFactory;

    internal const string PublicFactory = "factory.talos.dev";

    /// <summary>The image factory's installers for SecureBoot.</summary>
    public bool SecureBoot { get; init; }

    /// <summary>True if there is no spec file, and these values only describe the running cluster.</summary>
    internal bool IsDescription { get; init; }

    /// <summary>Variables for the config patches of all nodes.</summary>
    internal IReadOnlyDictionary<string, Variable> Variables { get; init; } = ReadOnlyDictionary<string, Variable>.Empty;

    /// <summary>Files with further <see cref="Variables"/>, each with the line that names it.</summary>
    internal IReadOnlyList<(string Path, int Line)> VariableFiles { get; init; } = [];

    /// <summary>The reboot mode of nodes that do not set their own.</summary>
    internal RebootMode RebootMode { get; init; }

    /// <summary>System extensions on every node, as <c>vendor/name</c>.</summary>
    public IReadOnlyList<string> Extensions { get; init; } = [];

    /// <summary>Extensions, by the name that nodes show, that an upgrade may drop.</summary>
    public IReadOnlyList<string> DropExtensions { get; init; } = [];

    /// <summary>Names of kernel arguments that an upgrade may take from a node.</summary>
    internal IReadOnlyList<string> DropKernelArgs { get; init; } = [];

    /// <summary>Declared profiles by name. Nodes carry their own under <see cref="NodeSpec.Layout"/>.</summary>
    public IReadOnlyDictionary<string, ProfileSpec> Profiles { get; init; } = new Dictionary<string, ProfileSpec>();

    public required ReleaseVersion Kubernetes { get; init; }

    /// <summary>When nodes may go down; any time when there is none.</summary>
    public IReadOnlyList<MaintenanceWindow> MaintenanceWindows { get; init; } = [];

    public NetworkSpec Network { get; init; } = new();

    /// <summary>In the order of the file, which is the order of the run.</summary>
    public required IReadOnlyList<NodeSpec> Nodes { get; init; }

    public BaseConfigSpec Configs { get; init; } = new();

    /// <summary>Path of secrets.yaml, absolute or relative to cluster.yaml.</summary>
    public string SecretsFile { get; init; } = "secrets.yaml";

    /// <summary>Patches for every node, then by role; applied before those of a node.</summary>
    public IReadOnlyList<PatchRef> Patches { get; init; } = [];

    public IReadOnlyList<PatchRef> ControlPlanePatches { get; init; } = [];

    public IReadOnlyList<PatchRef> WorkerPatches { get; init; } = [];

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

    /// <summary>The Talos that a node shall run: what it says itself, or the cluster's.</summary>
    public ReleaseVersion TalosOf(NodeSpec node) => node.Talos ?? Talos;

    /// <summary>Where the keys of the first two levels stand in cluster.yaml, such as <c>network.mtu</c>, for later findings.</summary>
    internal IReadOnlyDictionary<string, (int Line, int Column)> Places { get; init; } = new Dictionary<string, (int, int)>();

    /// <summary>The node's network by its final config; by the keys of the spec while the files that it names are not read.</summary>
    internal NodeNetwork NetworkOf(NodeSpec node) =>
        node.FinalNetwork ?? DeclaredNetwork.Read(node, Network, classic: !TalosOf(node).IsAtLeast(1, 12));

    /// <summary>The endpoint's address if no node has or raises it; null also for a DNS name.</summary>
    internal IPAddress? FindForeignEndpoint() =>
        IpText.TryParse(Endpoint.DnsSafeHost, out var address)
        && !ControlPlanes.Any(node => NetworkOf(node).VirtualIps.Contains(address))
        && NodesWith($"{address}").Count == 0
            ? address
            : null;

    /// <summary>The name of the node that has each address.</summary>
    public IReadOnlyDictionary<string, string> NamesByAddress() => NodeAddresses.Names(Nodes);

    /// <summary>The nodes that have this address on one of their links. Several may, if a patch gives it to each.</summary>
    public IReadOnlyList<NodeSpec> NodesWith(string address) => [.. Nodes.Where(node => NodeAddresses.List(node).Contains(address))];

    /// <summary>The spec as one node sees it, with its own Talos and installer in the place of the cluster's.</summary>
    public ClusterSpec For(NodeSpec node) => this with { Talos = TalosOf(node), InstallerImage = node.InstallerImage ?? InstallerImage };

    /// <summary>The spec with another path for every installer's archive.</summary>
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

    /// <summary>The spec with one Talos for all nodes; installers keep their repository and take the version as tag.</summary>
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

/// <summary>Where machine configs start from: null generates, else a path to a config that the user already has.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BaseConfigSpec
{
    public string? ControlPlane { get; init; }

    public string? Worker { get; init; }

    /// <summary>The newest Talos version whose config format is generated; null for that of each node.</summary>
    internal ReleaseVersion? Contract { get; init; }
}

/// <summary>A patch in a file (path relative to cluster.yaml) or written out in the spec; exactly one is set.</summary>
/// <param name="Line">Where in cluster.yaml it stands, for findings.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PatchRef(string? Path, string? Inline, int Line)
{
    /// <summary>The inline patch with each value at its line and column of cluster.yaml; null when it was not read from one.</summary>
    public string? Placed { get; init; }
}
