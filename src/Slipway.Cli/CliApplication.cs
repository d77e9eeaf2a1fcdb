using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Slipway.Cli.Commands;
using Slipway.Cli.Commands.Checks;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Commands.Nodes;
using Slipway.Cli.Commands.Recovery;
using Slipway.Cli.Completion;
using Slipway.Cli.Failures;
using Slipway.Cli.Output;
using Slipway.Cli.Reporting;
using Slipway.Core.Failures;
using Slipway.Core.Ports;

namespace Slipway.Cli;

/// <summary>Parses a command line, runs the command and returns the exit code.</summary>
/// <param name="rehearse">
/// The 'rehearse' command, which runs commands against simulated machines. Passed to <see cref="CommandTree.Build"/>.
/// </param>
public sealed class CliApplication(CliEnvironment environment, SlipwayCommand? rehearse = null)
{
    /// <summary>The time that a command has to stop cleanly after Ctrl-C or SIGTERM.</summary>
    private static readonly TimeSpan s_stopTimeout = TimeSpan.FromSeconds(20);

    private readonly GlobalOptions _globals = new();

    public RootCommand Root { get; } = CommandTree.Build(rehearse);

    public async Task<int> RunAsync(IReadOnlyList<string> args, CancellationToken cancellationToken = default)
    {
        Prepare();
        // Patches are given as @file; the parser must not read that as a response file.
        var configuration = new ParserConfiguration { ResponseFileTokenReplacer = null };
        if (args is ["help", ..])
        {
            args = RewriteHelpCommand(args, configuration);
        }

        var parsed = Root.Parse(args, configuration);
        if (parsed.Errors.Count > 0)
        {
            args = ForeignOptionHints.MoveTargetsLast(args);
            parsed = Root.Parse(args, configuration);
        }

        if (parsed.CommandResult.Command is FollowCommand logs)
        {
            parsed = Root.Parse(logs.ExpandFollow(args, environment.WorkingFolder), configuration);
        }

        if (MeantCommand(parsed) is RehearsalCommand rehearsal)
        {
            rehearsal.TryStart(args);
        }

        if (IsUsageError(parsed))
        {
            using var output = new CliOutput(environment, GlobalSettings.FromBroken(args, environment), new Redactor());
            var report = FailureReport.OfUsage(parsed);
            return (report with { Hint = new ForeignOptionHints(parsed, environment.WorkingFolder).Suggest() ?? report.Hint }).Write(
                output
            );
        }

        var invocation = new InvocationConfiguration
        {
            Output = environment.Out,
            Error = environment.Error,
            EnableDefaultExceptionHandler = false,
            // StopSignals handles Ctrl-C, because the library's handler fails on a second signal.
            ProcessTerminationTimeout = null,
        };
        using var signals = new StopSignals(s_stopTimeout, cancellationToken);
        try
        {
            var exitCode = await parsed.InvokeAsync(invocation, signals.Token);
            if (FindGuessInHelpRequest(parsed) is { } guess)
            {
                using var output = new CliOutput(environment, GlobalSettings.FromBroken(args, environment), new Redactor());
                output.Hint($"{guess.Problem}; {guess.Hint}");
            }

            return exitCode;
        }
        catch (IOException error) when (FailureReport.IsFullDisk(error))
        {
            // Help, version and completion output bypasses a command's error handling, so handle a full disk here.
            using var output = new CliOutput(environment, GlobalSettings.FromBroken(args, environment), new Redactor());
            return FailureReport.FromFullDisk(error).Write(output);
        }
    }

    /// <summary>Turns 'help COMMAND' into 'COMMAND --help'.</summary>
    private string[] RewriteHelpCommand(IReadOnlyList<string> args, ParserConfiguration configuration)
    {
        string[] command = [.. args.Skip(1).TakeWhile(word => !word.StartsWith('-'))];
        var isUnknown = Root.Parse(command, configuration) is { UnmatchedTokens.Count: > 0, CommandResult.Command: not SlipwayCommand };
        // An unknown command is left as it is, so that it gets its usual error and suggestion.
        return isUnknown ? command : [.. command, "--help"];
    }

