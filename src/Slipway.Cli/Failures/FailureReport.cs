using System.CommandLine;
using System.Globalization;
using System.Text;
using Slipway.Cli.Commands;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Failures;

/// <summary>The report of a failed command, printed as text or as a structured document.</summary>
public sealed record FailureReport
{
    /// <summary>ENOSPC: the disk is full; not a defect in Slipway.</summary>
    private const int NoSpace = 28;

    /// <summary>EDQUOT: the disk quota is exceeded.</summary>
    private static int NoQuota => OperatingSystem.IsMacOS() ? 69 : 122;

    public required FailureReason Reason { get; init; }

    public required int ExitCode { get; init; }

    public required string Message { get; init; }

    public string? Node { get; init; }

    public string? Phase { get; init; }

    public string? Expected { get; init; }

    /// <summary>Replaces <see cref="Expected"/> in text output, but not in JSON.</summary>
    internal string? DisplayText { get; init; }

    public string? Found { get; init; }

    public string? Hint { get; init; }

    /// <inheritdoc cref="SlipwayException.Step"/>
    internal NextStep? Step { get; init; }

    /// <inheritdoc cref="SlipwayException.IsPlannedStop"/>
    internal bool IsPlannedStop { get; init; }

    public IReadOnlyList<Diagnostic> Findings { get; init; } = [];

    /// <summary>Log file with the stack trace of an unexpected error.</summary>
    public string? LogFile { get; init; }

    public static FailureReport OfUsage(ParseResult parsed)
    {
        if (CommandGuesses.Find(parsed) is { } guess)
        {
            return For(FailureReason.BadInput, guess.Problem) with { Hint = guess.Hint };
        }

        var command = parsed.CommandResult.Command;
        var path = CommandPath(parsed);

        // Report a mistyped subcommand first, because it also makes that subcommand's options unknown.
        if (
            parsed.UnmatchedTokens is [[not '-', ..] first, ..]
            && MistypedOption.Find(parsed) is not null
            && DidYouMean.Suggest(first, [.. command.Subcommands.Where(below => !below.Hidden).Select(below => below.Name)]) is { } meant
        )
        {
            return For(FailureReason.BadInput, $"'{path}' has no command '{first}'") with { Hint = $"did you mean '{meant}'?" };
        }

        var mistyped = MistypedOption.Find(parsed);
        if (mistyped is not null && command.Options.Any(option => option.Name == mistyped))
        {
            var before = parsed.Tokens.TakeWhile(token => token.Value != mistyped).LastOrDefault()?.Value;
            return For(FailureReason.BadInput, $"{before} needs a value before {mistyped}") with { Hint = $"see '{path} --help'" };
        }

        var message = mistyped is null
            ? parsed.Errors[0].Message.ReplaceLineEndings(" ").TrimEnd('.', ' ')
            : $"'{path}' has no option '{mistyped.Split('=')[0]}'";
        return For(FailureReason.BadInput, message) with { Hint = SuggestCorrection(parsed, path, mistyped) };
    }

    private static string SuggestCorrection(ParseResult parsed, string path, string? mistyped)
    {
        var command = parsed.CommandResult.Command;
        var firstUnmatched = parsed.UnmatchedTokens is [var word, ..] ? word : null;
        var written = mistyped ?? firstUnmatched;
        if (written is not null && DidYouMean.Suggest(written.Split('=')[0], CommandNames.After(command)) is { } nearest)
        {
            return $"did you mean '{nearest}'?";
        }

        return FindStraySpec(parsed) is { } file ? $"did you mean '{path} -f {ShellText.Quote(file)}'?" : $"see '{path} --help'";
    }

    public static FailureReport Create(Exception error, CommandContext context, CancellationToken cancellationToken) =>
        error switch
        {
            BadInputException bad => For(FailureReason.BadInput, CountErrors(bad)) with { Findings = bad.Diagnostics },
            // Keep an interrupted run's message, because it says how many changes were made. Other interrupted commands need no such
            // message: they change nothing, or start over when rerun.
            SlipwayException { Reason: FailureReason.Interrupted } run => For(run.Reason, run.Message),
            OperationCanceledException or SlipwayException when cancellationToken.IsCancellationRequested => For(
                FailureReason.Interrupted,
                "interrupted"
            ),
            SlipwayException known => For(known.Reason, known.Message) with
            {
                Node = known.Node,
                Phase = known.Phase,
                Expected = known.Expected,
                DisplayText = known.DisplayText,
                Found = known.Found,
                Hint = known.Hint,
                Step = known.Step,
                IsPlannedStop = known.IsPlannedStop,
            },
            IOException io when IsFullDisk(io) => FromFullDisk(io),
            _ => Unexpected(error, context),
        };

    public static bool IsFullDisk(IOException error) => error.HResult == NoSpace || error.HResult == NoQuota;

    public static FailureReport FromFullDisk(IOException error) =>
        For(FailureReason.LocalState, error.Message) with
        {
            Hint = "free disk space on this machine, then run the command again",
        };

