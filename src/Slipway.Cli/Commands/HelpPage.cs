using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Globalization;
using System.Text.RegularExpressions;
using Slipway.Cli.Output;

namespace Slipway.Cli.Commands;

/// <summary>Prints a command's help. The library's help has no groups or examples.</summary>
/// <param name="width">The terminal's width, or <see cref="TextWrapping.Unlimited"/> for a pipe or a file.</param>
internal sealed partial class HelpPage(int width) : SynchronousCommandLineAction
{
    /// <summary>
    /// The maximum width of the name column on a terminal. A longer name is printed on its own line, to leave room for the descriptions.
    /// </summary>
    private const int LongestName = 24;

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var sections = Sections(parseResult.CommandResult.Command).Where(lines => lines.Count > 0);
        parseResult.InvocationConfiguration.Output.Write(string.Join('\n', sections.Select(lines => string.Join('\n', lines) + "\n")));
        return ExitCodes.Ok;
    }

    private IEnumerable<List<string>> Sections(Command command)
    {
        var path = PathTo(command);
        var commands = command.Subcommands.Where(below => !below.Hidden).ToList();
        yield return [.. TextWrapping.Wrap(command.Description ?? "", 0, width)];
        yield return ["Usage:", .. Usage(command, string.Join(' ', path.Skip(1).Select(step => step.Name).Prepend("slipway")))];
        if (command is RootCommand)
        {
            var nameWidth = HelpGroups.All.SelectMany(group => group.Commands).Max(name => name.Length);
            foreach (var (title, names) in HelpGroups.All)
            {
                yield return List(title, names.Select(name => (name, Summarize(FindCommand(command, name)))), nameWidth);
            }
        }
        else
        {
            yield return List("Commands", commands.Select(Row));
        }

        var options = path.SelectMany(step => step.Options.Where(option => step == command || option.Recursive))
            .Where(option => !option.Hidden)
            .ToLookup(option => path[0].Options.Contains(option));
        yield return List("Arguments", command.Arguments.Where(argument => !argument.Hidden).Select(Row));
        yield return List("Options", options[false].Select(Row));
        yield return command is SlipwayCommand { Examples: { Count: > 0 } examples } ? ["Examples:", .. examples.SelectMany(Lines)] : [];
        yield return List(
            "Global options",
            options[true].OrderBy(option => option is HelpOption or System.CommandLine.VersionOption).Select(Row)
        );
        if (command is RootCommand)
        {
            yield return ["Run 'slipway <command> --help' for the options and examples of a command."];
        }
    }

    /// <summary>Returns the commands on the path from the root to this command.</summary>
    private static List<Command> PathTo(Command command) =>
        command.Parents.OfType<Command>().FirstOrDefault() is { } parent ? [.. PathTo(parent), command] : [command];

    private static IEnumerable<string> Usage(Command command, string path)
    {
        if (command is SlipwayCommand)
        {
            var arguments = command.Arguments.Where(argument => !argument.Hidden).Select(Usage);
            yield return $"  {string.Join(' ', [path, .. arguments, "[options]"])}";
        }

        if (command.Subcommands.Count > 0)
        {
            yield return $"  {path} <command> [options]";
        }
    }

    private static string Usage(Argument argument)
    {
        var text = argument.Arity.MaximumNumberOfValues > 1 ? $"{Label(argument)}..." : Label(argument);
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{text}]" : text;
    }

    private static string Label(Argument argument) => $"<{argument.HelpName ?? argument.Name}>";

    /// <param name="path">The command's name, preceded by the names of its parent groups.</param>
    private static Command FindCommand(Command root, string path) =>
        path.Split(' ').Aggregate(root, (parent, name) => parent.Subcommands.Single(below => below.Name == name));

    /// <summary>Returns the first clause of the description, for command lists. The command's own help page shows the full text.</summary>
    private static string Summarize(Command command) => EndOfClause().Split(command.Description ?? "")[0];

    private static (string, string) Row(Command command) => (command.Name, Summarize(command));

    private static (string, string) Row(Argument argument) =>
        (Label(argument), argument.Description + (argument.HasDefaultValue ? Default(argument.GetDefaultValue()) : ""));

    private static (string, string) Row(Option option)
    {
        var isSwitch = option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0;
        var names = option.Aliases.Prepend(option.Name).Where(name => name.StartsWith('-') && name != "-?");
        var label = string.Join(", ", names.OrderBy(name => name.StartsWith("--", StringComparison.Ordinal)));
        var more =
            option.Required ? " (required)"
            : option.HasDefaultValue && !isSwitch ? Default(option.GetDefaultValue())
            : "";
        return (isSwitch ? label : $"{label} <{option.HelpName ?? option.Name.TrimStart('-')}>", option.Description + more);
    }

    private static string Default(object? value)
    {
        var text = value is IEnumerable<string> many ? string.Join(", ", many) : Convert.ToString(value, CultureInfo.InvariantCulture);
        return string.IsNullOrEmpty(text) ? "" : $" (default {text})";
    }

    private List<string> List(string title, IEnumerable<(string Name, string Text)> entries, int leastWidth = 0)
    {
        var rows = entries.ToList();
        var maxNameLength = width == TextWrapping.Unlimited ? int.MaxValue : LongestName;
        var column = rows.Select(row => Math.Min(row.Name.Length, maxNameLength)).Append(leastWidth).Max() + 4;
        List<string> lines = rows.Count > 0 ? [$"{title}:"] : [];
        foreach (var (name, text) in rows)
        {
            var lead = $"  {name}";
            if (name.Length > maxNameLength)
            {
                lines.Add(lead);
                lead = "";
            }

            var wrapped = TextWrapping.Wrap(text, column, width);
            lines.AddRange(wrapped.Select((line, index) => ((index == 0 ? lead : "").PadRight(column) + line).TrimEnd()));
        }

        return lines;
    }

    /// <summary>Formats an example. A long command is wrapped with backslashes, so that it can still be pasted into a shell.</summary>
    private IEnumerable<string> Lines(Example example)
    {
        const string Indent = "    ";
        const string GoesOn = " \\";
        foreach (var comment in TextWrapping.Wrap(example.Purpose, Indent.Length, width))
        {
            yield return $"  # {comment}";
        }

        var line = " ";
        foreach (var word in ShellWord().Matches(example.Line).Select(match => match.Value))
        {
            if (example.Line.Length + 2 > width && line.Length + 1 + word.Length + GoesOn.Length > width)
            {
                yield return line + GoesOn;
                line = Indent + word;
            }
            else
            {
                line += $" {word}";
            }
        }

        yield return line;
    }

    [GeneratedRegex("[;:.] ")]
    private static partial Regex EndOfClause();

    /// <summary>Matches a shell word including its quotes, or an option together with its value.</summary>
    [GeneratedRegex("""(?:--?[a-z][\w-]* (?![-|>]))?(?:'[^']*'|"[^"]*"|\S)+""")]
    private static partial Regex ShellWord();
}