    private static bool IsUsageError(ParseResult parsed)
    {
        if (parsed.Action is ParseErrorAction)
        {
            return true;
        }

        if (FindGuessInHelpRequest(parsed) is { } guess && CommandGuesses.RejectsHelp(parsed.CommandResult.Command, guess.Word))
        {
            return true;
        }

        var runsCommand = parsed.Action == parsed.CommandResult.Command.Action;
        return runsCommand && MistypedOption.Find(parsed) is not null;
    }

    /// <summary>
    /// If help was requested for a command that Slipway has under another name, returns the suggestion for it; otherwise null.
    /// </summary>
    private static CommandGuess? FindGuessInHelpRequest(ParseResult parsed) =>
        parsed.Action is HelpPage ? CommandGuesses.Find(parsed) : null;

    /// <summary>Returns the command that is being run or, during shell completion, being completed.</summary>
    private static Command MeantCommand(ParseResult parsed) =>
        (parsed.Action is SuggestAction suggest ? suggest.Parse(parsed) : parsed).CommandResult.Command;

    private void Prepare()
    {
        _globals.AddTo(Root);
        var help = Root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpPage(environment.OutIsTerminal ? environment.Size.Width : TextWrapping.Unlimited);
        Bind(Root, help.Action);
        var suggest = Root.Directives.OfType<SuggestDirective>().Single();
        suggest.Action = new SuggestAction(suggest);
    }

    private void Bind(Command command, CommandLineAction help)
    {
        switch (command)
        {
            case SlipwayCommand own:
                own.SetAction((parsed, cancellationToken) => RunAsync(own, parsed, cancellationToken));
                break;
            default:
                command.SetAction(parsed => ((SynchronousCommandLineAction)help).Invoke(parsed));
                break;
        }

        foreach (var subcommand in command.Subcommands)
        {
            Bind(subcommand, help);
        }
    }

    private async Task<int> RunAsync(SlipwayCommand command, ParseResult parsed, CancellationToken cancellationToken)
    {
        var settings = GlobalSettings.From(parsed, _globals, environment);
        // With --progress json, standard output is a stream of documents. The result is then not buffered, so that an error remains the
        // last line.
        using var output = new CliOutput(environment, settings, new Redactor()) { HoldsResult = settings.Progress != ProgressMode.Json };
        output.Warnings.DefersFindings = command.ShowsPlan;
        var context = new CommandContext(parsed, settings, output, environment);
        SimulationWatch.Start(() => output.Message("note: ", "yellow", SimulationMark.Note));
        var exitCode = await ExecuteAsync(command, context, cancellationToken);
        // Warn about a missing secrets file. The command then used throwaway secrets, so its error wrongly blames certificates or nodes.
        // The commands excluded here report the missing file themselves.
        if (
            exitCode is ExitCodes.Unreachable or ExitCodes.Unsafe
            && command is not (UpCommand or ReadOnlyCommand or DoctorCommand or EtcdRestoreCommand)
            && context.SecretsPath is { } path
            && !File.Exists(path)
        )
        {
            output.Warn($"{path} does not exist, so Slipway cannot authenticate to an installed cluster; {MissingSecrets.StepUnlessNew}");
        }

        return exitCode;
    }

    private async Task<int> ExecuteAsync(SlipwayCommand command, CommandContext context, CancellationToken cancellationToken)
    {
        try
        {
            var exitCode = await command.ExecuteAsync(context, cancellationToken);
            context.Output.FlushResult();
            return exitCode;
        }
#pragma warning disable CA1031 // Last catch of the process: print one line and write a log instead of crashing.
        catch (Exception error)
#pragma warning restore CA1031
        {
            var report = FailureReport.Create(error, context, cancellationToken);
            environment.Printed(report);
            return report.Write(context.Output);
        }
    }
}
