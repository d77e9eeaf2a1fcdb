using System.Text.RegularExpressions;
using Slipway.Testing.Docs;
using static Slipway.Testing.Docs.Page;

namespace Slipway.Repository.Tests.Docs;

/// <summary>Generates the two pages of variables. The code has no descriptions, so they are here; tests compare the names.</summary>
internal static partial class VariableReference
{
    private const string Search = "By default, Slipway looks in its own directory, and then on the `PATH`.";

    public static IReadOnlyList<(string Name, string Meaning)> OfEnvironment { get; } =
    [
        ("SLIPWAY_STATE_DIR", "The state directory, like `--state-dir`. Defaults to `.slipway` next to the spec."),
        (
            "SLIPWAY_REQUEST_TIMEOUT",
            "The [timeout for one request](#request-timeouts) to a node or to Kubernetes, like `--request-timeout`."
        ),
        (
            "SLIPWAY_WEBHOOK_URL",
            "The URL of the daemon's [webhook](../how-to/monitor.md#send-notifications), unless `--webhook-file` is given."
        ),
        ("SLIPWAY_HELM", $"The path of `helm`. {Search}"),
        ("SLIPWAY_SOPS", $"The path of `sops`. {Search}"),
        ("SLIPWAY_KUBECTL", $"The path of `kubectl`, for `hubble ui`. {Search}"),
        ("SLIPWAY_CILIUM", $"The path of the Cilium CLI, for `verify --connectivity-test`. {Search}"),
        (
            "SLIPWAY_IMAGER",
            "The path of Talos' imager, or of `docker` or `podman` to run the imager's container, for `up` and `extension "
                + "installer`. By default, Slipway looks for `imager`, `docker` and `podman`, in that order."
        ),
        ("SLIPWAY_PROBE", "The path of `slipway-probe`, which runs in pods to take measurements. Defaults to the copy next to `slipway`."),
        (
            "SLIPWAY_REHEARSE_DEATH",
            "For testing crash recovery. A rehearsal kills its own process before (`intended:N`) or after (`effected:N`) the Nth "
                + "change of a run."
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
        (
            "REGISTRY_AUTH_FILE",
            "The path of Podman's login file. Slipway reads it if Docker's `config.json` has no login for the registry."
        ),
        (
            "XDG_RUNTIME_DIR",
            "The directory that contains Podman's `containers/auth.json`. Slipway looks for a registry login there after "
                + "`REGISTRY_AUTH_FILE`, and before `~/.config/containers/auth.json`."
        ),
        ("HOME", "The directory that contains `.talos`, `.docker` and `.config`."),
        ("PATH", "The directories in which Slipway looks for programs. Relative entries are ignored."),
        ("NO_COLOR", "Any non-empty value disables colors, like `--no-color`."),
        ("TERM", "If it is unset or `dumb`, Slipway prints plain lines of text, as it does when the output is not a terminal."),
        (
            "KUBERNETES_SERVICE_HOST",
            "Set by Kubernetes in every pod. If it is set, the commands that `serve` suggests omit paths that exist only in the pod."
        ),
        ("JOURNAL_STREAM", "Set by systemd. `serve` then formats its log for the systemd journal."),
    ];

    public static IReadOnlyList<(string Name, string Meaning)> OfPatches { get; } =
    [
        ("labels", "the node's labels, including `slipway/role: validator` on a worker whose profile has a Solana client"),
        ("taints", "the node's taints"),
        ("private-subnets", "`network.privateCIDRs` if it is set, otherwise the networks of the node's `privateInterface`"),
        (
            "kubelet-subnets",
            "the subnets from which the kubelet picks its node IPs: the `private-subnets` of each IP family in the service CIDRs. "
                + "A family without a private subnet gets `0.0.0.0/0` or `::/0`."
        ),
        ("interface", "name of the node's interface"),
        ("mtu", "the interface's `mtu` if it is set, otherwise `network.mtu`"),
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
        ("bond-interfaces", "the bond members that the spec selects by name"),
        ("bond-selectors", "device selectors for the bond members that the spec selects by MAC or PCI address"),
        ("member", "with `each: member`: the member's name or alias"),
        ("member-match", "with `each: member`: an expression that selects the member by MAC or PCI address"),
        ("nic", "with `each: nic`: the NIC's name"),
        ("volume", "with `each: disk`: the volume's name"),
        ("volume-match", "with `each: disk`: an expression that selects the data disk and excludes the system disk"),
        ("volume-filesystem", "with `each: disk`: the volume's filesystem"),
        ("sysfs", "files in /sys and their values, derived from the profile"),
        ("rings", "the profile's `rxRing` and `txRing`"),
        ("channels", "the profile's `queues`"),
        ("features", "the profile's NIC `features`"),
        ("reserved-cpus", "CPUs that the kubelet never assigns exclusively to a pod"),
        ("topology-policy", "policy of the kubelet's topology manager"),
        ("jit-harden", "the profile's `bpfJitHarden`"),
        ("agent-config", "configuration of the XDP filter's agent, as JSON"),
        ("stake-list", "the stake list from `xdp.stake.file`, in the format that the XDP filter's agent reads"),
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

    public static string GenerateForEnvironment() =>
        new Page("Environment variables")
            .AddTable(["Variable", "Meaning"], OfEnvironment.Select(variable => new[] { Code(variable.Name), variable.Meaning }))
            .Add(
                "Slipway runs Helm with separate configuration and cache directories. Helm does not inherit your "
                    + "`HELM_*` variables or your `KUBECONFIG`."
            )
            .Add(
                """
                ## Request timeouts

                `SLIPWAY_REQUEST_TIMEOUT` and `--request-timeout` accept a duration from `1s` to `1h`. The flag overrides the variable.

                - For short Talos API requests, the value replaces the default timeout of 10 seconds.
                - For Kubernetes requests, and for Talos API requests with a longer default, the value can only increase the timeout.
                - The timeout for connecting to a node is half of the value, or 5 seconds by default.
                """
            )
            .ToString();

    public static string GenerateForPatches()
    {
        var uses = FindPatchUses();
        return new Page("Variables of the built-in config patches")
            .Add("In the [built-in config patches](README.md), `${name}` is replaced with a value of the node or the cluster.")
            .AddTable(
                ["Variable", "Value", "Used by"],
                OfPatches.Select(variable =>
                    new[] { Code(variable.Name), variable.Meaning, string.Join(", ", uses[variable.Name].Select(Link)) }
                )
            )
            .ToString();
    }

    private static string Link(string file) => $"[{Path.GetFileNameWithoutExtension(file)}]({file})";

    [GeneratedRegex(@"\$\{([a-z0-9-]+)\}")]
    private static partial Regex PatchVariable();
}
