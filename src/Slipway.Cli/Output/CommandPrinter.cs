using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Core.Daemon;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Output;

/// <summary>
/// Adds options to the commands that messages suggest, so that they target this cluster when pasted. slipway commands get the current spec
/// and state directory, and kubectl, helm and talosctl get the cluster's credentials. Logs, manifests and other data are not changed.
/// </summary>
/// <remarks>
/// Public types and stored records hold advice as plain text, so this class is also the only place that detects commands inside a sentence.
/// </remarks>
internal sealed partial class CommandPrinter
{
    private const string Program = "slipway ";

    /// <summary>
    /// Matches the start of a command. "sops" and "git" require a subcommand, because ordinary sentences also start with them.
    /// </summary>
    private const string CommandStart = "slipway|kubectl|talosctl|sops (?:encrypt|decrypt|exec-file)|git (?:add|rm)";

    /// <summary>An argument that <see cref="ShellText.Quote"/> has quoted.</summary>
    private const string QuotedArgument = @"(?<= | ~/| \$)'[^']*'(?:\\''[^']*')*";

    /// <summary>The commands that work without a spec, or write a new one.</summary>
    private static readonly string[] s_withoutSpec =
    [
        "init",
        "import",
        "rehearse",
        "schema",
        "version",
        "completion",
        "config patch",
        "config diff",
        "config validate",
        "config redact",
    ];

    /// <summary>The kubeconfig path to add to kubectl and helm commands; null until a command has read a spec.</summary>
    public string? Kubeconfig { get; set; }

    /// <summary>
    /// The talosconfig path to add to talosctl commands; null until a command has opened a cluster that has a talosconfig.
    /// </summary>
    public string? Talosconfig { get; set; }

    /// <summary>The spec's path; null if it is the default cluster.yaml.</summary>
    public string? SpecFile { get; set; }

    /// <summary>Rewrites suggested commands to work without a spec; null unless the command reads the cluster from a talosconfig.</summary>
    public SpeclessCommands? WithoutSpec { get; set; }

    /// <summary>The state directory; null unless the command line specifies it.</summary>
    public string? StateFolder { get; init; }

    /// <summary>
    /// Returns the printer for the daemon's messages. If the spec is mounted in the daemon's pod, suggested commands get only its file
    /// name, because the pod's paths do not exist on the operator's computer.
    /// </summary>
    public CommandPrinter ForDaemon(bool isInPod)
    {
        if (!isInPod || SpecFile?.StartsWith($"{DaemonManifest.SpecFolder}/", StringComparison.Ordinal) != true)
        {
            return this;
        }

        var name = Path.GetFileName(SpecFile);
        return new CommandPrinter { SpecFile = name == GlobalOptions.DefaultFile ? null : name };
    }

    public static string Complete(IAnsiConsole console, string text) =>
        console.Profile.Out is ConsoleSink { Commands: { } commands } ? commands.Complete(text) : text;

    /// <summary>Adds this cluster's options to a standalone command.</summary>
    public static string Line(IAnsiConsole console, string command) =>
        console.Profile.Out is ConsoleSink { Commands: { } commands } ? commands.AddOptions(command) : command;

    /// <summary>Prevents wrapping inside commands, because a partly pasted command would do something different.</summary>
    public static string KeepWhole(string text) => Command().Replace(text, command => TextWrapping.Whole(command.Value));

    /// <summary>Splits a text into commands and the prose between them.</summary>
    public static IEnumerable<(string Text, bool IsCommand)> Split(string text) =>
        Command()
            .Split(text)
            .Select((part, index) => (Text: part.Trim(' ', ',', ';'), IsCommand: index % 2 == 1))
            .Where(part => part.Text.Length > 0);

    public string Complete(string text)
    {
        text = Command()
            .Replace(text, found =>
            {
                var line = found.Groups["line"].Value;
                return found.Value.Replace(line, CompleteLine(line), StringComparison.Ordinal);
            });
        if (Talosconfig is { } talosconfig)
        {
            text = text.Replace("talosctl -n ", $"talosctl --talosconfig {ShellText.Quote(talosconfig)} -n ", StringComparison.Ordinal);
        }

        return Kubeconfig is { } path
            ? ProgramName().Replace(text, program => $"{program.Value} --kubeconfig {ShellText.Quote(path)}")
            : text;
    }

    /// <summary>Adds this cluster's options to the commands in a result's advice fields, such as 'hint' and 'fix'.</summary>
    public void CompleteAdvice(JsonNode? node, bool isAdvice = false)
    {
        switch (node)
        {
            case JsonObject fields:
                foreach (var (name, value) in fields.ToList())
                {
                    CompleteAdvice(value, name is "hint" or "fix" or "advice" or "warnings" or "problems" or "consequences");
                }

                break;
            case JsonArray items:
                items.ToList().ForEach(item => CompleteAdvice(item, isAdvice));
                break;
            case JsonValue { Parent: JsonArray list } item when isAdvice && item.TryGetValue<string>(out var text):
                list[item.GetElementIndex()] = Complete(text);
                break;
            case JsonValue { Parent: JsonObject parent } value when isAdvice && value.TryGetValue<string>(out var text):
                parent[value.GetPropertyName()] = Complete(text);
                break;
        }
    }

    /// <summary>Adds the spec and the state directory to a standalone command line.</summary>
    public string CompleteLine(string line) =>
        WithoutSpec?.IsRewritten(line) == true ? line : string.Join(" && ", line.Split(" && ").Select(AddOptions));

    private string AddOptions(string command)
    {
        if (
            !command.StartsWith(Program, StringComparison.Ordinal)
            || s_withoutSpec.Any(name => $"{command} ".StartsWith($"{Program}{name} ", StringComparison.Ordinal))
        )
        {
            return command;
        }

        // What follows '--' or a pipe belongs to another program.
        List<string> words = [.. command.Split(' ')];
        var own = words.TakeWhile(word => word is not ("--" or "|" or ">")).ToList();
        if (WithoutSpec is not null && !own.Contains("--help"))
        {
            return string.Join(' ', WithoutSpec.Rewrite(own).Concat(words.Skip(own.Count)));
        }

        words.InsertRange(own.Count, own.Contains("--help") ? [] : [.. Add("-f", SpecFile), .. Add("--state-dir", StateFolder)]);
        return string.Join(' ', words);

        string[] Add(string option, string? value) => value is null || own.Contains(option) ? [] : [option, ShellText.Quote(value)];
    }

    /// <summary>Matches a command in single quotes, or one that follows a colon and runs to the end of the clause.</summary>
    [GeneratedRegex(
        $"'(?<line>(?:{CommandStart}|helm) (?:{QuotedArgument}|[^'])*)'"
            + $@"|(?<=: )(?<line>(?:{CommandStart}) (?:{QuotedArgument}|(?!\. | \()[^;])*)"
    )]
    private static partial Regex Command();

    /// <summary>Matches kubectl or helm only before a subcommand or -n, to distinguish a command from prose about the program.</summary>
    [GeneratedRegex(
        @"\bkubectl(?=\s(-n|annotate|apply|cordon|cp|create|delete|describe|diff|drain|edit|exec|get|label|logs|patch|replace|rollout|scale"
            + @"|taint|uncordon)\b)|\bhelm(?=\s(-n|get|history|list|rollback|status|uninstall|upgrade)\b)"
    )]
    private static partial Regex ProgramName();
}
