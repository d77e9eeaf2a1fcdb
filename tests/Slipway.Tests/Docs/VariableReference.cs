using System.Text.RegularExpressions;
using Slipway.Tests.Architecture;
using static Slipway.Tests.Docs.Page;

namespace Slipway.Tests.Docs;

/// <summary>Generates docs/reference/variables.md. The code has no descriptions, so they are here; tests compare the names.</summary>
internal static partial class VariableReference
{
    private const string Search = "else the one beside `slipway`, then the one on the `PATH`";

    public static IReadOnlyList<(string Name, string Meaning)> OfEnvironment { get; } =
    [
        ("SLIPWAY_STATE_DIR", "as `--state-dir`: the state folder; else `.slipway` beside the spec"),
        (
            "SLIPWAY_REQUEST_TIMEOUT",
            "as `--request-timeout`, such as `1m`: the time for one answer of a node or of Kubernetes; else 10 s for most. Connecting "
                + "to a node gets half of it; calls to Kubernetes never get less than by default."
        ),
        (
            "SLIPWAY_WEBHOOK_URL",
            "URL of the [webhook](../how-to/switch-and-fail-over.md#send-notifications) of `serve`, unless `--webhook-file` is given"
        ),
        ("SLIPWAY_HELM", $"path of helm; {Search}"),
        ("SLIPWAY_SOPS", $"path of sops; {Search}"),
        ("SLIPWAY_KUBECTL", $"path of kubectl, for `hubble ui`; {Search}"),
        ("SLIPWAY_CILIUM", $"path of Cilium's CLI, for `verify --connectivity-test`; {Search}"),
        ("SLIPWAY_IMAGER", "as `--imager` of `extension installer`: Talos' imager, docker or podman; else the first one found"),
        ("SLIPWAY_PROBE", "path of `slipway-probe`, which runs in pods to measure; else the one beside `slipway`"),
        ("SLIPWAY_REHEARSE_DEATH", "`intended:N` or `effected:N`: a rehearsal kills itself before or after the Nth change of a run"),
        ("TALOSCONFIG", "path of your talosconfig, as for talosctl"),
        ("TALOS_HOME", "folder of the talosconfig `config` when `TALOSCONFIG` is not set; else `~/.talos`. A relative path is ignored."),
        (
            "HTTPS_PROXY",
            "[proxy](../how-to/configure-node-networks.md#connect-through-a-bastion) for the Talos API, Kubernetes and helm; "
                + "or `https_proxy`"
        ),
        ("NO_PROXY", "hosts, domains and networks that bypass the proxy; or `no_proxy`"),
        ("DOCKER_CONFIG", "folder of the `config.json` with logins for `extension push`; else `~/.docker`"),
        ("REGISTRY_AUTH_FILE", "podman's file with logins, for registries that docker's file lacks"),
        ("XDG_RUNTIME_DIR", "where podman's `containers/auth.json` is looked for next; then in `~/.config`"),
        ("HOME", "where `.talos`, `.docker` and `.config` are"),
        ("PATH", "where programs are searched; relative entries are ignored"),
        ("NO_COLOR", "as `--no-color`, with any value that is not empty"),
        ("TERM", "unset or `dumb`: plain lines, as without a terminal"),
        ("KUBERNETES_SERVICE_HOST", "set by Kubernetes: `serve` leaves the pod's paths out of the commands that it suggests"),
        ("JOURNAL_STREAM", "set by systemd: `serve` formats its log for the journal"),
    ];

