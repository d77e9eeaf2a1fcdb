using System.CommandLine;
using System.CommandLine.Help;
using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Rehearsal.Commands;
using static Slipway.Tests.Docs.Page;

namespace Slipway.Tests.Docs;

/// <summary>Generates docs/reference/commands.md from the command tree that the program parses with.</summary>
internal static partial class CommandReference
{
    private static readonly Dictionary<int, string> s_exitCodes = new()
    {
        [ExitCodes.Ok] = "done, or nothing to do",
        [ExitCodes.Failure] = "failed",
        [ExitCodes.ChangesPending] =
            "something differs: `plan` and `status` with `--detailed-exitcode`, `config diff`, `cilium diff`, `talosconfig --check`",
        [ExitCodes.BadInput] = "bad input; each finding as `file:line:column: what; expected; hint`",
        [ExitCodes.Preflight] = "a check failed",
        [ExitCodes.Unreachable] = "a node or an API does not answer or is not trusted, so something is unknown or left out",
        [ExitCodes.TimedOut] = "timed out",
        [ExitCodes.Unsafe] = "refused for safety, or not approved; `policy simulate`: control traffic is cut off",
        [ExitCodes.Interrupted] = "interrupted",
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
            .Add("`--help` prints the same for one command. See also [global flags](#global-flags) and [exit codes](#exit-codes).")
            .AddTable(
                ["command", "does"],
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
            page.AddTable(["argument", "default", "description"], command.Arguments.Select(Row));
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
            ["flag", "default", "description"],
            command.Options.Where(option => option is not (HelpOption or System.CommandLine.VersionOption)).Select(Row)
        );

    private static void AddExitCodes(Page page)
    {
        var codes = typeof(ExitCodes).GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => (int)field.GetValue(null)!);
        page.Add("## Exit codes")
            .AddTable(["code", "meaning"], codes.Order().Select(code => new[] { Text(code), s_exitCodes[code] }))
            .Add(
                """
                `status` ends with 0 whatever it finds, or with 5 when it could not look at everything. Another machine at a node's address
                counts as not looked at. `plan --detailed-exitcode` ends with 7 when `up` would refuse the plan.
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
