namespace Slipway.Cli.Commands;

/// <summary>The order in which <c>slipway --help</c> lists the commands. The first group has the README's commands.</summary>
internal static class HelpGroups
{
    public static IReadOnlyList<(string Title, string[] Commands)> All { get; } =
    [
        ("Build a cluster (start with init or import, then continue in this order)", ["init", "import", "up", "policy enforce", "verify"]),
        ("Try Slipway without hardware", ["rehearse"]),
        ("Operate a cluster", ["status", "plan", "doctor", "validator", "versions"]),
        ("Manage Cilium, network policies and the XDP filter", ["cilium", "policy", "flows", "hubble", "xdp", "extension", "bench"]),
        ("Inspect nodes", ["nodes", "service", "logs", "dmesg", "events", "discover"]),
        ("Change nodes", ["node", "reboot", "reprovision", "boot-script"]),
        ("Back up and recover", ["etcd", "rollback", "support"]),
        ("Monitor and repair", ["serve", "pause", "resume", "approve", "monitoring"]),
        ("Work with the spec and machine configs", ["validate", "config", "export", "schematic", "schema"]),
        ("Manage credentials", ["kubeconfig", "talosconfig", "secrets"]),
        ("Other commands", ["completion", "version"]),
    ];
}