    /// <summary>Prints the report and returns the exit code.</summary>
    public int Write(CliOutput output)
    {
        if (output.Settings.Format != OutputFormat.Table)
        {
            try
            {
                output.WriteFailure(Json.Document("Failure", this));
            }
            catch (IOException)
            {
                // Writing to standard output may be the very failure being reported. The lines below go to standard error.
            }
        }

        output.Warnings.PrintBeforeError(Message, Hint, Findings);
        DiagnosticsView.Write(output, Findings);

        // If the findings include errors, the message is only their count, so skip it.
        if (!Findings.Any(finding => finding.Severity == Severity.Error))
        {
            WriteMessage(output);
        }

        return ExitCode;
    }

    private void WriteMessage(CliOutput output)
    {
        if (IsPlannedStop)
        {
            output.Message("stopped: ", "yellow", Message);
        }
        else
        {
            output.Message("error: ", "red", DescribeWithPlace());
        }

        Detail("expected", DisplayText ?? Expected);
        Detail("found", Found is not null && Message.Contains(Found, StringComparison.Ordinal) ? null : Found);
        Detail("log", LogFile);
        if (Hint is not null)
        {
            output.Message(IsPlannedStop ? "next: " : "hint: ", "grey", Hint);
        }

        void Detail(string label, string? text)
        {
            if (text is not null)
            {
                output.Message($"  {label, -9} ", "default", text);
            }
        }
    }

    private string DescribeWithPlace()
    {
        var where = (Node, Phase) switch
        {
            (null, null) => "",
            ({ } node, null) => $"{node}: ",
            (null, { } phase) => $"phase {phase}: ",
            var (node, phase) => $"{node}, phase {phase}: ",
        };
        var said = $"{Node}: ";
        return $"{where}{(Message.StartsWith(said, StringComparison.Ordinal) ? Message[said.Length..] : Message)}";
    }

    private static FailureReport For(FailureReason reason, string message) =>
        new()
        {
            Reason = reason,
            ExitCode = ExitCodes.For(reason),
            Message = message,
        };

    private static string CountErrors(BadInputException bad) =>
        bad.Diagnostics.Count(finding => finding.Severity == Severity.Error) is var count and not 1 ? $"{count} errors" : "1 error";

    private static FailureReport Unexpected(Exception error, CommandContext context)
    {
        if (context.Settings.Verbose)
        {
            context.Output.Notes.WriteLine(error.ToString(), Style.Plain);
        }

        return For(FailureReason.Unknown, $"unexpected: {error.Message.ReplaceLineEndings(" ")} ({error.GetType().Name})") with
        {
            LogFile = CrashLog.Write(error, context),
            Hint = context.Settings.Verbose ? null : "this is a defect in Slipway; the log has the details, and -v prints them",
        };
    }

    /// <summary>
    /// Returns the path of a spec file that was passed without -f, or null. Skips commands with positional arguments, which may not read a
    /// spec at all.
    /// </summary>
    private static string? FindStraySpec(ParseResult parsed) =>
        parsed.CommandResult.Command is SlipwayCommand { Arguments.Count: 0 }
        && parsed.UnmatchedTokens is [[not '-', ..]] or ["-c" or "--config", _]
        && Path.GetExtension(parsed.UnmatchedTokens[^1]) is ".yaml" or ".yml"
            ? parsed.UnmatchedTokens[^1]
            : null;

    private static string CommandPath(ParseResult parsed)
    {
        var names = new List<string>();
        for (var result = parsed.CommandResult; result is not null; result = result.Parent as System.CommandLine.Parsing.CommandResult)
        {
            names.Insert(0, result.Command is RootCommand ? "slipway" : result.Command.Name);
        }

        return string.Join(' ', names);
    }
}

/// <summary>Writes the stack trace of an unexpected error to a file (mode 0600).</summary>
internal static class CrashLog
{
    /// <summary>Writes the log and returns its path, or null if no location was writable.</summary>
    public static string? Write(Exception error, CommandContext context)
    {
        var time = context.Environment.Time.GetUtcNow();
        var name = string.Create(CultureInfo.InvariantCulture, $"crash-{time:yyyyMMdd-HHmmss}-{Environment.ProcessId}.log");
        var text = new StringBuilder()
            .AppendLine(CultureInfo.InvariantCulture, $"slipway {BuildInfo.Version} {time:O}")
            .AppendLine(string.Join(' ', context.Parsed.Tokens.Select(token => token.Value)))
            .AppendLine(error.ToString())
            .ToString();
        foreach (
            var folder in (Func<string>[])[() => InStateFolder(context), () => Directory.CreateTempSubdirectory("slipway-crash-").FullName]
        )
        {
            try
            {
                var path = Path.Combine(folder(), name);
                SecretFiles.Replace(path, new Sensitive(PlainText.Escape(context.Output.Redactor.Redact(text))));
                return path;
            }
            catch (Exception failure) when (failure is SlipwayException or IOException or UnauthorizedAccessException)
            {
                // Try the next folder: a full or read-only state folder must not hide the error itself.
            }
        }

        return null;
    }

    private static string InStateFolder(CommandContext context)
    {
        var folder = Path.Combine(StateFolders.Find(context).Path, "logs");
        FolderOwner.ThrowIfNotPrivate(folder);
        return folder;
    }
}
