using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Reading;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

/// <summary>
/// The one definition of cluster.yaml: its keys, what may stand under them, what they mean and what they set. The reader refuses what is
/// not here, the JSON Schema prints it, and a drafted file takes its comments from it.
/// </summary>
internal static class ClusterKeys
{
    /// <summary>More nodes than the largest cluster that Kubernetes is built for (5,000) are a mistake.</summary>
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
                "URL of the Kubernetes API for nodes and operators: network.virtualIP, a DNS name or a load balancer for all control "
                    + "planes.",
                (spec, endpoint) => spec with { Endpoint = endpoint }
            )
            .Key(
                "previousEndpoints",
                List(Text(MiscFormats.Endpoint)),
                "Endpoints that the cluster had before, oldest first. Slipway writes this key when the endpoint moves. The first entry "
                    + "remains the issuer of service account tokens, and all entries remain in the API server's certificate.",
                (spec, endpoints) => spec with { PreviousEndpoints = endpoints }
            )
            .Key(
                "allowSingleEndpoint",
                Flag,
                "Accept the address of one control plane as endpoint without a warning. While that node is down, workloads keep running, "
                    + "but kubectl cannot reach Kubernetes.",
                spec => spec.AllowSingleEndpoint,
                (spec, allow) => spec with { AllowSingleEndpoint = allow }
            )
            .Key(
                "allowSchedulingOnControlPlanes",
                Flag,
                "Let any pod run on control planes, by removing their taint. A cluster without workers needs this. They keep "
                    + "the label exclude-from-external-load-balancers, which MetalLB obeys.",
                spec => spec.AllowsSchedulingOnControlPlanes,
                (spec, allow) => spec with { AllowsSchedulingOnControlPlanes = allow }
            )
            .Section("talos", TalosKeys.OfCluster, "Talos Linux version and installer.", required: true)
            .Section("kubernetes", Kubernetes(), "Kubernetes version.", required: true)
            .Key(
                UsedVersion.AllowKey,
                Flag,
                "Let runs apply the next minor release of Talos, Kubernetes or Cilium after those that Slipway knows. It is treated as "
                    + "the last known one, and each node checks its config in a dry run first.",
                spec => spec.AllowsNewerVersions,
                (spec, allow) => spec with { AllowsNewerVersions = allow }
            )
            .Key(
                "maintenanceWindows",
                List(Text(MiscFormats.MaintenanceWindow, text => MaintenanceWindow.Read(text)!)),
                "When nodes may reboot and Kubernetes and Cilium may be upgraded: days, hours and time zone. Empty means at any time.",
                spec => spec.MaintenanceWindows,
                (spec, windows) => spec with { MaintenanceWindows = windows }
            )
            .Key(
                "network",
                NetworkKeys.All,
                "Address ranges and MTU. Ranges must not overlap. Pod and service ranges cannot be changed later.",
                (spec, network) => spec with { Network = network }
            )
            .Key(
                "secrets",
                Text(MiscFormats.Path),
                "Secrets file, as from 'talosctl gen secrets'. Created if missing. Keep it out of git unless SOPS encrypts it.",
                spec => spec.SecretsFile,
                (spec, file) => spec with { SecretsFile = file }
            )
            .Key("configs", Configs(), "Base machine configs: generated, or your own files.", (spec, configs) =>
                spec with
                {
                    Configs = configs,
                }
            )
            .Section("patches", RolePatches(), "Machine config patches, as files or inline. Applied in this order: all, role, node.")
            .Key(
                "profiles",
                Map(NameFormats.Profile, ProfileKeys.All),
                "Settings for kinds of nodes, selected by 'profile' in a node: client, CPU and NIC layout, huge pages, kernel arguments.",
                spec => spec.Profiles,
                (spec, profiles) => spec with { Profiles = Named(profiles) }
            )
            .Required(
                "nodes",
                List(NodeKeys.All, least: 1, most: MaxNodes),
                "The machines, in the order of their installation. A new cluster needs an odd number of control planes.",
                (spec, nodes) => spec with { Nodes = nodes }
            )
            .Key(
                "validators",
                List(ValidatorKeys.All),
                "The validators that 'slipway up' runs. One that is taken out of this list runs on until 'slipway validator remove'.",
                (spec, validators) => spec with { Validators = validators }
            )
            .Key("cilium", CiliumKeys.All, "Cilium version, chart and settings.", (spec, cilium) => spec with { Cilium = cilium })
            .Key("policies", PolicyKeys.All, "Network policies for validators and for the Jupiter API.", (spec, policies) =>
                spec with
                {
                    Policies = policies,
                }
            )
            .Key("xdp", XdpKeys.All, "The XDP filter on validator nodes.", (spec, xdp) => spec with { Xdp = xdp })
            .Key("daemon", DaemonKeys.All, "What 'slipway serve' may change by itself.", (spec, daemon) => spec with { Daemon = daemon });

    /// <param name="root">Without errors.</param>
    public static ClusterSpec Read(SpecValue root)
    {
        var spec = Root.Read(root);
        return spec with
        {
            Nodes = [.. spec.Nodes.Select(node => node with { Layout = Layout(spec, node) })],
            Places = root
                .Entries.Values.SelectMany(section => section.Entries.Values.Prepend(section))
                .Select(value => (value.Path, value.Node))
                .Concat(ValidatorPlaces.List(root))
                .DistinctBy(value => value.Path)
                .ToDictionary(value => value.Path, value => ((int)value.Node.Start.Line, (int)value.Node.Start.Column)),
            // FilterRules.CheckStakeSource warns of it.
            Xdp = spec.Xdp is { Mode: FilterMode.Enforce or FilterMode.Guard, Stake: null }
                ? spec.Xdp with
                {
                    Mode = FilterMode.Observe,
                    UnmetMode = spec.Xdp.Mode,
                }
                : spec.Xdp,
            // No router knows the addresses of pods that live in a tunnel, so their packets need the node's address to leave it.
            Cilium =
                spec.Network.Tunnel != TunnelProtocol.None && root.Find("cilium", "masquerade") is null
                    ? spec.Cilium with
                    {
                        Masquerade = MasqueradeProfile.Ebpf,
                    }
                    : spec.Cilium,
        };
    }

    private static ProfileSpec? Layout(ClusterSpec spec, NodeSpec node) =>
        node.Profile is { } name ? spec.Profiles.GetValueOrDefault(name) : null;

    private static Dictionary<string, ProfileSpec> Named(IReadOnlyDictionary<string, ProfileSpec> profiles) =>
        profiles.ToDictionary(entry => entry.Key, entry => entry.Value with { Name = entry.Key });

    private static Mapping<ClusterSpec> Kubernetes() =>
        new Mapping<ClusterSpec>().Required(
            "version",
            Release,
            "Kubernetes release; must be supported by the Talos release.",
            (spec, version) => spec with { Kubernetes = version }
        );

    private static Mapping<BaseConfigSpec> Configs() =>
        new Mapping<BaseConfigSpec>()
            .Key(
                "controlPlane",
                Text(MiscFormats.BaseConfig),
                "'generate', or the path of a control-plane config.",
                configs => configs.ControlPlane ?? "generate",
                (configs, path) => configs with { ControlPlane = path == "generate" ? null : path }
            )
            .Key(
                "worker",
                Text(MiscFormats.BaseConfig),
                "'generate', or the path of a worker config.",
                configs => configs.Worker ?? "generate",
                (configs, path) => configs with { Worker = path == "generate" ? null : path }
            )
            .Key(
                "contract",
                Choice<ReleaseVersion>(("v1.13", new(1, 13, 0))),
                "Generate configs in the format of this Talos release on nodes that run a newer one, as 'talosctl gen config "
                    + "--talos-version' does. 'slipway import' sets it, so that its patches stay valid after an upgrade.",
                (configs, version) => configs with { Contract = version }
            );

    private static Mapping<ClusterSpec> RolePatches() =>
        new Mapping<ClusterSpec>()
            .Key("all", Patches, "For every node.", spec => spec.Patches, (spec, patches) => spec with { Patches = patches })
            .Key(
                "controlPlane",
                Patches,
                "For control planes.",
                spec => spec.ControlPlanePatches,
                (spec, patches) => spec with { ControlPlanePatches = patches }
            )
            .Key("worker", Patches, "For workers.", spec => spec.WorkerPatches, (spec, patches) => spec with { WorkerPatches = patches });
}
