using System.CommandLine;
using System.CommandLine.Parsing;

namespace Slipway.Cli.Commands;

/// <summary>A command that does not exist, with a hint that leads to the right one.</summary>
/// <param name="Parent">The part of the command line that does exist, such as <c>slipway node</c>.</param>
/// <param name="Word">The first word that is not a command.</param>
internal sealed record CommandGuess(string Parent, string Word, string Hint)
{
    public string Problem => $"'{Parent}' has no command '{Word}'";
}

/// <summary>Commands that users guess, or know from talosctl, kubectl, cilium and terraform.</summary>
internal static class CommandGuesses
{
    /// <summary>Each guess has one or two words. A two-word guess takes precedence over its first word alone.</summary>
    public static IReadOnlyList<(string[] Guesses, string Hint)> All { get; } =
    [
        // The whole cluster
        (["apply", "apply-config", "config apply", "config apply-config", "deploy"], "did you mean 'slipway up'?"),
        (["bootstrap", "etcd bootstrap"], "did you mean 'slipway up'? It also bootstraps etcd"),
        (
            ["create", "install", "cluster create"],
            "did you mean 'slipway up'? It needs a spec, which 'slipway init --nodes ADDRESSES' or 'slipway import' generates"
        ),
        (
            [
                "upgrade",
                "upgrade-k8s",
                "node upgrade",
                "node upgrade-k8s",
                "cilium upgrade",
                "cilium upgrade-k8s",
                "validator upgrade",
                "validator upgrade-k8s",
            ],
            "did you mean 'slipway up'? Change the version in the spec first"
        ),
        (["lint"], "did you mean 'slipway validate'?"),
        (["diff"], "did you mean 'slipway plan'? To compare two machine configs, run 'slipway config diff OLD NEW'"),
        (["drift"], "did you mean 'slipway plan --detailed-exitcode'? 'slipway serve' watches for drift"),
        (["health", "cluster status"], "did you mean 'slipway status'? 'slipway doctor' looks for the cause of a problem"),
        (
            ["destroy", "delete", "down", "cluster destroy", "cluster delete"],
            "no command destroys a cluster; 'slipway node remove NODE' removes one node, and 'slipway node reset NODE' wipes one. "
                + "To wipe all of them, see docs/how-to/start-over.md"
        ),
        (["daemon"], "did you mean 'slipway serve'?"),
        // Nodes
        (["node list", "node ls", "node get", "node status", "get nodes", "get node", "list nodes"], "did you mean 'slipway nodes'?"),
        (["node reprovision", "node reinstall", "reinstall"], "did you mean 'slipway reprovision NODE'? It wipes and reinstalls the node"),
        (["node reboot", "node restart"], "did you mean 'slipway reboot NODE'?"),
        (
            ["node drain", "node cordon", "drain", "cordon"],
            "did you mean 'slipway reboot NODE'? It drains the node first. "
                + "To only drain or cordon a node, use kubectl, after 'slipway validator stop NODE' if the node runs a validator"
        ),
        (["node delete", "node destroy", "node rm", "delete node"], "did you mean 'slipway node remove NODE'? It also wipes the machine"),
        (["reset", "reset node", "node wipe"], "did you mean 'slipway node reset NODE'? It wipes the machine"),
        (["node logs"], "did you mean 'slipway logs SERVICE NODE'?"),
        // Cilium and network policies
        (["cilium status"], "did you mean 'slipway status'? 'slipway doctor network' checks Cilium in detail"),
        (["cilium install"], "did you mean 'slipway up'? It installs the Cilium version that the spec names"),
        (["cilium connectivity"], "did you mean 'slipway verify --connectivity-test'?"),
        (["hubble observe", "hubble flows"], "did you mean 'slipway flows'? It shows dropped packets; 'slipway hubble ui' shows all flows"),
        (
            ["policy list", "policy ls", "policy get", "policy show", "get policies"],
            "did you mean 'slipway policy render'? 'slipway status' shows whether the network policies are enforced"
        ),
        (["policy open", "policy allow"], "add the ports to policies.open in the spec, and run 'slipway up'"),
        (["policy status"], "did you mean 'slipway status'?"),
        (["policy apply"], "did you mean 'slipway up'? To leave audit mode, run 'slipway policy enforce'"),
        (["policy enable", "enforce"], "did you mean 'slipway policy enforce'?"),
        (["policy disable"], "did you mean 'slipway policy audit'?"),
        // The XDP filter
        (["filter", "filter status"], "did you mean 'slipway xdp status'? 'slipway xdp --help' lists all commands for the XDP filter"),
        (
            ["xdp enable", "xdp on", "filter enable"],
            "did you mean 'slipway xdp mode observe'? If the nodes do not have the XDP filter yet, "
                + "see docs/how-to/enable-the-xdp-filter.md"
        ),
        (["xdp install"], "set xdp.mode in the spec; 'slipway up' then installs the XDP filter on the nodes"),
        (["xdp disable", "xdp off", "filter disable"], "did you mean 'slipway xdp mode off'?"),
        (["xdp observe"], "did you mean 'slipway xdp mode observe'?"),
        (["xdp guard"], "did you mean 'slipway xdp mode guard'?"),
        (["xdp enforce"], "did you mean 'slipway xdp mode enforce'?"),
        // Validators
        (["validator list", "validator ls", "validators", "get validators"], "did you mean 'slipway validator status'?"),
        (["switch", "failover", "validator failover"], "did you mean 'slipway validator switch'?"),
        // etcd
        (["etcd backup", "backup", "snapshot"], "did you mean 'slipway etcd snapshot FILE'?"),
        (["restore"], "did you mean 'slipway etcd restore FILE'? To undo a run, use 'slipway rollback'"),
        (["etcd members"], "did you mean 'slipway etcd status'?"),
        // Other talosctl commands
        (["gen", "gen config", "gen secrets"], "did you mean 'slipway secrets generate', or 'slipway config render --node NODE'?"),
        (
            ["machineconfig", "patch", "edit"],
            "'slipway config patch FILE -p PATCH' patches a file; for a node, add the config patch to the spec and run 'slipway up'"
        ),
        (["get"], ReferToTalosctl("get")),
        (["dashboard"], ReferToTalosctl("dashboard")),
        (["shutdown"], ReferToTalosctl("shutdown")),
    ];

