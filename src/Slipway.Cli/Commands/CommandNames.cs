using System.CommandLine;

namespace Slipway.Cli.Commands;

internal static class CommandNames
{
    /// <summary>Subcommands and long options that can follow <paramref name="command"/>, without those hidden from help.</summary>
    public static IEnumerable<string> After(Command command)
    {
        var options = command.Options.Concat(Above(command).SelectMany(parent => parent.Options.Where(option => option.Recursive)));
        return command
            .Subcommands.Select(subcommand => subcommand.Name)
            .Concat(
                options
                    .Where(option => !option.Hidden)
                    .SelectMany(option => option.Aliases.Append(option.Name))
                    .Where(name => name.StartsWith("--", StringComparison.Ordinal))
            );
    }

    /// <summary>Returns the hint for a word that people type out of habit from other tools, or null for any other word.</summary>
    public static string? SuggestForHabit(Command command, string word) =>
        (command, word) switch
        {
            (RootCommand or { Name: "config" }, "apply" or "apply-config") => "did you mean 'slipway up'?",
            (RootCommand or { Name: "node" or "validator" or "cilium" }, "upgrade" or "upgrade-k8s") =>
                "did you mean 'slipway up'? Change the version in the spec first",
            (RootCommand or { Name: "validator" }, "switch" or "failover") => "did you mean 'slipway validator switch'?",
            (RootCommand or { Name: "node" }, "destroy" or "delete") =>
                "no command destroys a cluster; 'slipway node remove NODE' takes one node out, and 'slipway node reset NODE' wipes one",
            (RootCommand, "reset") => "did you mean 'slipway node reset NODE'?",
            (RootCommand, "diff") => "did you mean 'slipway plan'? To compare two machine configs, run 'slipway config diff OLD NEW'",
            (RootCommand, "drift") => "did you mean 'slipway plan --detailed-exitcode'? 'slipway serve' watches for drift",
            (RootCommand, "health") => "did you mean 'slipway status'? 'slipway doctor' looks for the cause of a problem",
            (RootCommand, "bootstrap") => "did you mean 'slipway up'? It also bootstraps etcd",
            (RootCommand, "gen") => "did you mean 'slipway secrets generate', or 'slipway config render --node NODE'?",
            (RootCommand, "machineconfig" or "patch" or "edit") =>
                "'slipway config patch FILE -p PATCH' patches a file; for a node, add the patch to the spec and run 'slipway up'",
            (RootCommand, "get" or "dashboard" or "shutdown") =>
                $"use 'talosctl {word}'; with a spec, 'slipway talosconfig' gives it access",
            ({ Name: "etcd" }, "members") => "did you mean 'slipway etcd status'?",
            _ => null,
        };

    private static IEnumerable<Command> Above(Command command) =>
        command.Parents.OfType<Command>().SelectMany(parent => Above(parent).Prepend(parent));
}
