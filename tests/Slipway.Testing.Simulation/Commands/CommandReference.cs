using System.CommandLine;
using System.CommandLine.Help;
using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Docs;
using static Slipway.Testing.Docs.Page;

namespace Slipway.Testing.Simulation.Commands;

/// <summary>Generates docs/reference/commands.md from the command tree that the program parses with.</summary>
internal static partial class CommandReference
{
    private static readonly Dictionary<int, string> s_exitCodes = new()
    {
        [ExitCodes.Ok] = "The command succeeded, or there was nothing to do.",
        [ExitCodes.Failure] = "The command failed for a reason that no other exit code covers.",
        [ExitCodes.ChangesPending] =
            "Differences were found: by `plan` or `status` with `--detailed-exitcode`, by `config diff` or by `cilium diff`. For "
            + "`talosconfig --check`, a certificate is due for renewal.",
        [ExitCodes.BadInput] =
            "The command line or a file is invalid. Each finding in a file is printed as `file:line:column: problem; expected; hint`.",
        [ExitCodes.Preflight] = "A check failed.",
        [ExitCodes.Unreachable] = "A node or an API is unreachable, denies access or is not trusted, so the result is incomplete.",
        [ExitCodes.TimedOut] = "The command timed out.",
        [ExitCodes.Unsafe] =
            "Slipway refused an unsafe change, or the plan was not approved. For `policy simulate`, the network "
            + "policies or Talos' firewall would block traffic that runs or administers the cluster.",
        [ExitCodes.Interrupted] = "The command was interrupted, for example by Ctrl-C.",
    };

    /// <summary>All commands with the global flags, and with the flags of the rehearsal's own program.</summary>
    public static RootCommand BuildTree()
    {
        var root = CommandTree.Build(new RehearseCommand());
        new GlobalOptions().AddTo(root);
        // As the program does. Without an action, the parser demands a subcommand of doctor.
        foreach (var (_, command) in Below("slipway", root))
        {
            command.SetAction(_ => { });
        }

        return root;
    }

    public static string Generate()
    {
        var root = BuildTree();
        var commands = Below("slipway", root).Where(entry => entry.Command is SlipwayCommand).ToList();
        var page = new Page("Commands")
            .Add(
                "This page lists every command with its arguments, options and examples. `slipway COMMAND --help` prints the same for one "
                    + "command. See also the [global flags](#global-flags) and the [exit codes](#exit-codes). The *spec* is the file "
                    + "`cluster.yaml`, and the [glossary](../concepts/overview.md#glossary) defines Slipway's other terms."
            )
            .AddTable(
                ["Command", "Description"],
                commands.Select(entry =>
                    new[] { $"[`{entry.Path["slipway ".Length..]}`](#{entry.Path.Replace(' ', '-')})", Escape(entry.Command.Description) }
                )
            )
            .Add("## Global flags");
        AddFlags(page, root);
        AddExitCodes(page);
        foreach (var (path, command) in commands)
        {
            page.Add($"## {path}").Add(Escape(command.Description).TrimEnd('.') + ".");
            page.AddTable(["Argument", "Default", "Description"], command.Arguments.Select(Row));
            AddFlags(page, command);
            page.Add(
                string.Join('\n', ((SlipwayCommand)command).Examples.Select(example => $"    # {example.Purpose}\n    {example.Line}"))
            );
        }

        return page.ToString();
    }

    private static IEnumerable<(string Path, Command Command)> Below(string path, Command parent) =>
        parent
            .Subcommands.Where(command => !command.Hidden)
            .SelectMany(command => Below($"{path} {command.Name}", command).Prepend(($"{path} {command.Name}", command)));

    private static void AddFlags(Page page, Command command) =>
        page.AddTable(
            ["Flag", "Default", "Description"],
            command.Options.Where(option => option is not (HelpOption or System.CommandLine.VersionOption)).Select(Row)
        );

    private static void AddExitCodes(Page page)
    {
        var codes = typeof(ExitCodes).GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => (int)field.GetValue(null)!);
        page.Add("## Exit codes")
            .AddTable(["Code", "Meaning"], codes.Order().Select(code => new[] { Text(code), s_exitCodes[code] }))
            .Add(
                """
                `status` exits with code 0 even if it finds problems. It exits with code 5 if it could not check everything, for example
                because an unrecognized machine responds at a node's address. `plan --detailed-exitcode` exits with code 7 if `up` would
                refuse the plan.
                """
            );
    }

    private static string[] Row(Argument argument) =>
        [
            Code($"<{argument.HelpName ?? argument.Name}>{Repeats(argument.Arity)}"),
            argument.HasDefaultValue ? Default(argument.GetDefaultValue())
            : argument.Arity.MinimumNumberOfValues > 0 ? "**required**"
            : "",
            Escape(argument.Description),
        ];

    private static string[] Row(Option option)
    {
        var isSwitch = option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0;
        var value = isSwitch ? "" : $" <{option.HelpName ?? option.Name.TrimStart('-')}>{Repeats(option.Arity)}";
        var stated = StatedDefault().Match(option.Description ?? "");
        return
        [
            CodeList([.. option.Aliases.Order(StringComparer.Ordinal), option.Name + value]),
            option.Required ? "**required**"
            : option.HasDefaultValue && !isSwitch ? Default(option.GetDefaultValue())
            : Escape(stated.Groups[1].Value),
            Escape(option.Description?.Remove(stated.Index, stated.Length)),
        ];
    }

    private static string Repeats(ArgumentArity arity) => arity.MaximumNumberOfValues > 1 ? "..." : "";

    private static string Default(object? value) => value is null ? "" : CodeList(value as IEnumerable<string> ?? [Text(value)]);

    private static string Text(object value) => Convert.ToString(value, CultureInfo.InvariantCulture)!;

    /// <summary>Most flags state their default in the description, because it is no plain value.</summary>
    [GeneratedRegex(@" \(default(?! as):? ([^()]+)\)")]
    private static partial Regex StatedDefault();
}