    /// <summary>Returns null unless the command line begins with one of the guesses.</summary>
    public static CommandGuess? Find(ParseResult parsed)
    {
        var unknown = parsed.UnmatchedTokens.Where(word => !word.StartsWith('-')).ToList();
        if (unknown.Count == 0)
        {
            return null;
        }

        // The parser skips unknown words, so it reads 'get nodes' as the command 'nodes'. Only the token list preserves the typed order.
        var tokens = parsed.Tokens.Where(token => token.Type == TokenType.Command || unknown.Contains(token.Value)).ToList();
        var words = tokens.ConvertAll(token => token.Value);
        var hint = FindHint(words.Take(2));

        // If the second word is a Slipway command, look up the two words in reverse order instead of the first word alone. Otherwise 'reset
        // validator' would suggest resetting a node.
        var namesObject = tokens is [_, { Type: TokenType.Command }, ..];
        hint ??= namesObject ? FindHint([words[1], words[0]]) : FindHint(words.Take(1));
        if (hint is null)
        {
            return null;
        }

        var parents = tokens.TakeWhile(token => token.Type == TokenType.Command).Select(token => token.Value);
        return new CommandGuess(string.Join(' ', parents.Prepend("slipway")), unknown[0], hint);
    }

    /// <summary>
    /// True if a mistyped command is a usage error even with --help. All other mistyped commands print help and exit with code 0. Do not
    /// extend this list, because that would change an existing exit code.
    /// </summary>
    public static bool RejectsHelp(Command parent, string word) =>
        (parent, word) switch
        {
            (RootCommand or { Name: "config" }, "apply" or "apply-config") => true,
            (RootCommand or { Name: "node" or "validator" or "cilium" }, "upgrade" or "upgrade-k8s") => true,
            (RootCommand or { Name: "validator" }, "switch" or "failover") => true,
            (RootCommand or { Name: "node" }, "destroy" or "delete") => true,
            (RootCommand, "reset" or "diff" or "drift" or "health" or "bootstrap" or "gen") => true,
            (RootCommand, "machineconfig" or "patch" or "edit" or "get" or "dashboard" or "shutdown") => true,
            ({ Name: "etcd" }, "members") => true,
            _ => false,
        };

    private static string? FindHint(IEnumerable<string> words)
    {
        var typed = string.Join(' ', words);
        return All.Where(row => row.Guesses.Contains(typed)).Select(row => row.Hint).FirstOrDefault();
    }

    private static string ReferToTalosctl(string command) =>
        $"use 'talosctl {command}'; 'slipway talosconfig' writes a talosconfig for the cluster of your spec";
}
