using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Reading;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

/// <summary>
/// The single definition of cluster.yaml: its keys, their allowed values and descriptions, and the properties that they set. The reader,
/// the JSON Schema and the comments in a drafted file all derive from it.
/// </summary>
internal static class ClusterKeys
{
    /// <summary>Kubernetes supports at most 5,000 nodes, so a longer list is a mistake.</summary>
    private const int MaxNodes = 5000;

    public static Mapping<ClusterSpec> Root { get; } =
        new Mapping<ClusterSpec>()
            .Required(
                "name",
                Text(NameFormats.DnsLabel),
                "Name of the cluster, used in Talos, Cilium, and the talosconfig and kubeconfig contexts.",
                (spec, name) => spec with { Name = name }
            )
            .Required(
                "endpoint",
                Text(MiscFormats.Endpoint, text => new Uri(text)),
                "URL of the Kubernetes API, for nodes and operators. Use an address that leads to all control planes: the virtual IP in "
                    + "network.virtualIP, a DNS name or a load balancer.",
                (spec, endpoint) => spec with { Endpoint = endpoint }
            )
            .Key(
                "previousEndpoints",
                List(Text(MiscFormats.Endpoint)),
                "Previous endpoints of the cluster, oldest first. Slipway writes this key when the endpoint moves. The first entry "
                    + "remains the issuer of service account tokens, and all entries remain in the API server's certificate.",
                (spec, endpoints) => spec with { PreviousEndpoints = endpoints }
            )
            .Key(
                "allowSingleEndpoint",
                Flag,
                "Suppress the warning that the endpoint is the address of a single control plane. While that node is down, workloads keep "
                    + "running, but kubectl cannot reach the Kubernetes API.",
                spec => spec.AllowSingleEndpoint,
                (spec, allow) => spec with { AllowSingleEndpoint = allow }
            )
            .Key(
                "allowSchedulingOnControlPlanes",
                Flag,
                "Remove the taint from control planes, so that any pod can run on them. A cluster without workers needs this. Control "
                    + "planes keep the label exclude-from-external-load-balancers, so MetalLB does not announce Services from them.",
                spec => spec.AllowsSchedulingOnControlPlanes,
                (spec, allow) => spec with { AllowsSchedulingOnControlPlanes = allow }
            )
            .Section("talos", TalosKeys.OfCluster, "Talos Linux version and installer.", required: true)
            .Section("kubernetes", Kubernetes(), "Kubernetes version.", required: true)
            .Key(
                UsedVersion.AllowKey,
                Flag,
                "Allow a Talos, Kubernetes or Cilium version that is one minor version newer than this Slipway release knows. Slipway "
                    + "treats it like the newest known version, and each node validates its machine config in a dry run first.",
                spec => spec.AllowsNewerVersions,
                (spec, allow) => spec with { AllowsNewerVersions = allow }
            )
            .Key(
                "maintenanceWindows",
                List(Text(MiscFormats.MaintenanceWindow, text => MaintenanceWindow.Read(text)!)),
                "Times at which Slipway may reboot nodes, restart validators, and upgrade Kubernetes or Cilium. Each window has days, "
                    + "hours and a time zone. If the list is empty, any time is allowed.",
                spec => spec.MaintenanceWindows,
                (spec, windows) => spec with { MaintenanceWindows = windows }
            )
            .Key(
                "network",
                NetworkKeys.All,
                "Address ranges, MTU and routing. The ranges must not overlap. The pod and service ranges cannot be changed after the "
                    + "cluster is created.",
                (spec, network) => spec with { Network = network }
            )
            .Key(
                "secrets",
                Text(MiscFormats.Path),
                "Path of the secrets file, in the format of 'talosctl gen secrets'. For a new cluster, Slipway creates the file if it is "
                    + "missing. Do not commit it to git unless it is encrypted with SOPS.",
                spec => spec.SecretsFile,
                (spec, file) => spec with { SecretsFile = file }
            )
            .Key(
                "configs",
                Configs(),
                "Base machine configs, to which config patches are applied. Slipway generates them unless you provide your own files.",
                (spec, configs) => spec with { Configs = configs }
            )
            .Section(
                "patches",
                RolePatches(),
                "Config patches, as file paths or inline. They are applied in this order: patches for all nodes, for the node's role, "
                    + "and for the node itself."
            )
            .Key(
                "variables",
                Variables,
                "Values for ${name} in config patches, Helm values, URLs, and a validator's arguments and environment. Keep secret "
                    + "values in variableFiles instead.",
                (spec, variables) => spec with { Variables = variables }
            )
            .Key(
                "variableFiles",
                List(FileName),
                "Paths of YAML files with more variables, which may be encrypted with SOPS. A later file overrides an earlier one, and "
                    + "'variables' overrides them all.",
                (spec, files) => spec with { VariableFiles = files }
            )
            .Key(
                "profiles",
                Map(NameFormats.Profile, ProfileKeys.All),
                "Named groups of node settings: Solana client, CPU layout, NIC tuning, huge pages and kernel arguments. A node selects "
                    + "one with its 'profile' key.",
                spec => spec.Profiles,
                (spec, profiles) => spec with { Profiles = Named(profiles) }
            )
            .Required(
                "nodes",
                List(NodeKeys.All, least: 1, most: MaxNodes),
                "The nodes of the cluster: control planes and workers. A new cluster needs an odd number of control planes.",
                (spec, nodes) => spec with { Nodes = nodes }
            )
            .Key(
                "validators",
                List(ValidatorKeys.All),
                "The validators that 'slipway up' deploys. A validator that you delete from this list keeps running until you run "
                    + "'slipway validator remove'.",
                (spec, validators) => spec with { Validators = validators }
            )
            .Key("cilium", CiliumKeys.All, "Cilium version, chart and settings.", (spec, cilium) => spec with { Cilium = cilium })
            .Key(
                "policies",
                PolicyKeys.All,
                "Cilium network policies for validators and the Jupiter API, and Talos' firewall.",
                (spec, policies) => spec with { Policies = policies }
            )
            .Key("xdp", XdpKeys.All, "The XDP filter, which protects validator nodes from packet floods.", (spec, xdp) =>
                spec with
                {
                    Xdp = xdp,
                }
            )
            .Key("daemon", DaemonKeys.All, "Settings of the daemon, 'slipway serve'.", (spec, daemon) => spec with { Daemon = daemon });

