using System.CommandLine;
using Slipway.Cli.Commands.Access;
using Slipway.Cli.Commands.Configs;
using Slipway.Cli.Input;
using Slipway.Core.Files;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands;

/// <summary>Suggests fixes for a rejected command line that uses options from talosctl or terraform.</summary>
internal sealed class ForeignOptionHints(ParseResult parsed, string folder)
{
    private readonly Command _command = parsed.CommandResult.Command;

    private readonly List<string> _words =
    [
        .. parsed.Tokens.SelectMany(token => token.Value.StartsWith('-') ? token.Value.Split('=', 2) : [token.Value]),
    ];

    /// <summary>
    /// Moves options such as -n from before the command name, where talosctl also accepts them, to after the command's other options.
    /// </summary>
    public static IReadOnlyList<string> MoveTargetsLast(IReadOnlyList<string> args)
    {
        var count = 0;
        while (
            count < args.Count
            && args[count].Split('=', 2) is ["-n" or "--nodes" or "-e" or "--endpoints" or "--talosconfig" or "--context", ..] option
        )
        {
            count += option.Length == 1 ? 2 : 1;
        }

        var command = args.Skip(count).TakeWhile(word => word != "--").ToList();
        return [.. command, .. args.Take(count), .. args.Skip(count + command.Count)];
    }

    /// <summary>Returns a hint, or null if the command line has no such option.</summary>
    public string? Suggest() =>
        _command switch
        {
            // The options of a command that does not exist are not worth correcting.
            _ when CommandGuesses.Find(parsed) is not null => null,
            not SlipwayCommand => null,
            { Name: "status" } when _words[0] == "status" && ValueOf("-n", "--nodes") is { } nodes =>
                $"did you mean 'slipway doctor -n {ShellText.Quote(nodes)}'?",
            _ when _words.Exists(word => word is "--auto-approve" or "-auto-approve") => "did you mean '--yes'?",
            { Name: "validate" } when FindConfig() is { } file => MachineConfigFiles.SuggestValidation(file, ValueOf("--talos-version")),
            ConfigRedactCommand when ValueOf("-c", "--config", "-f", "--file") is { } file =>
                $"did you mean 'slipway config redact {ShellText.Quote(file)}'?",
            ConfigPatchCommand when FindOutputFile() is { } file =>
                $"the result is printed: write '> {file}' instead, if that is a new file",
            SecretsGenerateCommand when FindOutputFile() is { } file => $"did you mean '--output-file {file}'?",
            _ when ValueOf("--talosconfig") is { } file && !CommandNames.After(_command).Contains("--talosconfig") =>
                $"leave out --talosconfig; if the cluster has no spec yet, run 'slipway import --talosconfig {ShellText.Quote(file)}'",
            _ => null,
        };

    private string? FindConfig() =>
        // If an option such as the version has an invalid value, its error is more useful than a hint that repeats the value.
        parsed.Errors.Any(error => error.SymbolResult is System.CommandLine.Parsing.OptionResult { Tokens.Count: > 0 })
            ? null
            : _words.Find(word => MachineConfigFiles.IsConfig(Peek(word) ?? "")) ?? FindUnreadConfig();

    private string? FindUnreadConfig() =>
        ValueOf("-c", "--config") is { } file && (_command is ConfigValidateCommand || Peek(file) is null) ? file : null;

    private string? FindOutputFile() => ValueOf("-o", "--output") is { } file && Path.HasExtension(file) ? ShellText.Quote(file) : null;

    private string? ValueOf(params string[] options) => _words.SkipWhile(word => !options.Contains(word)).ElementAtOrDefault(1);

    private string? Peek(string file)
    {
        try
        {
            return RegularFile.IsInherited(file) ? null : RegularFile.ReadText(Path.Combine(folder, file));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
