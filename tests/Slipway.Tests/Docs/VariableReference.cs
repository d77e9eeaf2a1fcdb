using System.Text.RegularExpressions;
using Slipway.Tests.Architecture;
using static Slipway.Tests.Docs.Page;

namespace Slipway.Tests.Docs;

/// <summary>Generates docs/reference/variables.md. The code has no descriptions, so they are here; tests compare the names.</summary>
internal static partial class VariableReference
{
    private const string Search = "By default, Slipway looks in its own directory, and then on the `PATH`.";

    public static IReadOnlyList<(string Name, string Meaning)> OfEnvironment { get; } =
    [
        ("SLIPWAY_STATE_DIR", "The state directory, like `--state-dir`. Defaults to `.slipway` next to the spec."),
        (
            "SLIPWAY_REQUEST_TIMEOUT",
            "The timeout for one request to a node or to Kubernetes, like `--request-timeout`, for example `1m`. Defaults to 10 s for most "
                + "requests. Connecting to a node may take half of this time. Requests to Kubernetes never get less than their default."
        ),
        (
            "SLIPWAY_WEBHOOK_URL",
            "The URL of the daemon's [webhook](../how-to/switch-and-fail-over.md#send-notifications), unless `--webhook-file` is given."
        ),
        ("SLIPWAY_HELM", $"The path of `helm`. {Search}"),
        ("SLIPWAY_SOPS", $"The path of `sops`. {Search}"),
        ("SLIPWAY_KUBECTL", $"The path of `kubectl`, for `hubble ui`. {Search}"),
        ("SLIPWAY_CILIUM", $"The path of the Cilium CLI, for `verify --connectivity-test`. {Search}"),
        (
            "SLIPWAY_IMAGER",
            "Talos' imager, `docker` or `podman`, like `extension installer --imager`. Defaults to the first of these that is found."
        ),
        ("SLIPWAY_PROBE", "The path of `slipway-probe`, which runs in pods to take measurements. Defaults to the copy next to `slipway`."),
        (
            "SLIPWAY_REHEARSE_DEATH",
            "For testing. With `intended:N` or `effected:N`, a rehearsal kills itself before or after the Nth change of a run."
        ),
        ("TALOSCONFIG", "The path of your talosconfig, as in talosctl."),
        (
            "TALOS_HOME",
            "The directory that contains the talosconfig file `config`, if `TALOSCONFIG` is not set. Defaults to "
                + "`~/.talos`. A relative path is ignored."
        ),
        (
            "HTTPS_PROXY",
            "The [proxy](../how-to/configure-node-networks.md#connect-through-a-bastion) for the Talos API, Kubernetes and Helm. "
                + "`https_proxy` also works."
        ),
        ("NO_PROXY", "Hosts, domains and networks that bypass the proxy. `no_proxy` also works."),
        (
            "DOCKER_CONFIG",
            "The directory of the `config.json` that contains the registry logins for `extension push`. Defaults to `~/.docker`."
        ),
        ("REGISTRY_AUTH_FILE", "Podman's login file, which is used for registries that are not in Docker's file."),
        ("XDG_RUNTIME_DIR", "The next directory in which Slipway looks for Podman's `containers/auth.json`, before `~/.config`."),
        ("HOME", "The directory that contains `.talos`, `.docker` and `.config`."),
        ("PATH", "The directories in which Slipway looks for programs. Relative entries are ignored."),
        ("NO_COLOR", "Any non-empty value disables colors, like `--no-color`."),
        ("TERM", "If it is unset or `dumb`, Slipway prints plain lines, as it does without a terminal."),
        ("KUBERNETES_SERVICE_HOST", "Set by Kubernetes. `serve` then omits the pod's paths from the commands that it suggests."),
        ("JOURNAL_STREAM", "Set by systemd. `serve` then formats its log for the systemd journal."),
    ];

    public static IReadOnlyList<(string Name, string Meaning)> OfPatches { get; } =
    [
        ("labels", "the node's labels, with the one that marks a validator's node"),
        ("taints", "the node's taints"),
        ("private-subnets", "`network.privateCIDRs`, or else the networks of the node's `privateInterface`"),
        (
            "kubelet-subnets",
            "the private subnets for each IP family of the service CIDRs, or all addresses of a family that has no private subnet"
        ),
        ("interface", "name of the node's interface"),
        ("mtu", "MTU of that interface, or else `network.mtu`"),
        ("addresses", "the interface's static addresses"),
        ("routes", "the interface's default and static routes"),
        ("vlan", "ID of the interface's VLAN"),
        ("virtual-ip", "`network.virtualIP`"),
        ("vlan-interface", "name of the VLAN's link, such as `bond0.7`"),
        ("vlan-addresses", "static addresses of the VLAN"),
        ("vlan-routes", "routes of the VLAN"),
        ("bond-mode", "the bond's `mode`"),
        ("bond-miimon", "the bond's `miimon`"),
        ("bond-lacp", "the bond's `lacpRate`"),
        ("bond-hash", "the bond's `xmitHashPolicy`"),
        ("bond-links", "all members of the bond, each by its name or by an alias such as `bond0-1`"),
        ("bond-interfaces", "the members that are given by name"),
        ("bond-selectors", "selectors for the members that are given by MAC or PCI address"),
        ("member", "with `each: member`: the member's name or alias"),
        ("member-match", "with `each: member`: an expression that selects the member by MAC or PCI address"),
        ("nic", "with `each: nic`: the NIC's name"),
        ("volume", "with `each: disk`: the volume's name"),
        ("volume-match", "with `each: disk`: an expression that selects the disk, and never the system disk"),
        ("volume-filesystem", "with `each: disk`: the volume's filesystem"),
        ("sysfs", "files in /sys and their values, derived from the profile"),
        ("rings", "the profile's `rxRing` and `txRing`"),
        ("channels", "the profile's `queues`"),
        ("features", "the profile's NIC `features`"),
        ("reserved-cpus", "CPUs that the kubelet never assigns exclusively to a pod"),
        ("topology-policy", "policy of the kubelet's topology manager"),
        ("jit-harden", "the profile's `bpfJitHarden`"),
        ("agent-config", "configuration of the XDP filter's agent, as JSON"),
        ("stake-list", "the stake list from `xdp.stake.file`, as the agent receives it"),
        ("nodes", "subnets: all nodes"),
        ("control-planes", "subnets: the control planes"),
        ("nodes-and-pods", "subnets: nodes and `network.podCIDRs`"),
        ("operators-and-nodes", "subnets: `network.operatorCIDRs` and nodes"),
        ("operators-nodes-and-pods", "subnets: operators, nodes and pods"),
        ("rpc-clients", "subnets: nodes and pods, and operators if `policies.rpcClients` names them"),
        ("everybody", "subnets: all addresses except the denied ones"),
        ("gossip-ports", "TCP ports of gossip"),
        (
            "validator-ports",
            "UDP ports of a validator: `policies.gossip`, or 8000-10000 while that has its default; excluding the tunnel ports"
        ),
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
            .AddTable(["Variable", "Meaning"], OfEnvironment.Select(variable => new[] { Code(variable.Name), variable.Meaning }))
            .Add(
                "Slipway runs Helm with separate configuration and cache directories. Helm does not inherit your "
                    + "`HELM_*` variables or your `KUBECONFIG`."
            )
            .Add("## Variables of talos-patches")
            .Add(
                """
                In the built-in config patches in [talos-patches](../../talos-patches/README.md), `${name}` is replaced with a value of the
                node or the cluster. Your own config patches cannot use variables.
                """
            )
            .AddTable(
                ["Variable", "Value", "Used by"],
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