    /// <param name="root">The root value, which must have no errors.</param>
    public static ClusterSpec Read(SpecValue root)
    {
        var spec = Root.Read(root);
        return spec with
        {
            Nodes = [.. spec.Nodes.Select(node => WithInheritedSettings(spec, node))],
            Places = root
                .Entries.Values.SelectMany(section => section.Entries.Values.Prepend(section))
                .Select(value => (value.Path, value.Node))
                .Concat(ValidatorKeyPositions.List(root))
                .DistinctBy(value => value.Path)
                .ToDictionary(value => value.Path, value => ((int)value.Node.Start.Line, (int)value.Node.Start.Column)),
            // With a tunnel, routers do not know the pod addresses, so egress traffic must be masqueraded.
            Cilium =
                spec.Network.Tunnel != TunnelProtocol.None && root.Find("cilium", "masquerade") is null
                    ? spec.Cilium with
                    {
                        Masquerade = MasqueradeProfile.Ebpf,
                    }
                    : spec.Cilium,
        };
    }

    private static NodeSpec WithInheritedSettings(ClusterSpec spec, NodeSpec node) =>
        node with
        {
            Layout = node.Profile is { } name ? spec.Profiles.GetValueOrDefault(name) : null,
            RebootMode = node.RebootMode ?? spec.RebootMode,
        };

    private static Dictionary<string, ProfileSpec> Named(IReadOnlyDictionary<string, ProfileSpec> profiles) =>
        profiles.ToDictionary(entry => entry.Key, entry => entry.Value with { Name = entry.Key });

    private static Mapping<ClusterSpec> Kubernetes() =>
        new Mapping<ClusterSpec>().Required("version", Release, "Kubernetes version. The Talos version must support it.", (spec, version) =>
            spec with
            {
                Kubernetes = version,
            }
        );

    private static Mapping<BaseConfigSpec> Configs() =>
        new Mapping<BaseConfigSpec>()
            .Key(
                "controlPlane",
                Text(MiscFormats.BaseConfig),
                "Path of the base machine config for control planes, or 'generate'.",
                configs => configs.ControlPlane ?? "generate",
                (configs, path) => configs with { ControlPlane = path == "generate" ? null : path }
            )
            .Key(
                "worker",
                Text(MiscFormats.BaseConfig),
                "Path of the base machine config for workers, or 'generate'.",
                configs => configs.Worker ?? "generate",
                (configs, path) => configs with { Worker = path == "generate" ? null : path }
            )
            .Key(
                "contract",
                Choice<ReleaseVersion>(("v1.13", new(1, 13, 0))),
                "Talos version whose format the generated machine configs use, even if the nodes run a newer version. It works like "
                    + "'talosctl gen config --talos-version'. 'slipway import' sets this key for configs in the format of Talos 1.13 or "
                    + "earlier, so that the imported config patches stay valid after a Talos upgrade.",
                (configs, version) => configs with { Contract = version }
            );

    private static Mapping<ClusterSpec> RolePatches() =>
        new Mapping<ClusterSpec>()
            .Key("all", Patches, "Config patches for all nodes.", spec => spec.Patches, (spec, patches) => spec with { Patches = patches })
            .Key(
                "controlPlane",
                Patches,
                "Config patches for control planes.",
                spec => spec.ControlPlanePatches,
                (spec, patches) => spec with { ControlPlanePatches = patches }
            )
            .Key(
                "worker",
                Patches,
                "Config patches for workers.",
                spec => spec.WorkerPatches,
                (spec, patches) => spec with { WorkerPatches = patches }
            );
}
