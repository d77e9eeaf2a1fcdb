using System.CommandLine;
using System.CommandLine.Invocation;
using System.Runtime.InteropServices;
using Slipway.Agent.Affinity;
using Slipway.Agent.Configuration;
using Slipway.Agent.Files;
using Slipway.Agent.Filtering;
using Slipway.Agent.Running;
using Slipway.Xdp.Attaching;
using Slipway.Xdp.Failures;

namespace Slipway.Agent.Commands;

/// <summary>The command line of the agent.</summary>
internal sealed class AgentApplication(TextWriter output, TextWriter errors)
{
    private static readonly AgentPaths s_defaults = new();

    private readonly Option<string> _config = Path("--config", "FILE", "Configuration file", s_defaults.Config);
    private readonly Option<string> _object = Path("--object", "FILE", "Compiled filter", s_defaults.Object);
    private readonly Option<string> _pins = Path("--pins", "FOLDER", "Folder on bpffs for pinned programs and maps", s_defaults.Pins);
    private readonly Option<string> _state = Path("--state", "FOLDER", "Folder for files that outlive a reboot", s_defaults.State);
    private readonly Option<string> _status = Path("--status", "FOLDER", "Folder with the agent's status files", new StatusConfig().Folder);
    private readonly Option<string> _format = Path("--output", "FORMAT", "Output format: text or json", "text");

    public async Task<int> RunAsync(IReadOnlyList<string> line, CancellationToken cancellationToken)
    {
        var parsed = Commands().Parse(line, new ParserConfiguration { ResponseFileTokenReplacer = null });
        if (parsed.Action is ParseErrorAction)
        {
            await errors.WriteLineAsync($"xdp-agent: {parsed.Errors[0].Message}\nTry: xdp-agent --help", CancellationToken.None);
            return 2;
        }

        try
        {
            var invocation = new InvocationConfiguration
            {
                Output = output,
                Error = errors,
                EnableDefaultExceptionHandler = false,
                // Only `run` handles signals.
                ProcessTerminationTimeout = null,
            };
            return await parsed.InvokeAsync(invocation, cancellationToken);
        }
        catch (Exception failure) when (failure is XdpException or IOException or UnauthorizedAccessException)
        {
            await errors.WriteLineAsync($"xdp-agent: {failure.Message}", CancellationToken.None);
            return 1;
        }
    }

    internal RootCommand Commands()
    {
        _format.Aliases.Add("-o");
        _format.AcceptOnlyFromAmong("text", "json");
        var run = new Command("run", "Load the filter, attach it and keep it up to date until a signal arrives");
        run.SetAction((parsed, cancellationToken) => RunAgentAsync(Context(parsed), cancellationToken));
        var packet = new Argument<string?>("PACKET") { Description = "A frame from its destination MAC on, as hex digits" };
        var file = new Argument<string?>("FILE") { Description = "Another configuration file", Arity = ArgumentArity.ZeroOrOne };
        return new RootCommand(
            "XDP filter for Solana validators on this node.\n\n"
                + "Exit codes: 0 success, 1 failure, 2 wrong command line, 4 a problem on this node"
        )
        {
            _config,
            _object,
            _pins,
            _state,
            _status,
            _format,
            run,
            Command("status", "Show the state of the filter, from the running agent's status file", StatusCommand.Run),
            Command("counters", "Show packets by role, group, verdict and reason", CountersCommand.Run),
            Command("explain", "Explain why a packet would be passed or dropped", ExplainCommand.Run, packet),
            Command("check", "Check the configuration file and list every finding with its line", Check, file),
            Command("test", "Let the kernel verify each program of the filter, without attaching it", TestCommand.Run),
            Command("detach", "Detach the filter from every interface, in every network namespace", Detach),
            Command("undo-affinity", "Restore the CPUs that interrupts and queues had", UndoAffinity),
            Command("version", "Show the version", context => Print(context, AgentPaths.Version)),
        };
    }

    private static Option<string> Path(string name, string value, string description, string fallback) =>
        new(name)
        {
            Description = description,
            HelpName = value,
            DefaultValueFactory = _ => fallback,
            Recursive = true,
        };

    private Command Command(string name, string description, Func<CommandContext, int> run, Argument<string?>? argument = null)
    {
        var command = new Command(name, description);
        if (argument is not null)
        {
            command.Arguments.Add(argument);
        }

        command.SetAction(parsed => run(Context(parsed) with { Argument = argument is null ? null : parsed.GetValue(argument) }));
        return command;
    }

    private CommandContext Context(ParseResult parsed) =>
        new(
            new AgentPaths
            {
                Config = parsed.GetValue(_config)!,
                Object = parsed.GetValue(_object)!,
                Pins = parsed.GetValue(_pins)!,
                State = parsed.GetValue(_state)!,
            },
            parsed.GetValue(_status)!,
            parsed.GetValue(_format) == "json",
            null,
            output,
            errors
        );

    /// <summary>
    /// Runs the agent until a signal arrives, then exits with code 0. The agent must not exit for any other reason, because the node's boot
    /// waits for this service.
    /// </summary>
    private static async Task<int> RunAgentAsync(CommandContext context, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            end.Cancel();
        }

        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        var dataplane = new KernelDataplane(context.Paths.Object, context.Paths.Pins);
        await using var loop = new AgentLoop(
            context.Paths,
            dataplane,
            HostAddresses.List,
            SystemFolders.Real,
            context.Errors.WriteLine,
            TimeProvider.System
        );
        await loop.RunAsync(end.Token);
        return 0;
    }

    private static int Check(CommandContext context)
    {
        var path = context.Argument ?? context.Paths.Config;
        var result = ConfigReader.Read(BoundedFile.Read(path, ConfigText.LargestFile));
        foreach (var finding in result.Findings.Concat(result.Warnings))
        {
            context.Output.WriteLine(finding.In(path));
        }

        return result.Config is { } config ? Print(context, $"{path}: valid, mode {EnumNames.Format(config.Mode)}") : 1;
    }

    private static int Detach(CommandContext context)
    {
        try
        {
            return Print(context, NodeFilter.DetachAll(context.Paths.Pins) ? "detached" : "nothing was attached");
        }
        catch (XdpException locked) when (locked.Reason == XdpFailureReason.Locked)
        {
            context.Errors.WriteLine(
                "xdp-agent: an agent is running, and would attach the filter again at once: stop it first, or set \"mode\": \"off\" "
                    + "in its configuration"
            );
            return 1;
        }
    }

    private static int UndoAffinity(CommandContext context)
    {
        var outcomes = new AffinityKeeper(context.Paths.AffinityMemory).Undo();
        Print(context, outcomes.Count == 0 ? "nothing was changed" : string.Join('\n', outcomes.Select(outcome => outcome.Text)));
        return outcomes.Any(outcome => outcome.Problem is not null) ? 1 : 0;
    }

    private static int Print(CommandContext context, string text)
    {
        context.Output.WriteLine(text);
        return 0;
    }
}