    public static IReadOnlyList<(string Name, string Meaning)> OfPatches { get; } =
    [
        ("labels", "the node's labels, with the one that marks a validator's node"),
        ("taints", "the node's taints"),
        ("private-subnets", "`network.privateCIDRs`; else the networks of the node's `privateInterface`"),
        ("kubelet-subnets", "the same for each family of the services, and all addresses of a family that they lack"),
        ("interface", "name of the node's interface"),
        ("mtu", "MTU of that interface; else `network.mtu`"),
        ("addresses", "its static addresses"),
        ("routes", "its default and static routes"),
        ("vlan", "id of its VLAN"),
        ("virtual-ip", "`network.virtualIP`"),
        ("vlan-interface", "name of the VLAN's link, such as `bond0.7`"),
        ("vlan-addresses", "static addresses of the VLAN"),
        ("vlan-routes", "routes of the VLAN"),
        ("bond-mode", "the bond's `mode`"),
        ("bond-miimon", "the bond's `miimon`"),
        ("bond-lacp", "the bond's `lacpRate`"),
        ("bond-hash", "the bond's `xmitHashPolicy`"),
        ("bond-links", "all members, each by its name or by an alias such as `bond0-1`"),
        ("bond-interfaces", "the members that are given by name"),
        ("bond-selectors", "selectors for the members that are given by MAC or PCI address"),
        ("member", "with `each: member`: the member's name or alias"),
        ("member-match", "with `each: member`: an expression that finds it by MAC or PCI address"),
        ("nic", "with `each: nic`: the NIC's name"),
        ("volume", "with `each: disk`: the volume's name"),
        ("volume-match", "with `each: disk`: an expression that finds the disk, and never the system disk"),
        ("volume-filesystem", "with `each: disk`: the volume's filesystem"),
        ("sysfs", "files in /sys and their values, as they follow from the profile"),
        ("rings", "the profile's `rxRing` and `txRing`"),
        ("channels", "the profile's `queues`"),
        ("features", "the profile's NIC `features`"),
        ("reserved-cpus", "CPUs that kubelet gives to no pod exclusively"),
        ("topology-policy", "policy of kubelet's topology manager"),
        ("jit-harden", "the profile's `bpfJitHarden`"),
        ("agent-config", "configuration of the packet filter's agent, as JSON"),
        ("stake-list", "the list of `xdp.stake.file`, as the agent gets it"),
        ("nodes", "subnets: all nodes"),
        ("control-planes", "subnets: the control planes"),
        ("nodes-and-pods", "subnets: nodes and `network.podCIDRs`"),
        ("operators-and-nodes", "subnets: `network.operatorCIDRs` and nodes"),
        ("operators-nodes-and-pods", "subnets: operators, nodes and pods"),
        ("rpc-clients", "subnets: nodes and pods, and operators if `policies.rpcClients` names them"),
        ("everybody", "subnets: all addresses but the denied ones"),
        ("gossip-ports", "TCP ports of gossip"),
        ("validator-ports", "UDP ports of a validator: `policies.gossip`, or 8000-10000 while that has its default; without the tunnel's"),
        ("tunnel-ports", "the UDP ports of Geneve, VXLAN and WireGuard, and `tunnelPort` of `cilium.values`"),
        ("rpc-ports", "`policies.rpc`"),
    ];

    /// <summary>Each variable that a file in talos-patches uses, with the names of those files.</summary>
    public static ILookup<string, string> FindPatchUses() =>
        Directory
            .GetFiles(Path.Combine(SourceTree.Root, "talos-patches"), "*.yaml")
            .Order(StringComparer.Ordinal)
            .SelectMany(file =>
                PatchVariable().Matches(File.ReadAllText(file)).Select(use => (use.Groups[1].Value, Path.GetFileName(file)))
            )
            .Distinct()
            .ToLookup(use => use.Value, use => use.Item2);

    public static string Generate()
    {
        var uses = FindPatchUses();
        return new Page("Variables")
            .Add("## Environment")
            .AddTable(["variable", "meaning"], OfEnvironment.Select(variable => new[] { Code(variable.Name), variable.Meaning }))
            .Add("helm runs with folders of its own. It does not get your `HELM_*` variables or your `KUBECONFIG`.")
            .Add("## Variables of talos-patches")
            .Add(
                """
                In a file of [talos-patches](../../talos-patches/README.md), `${name}` stands for a value of the node or the cluster.
                Your own patches have no variables.
                """
            )
            .AddTable(
                ["variable", "value", "used by"],
                OfPatches.Select(variable =>
                    new[] { Code(variable.Name), variable.Meaning, string.Join(", ", uses[variable.Name].Select(Link)) }
                )
            )
            .ToString();
    }

    private static string Link(string file) => $"[{Path.GetFileNameWithoutExtension(file)}](../../talos-patches/{file})";

    [GeneratedRegex(@"\$\{([a-z0-9-]+)\}")]
    private static partial Regex PatchVariable();
}
