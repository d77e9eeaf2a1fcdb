using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Commands.Nodes;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Cli.Reporting;
using Slipway.Core.Operating;
using Slipway.Core.Preparing;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Validators;

/// <summary>Base class of the commands that stop a validator, work on its disks or start it. They need no machine configs.</summary>
internal abstract class ValidatorMaintenanceCommand(string name, string description) : OperationCommand(name, description)
{
    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        List<Diagnostic> unread = [];
        await using var session = await ClusterSession.OpenForRescueAsync(context, unread, cancellationToken);
        SpecFolder.ThrowIfErrors(unread);
        await RunAsync(context, session, Prepare(context, session), cancellationToken);
        return ExitCodes.Ok;
    }

    /// <summary>Applies the command-line flags to the session's options, and returns the operation to run.</summary>
    protected abstract Operation Prepare(CommandContext context, ClusterSession session);
}

internal sealed class ValidatorStopCommand : ValidatorMaintenanceCommand
{
    private readonly NodeChoice _nodes;

    private readonly WindowFlag _windows = new();

    private readonly Option<bool> _skipWindow = new("--skip-restart-window")
    {
        Description =
            "before moving the identity, wait only until the next leader slot is at least 24 slots away, instead of 48; the "
            + "validator may miss blocks",
    };

    public ValidatorStopCommand()
        : base(
            "stop",
            "Stop a validator, or one of its nodes, until 'slipway validator start'. If you stop only the holder, "
                + "the staked identity first moves to the running spare"
        )
    {
        _nodes = NodeChoice.Disturbing(this).OrValidators();
        AddOptions(_skipWindow, _windows.Option);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway validator stop worker1", "stop one node; the other node votes in the meantime"),
        new("slipway validator stop main", "stop all of the validator's nodes; it stops voting"),
    ];

    protected override Operation Prepare(CommandContext context, ClusterSession session)
    {
        var drain = session.Options.Drain;
        drain = drain with { RestartWindow = drain.RestartWindow with { Skip = context.Get(_skipWindow) } };
        session.Options = _windows.Into(session.Options with { Drain = drain }, context);
        return WorkOperations.Stop(_nodes.Select(context, session));
    }
}

internal sealed class ValidatorStartCommand : ValidatorMaintenanceCommand
{
    private readonly NodeChoice _nodes;

    private readonly Option<bool> _skipCatchUp = new("--skip-catch-up")
    {
        Description = "do not wait until the validator has caught up, unless it must catch up to get the staked identity back",
    };

    public ValidatorStartCommand()
        : base("start", "Start a stopped validator, and wait until it has caught up")
    {
        _nodes = NodeChoice.Disturbing(this).OrValidators();
        AddOptions(_skipCatchUp);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway validator start worker1", "start one node"),
        new("slipway validator start main", "start all of the validator's nodes; it resumes voting"),
    ];

    protected override Operation Prepare(CommandContext context, ClusterSession session)
    {
        var drain = session.Options.Drain;
        drain = drain with { RestartWindow = drain.RestartWindow with { SkipCatchUp = context.Get(_skipCatchUp) } };
        session.Options = session.Options with { Drain = drain };
        return WorkOperations.Start(_nodes.Select(context, session));
    }
}

internal sealed class ValidatorEmptyCommand : ValidatorMaintenanceCommand
{
    private readonly NodeChoice _nodes;

    public ValidatorEmptyCommand()
        : base("empty", "Delete the ledger, accounts and snapshots of a stopped validator. Its keys and vote history are kept") =>
        _nodes = NodeChoice.Some(this, "names or addresses of nodes").OrValidators();

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway validator empty worker1 --dry-run", "show the directories that would be emptied"),
        new("slipway validator empty main", "empty all of the validator's nodes before they join another Solana cluster"),
    ];

    protected override Operation Prepare(CommandContext context, ClusterSession session) =>
        WorkOperations.Empty(ChosenNodes.Select(session.Spec, [], [.. _nodes.SelectNames(context, session.Spec)], "node"));
}

internal sealed class ValidatorRunCommand : ValidatorMaintenanceCommand
{
    private readonly Argument<string> _node = new("node") { Description = "a node, or a validator that has only one node" };

    private readonly Argument<string[]> _command = new("program")
    {
        Description = "after '--': a program in the validator's image, and its arguments; they are not passed through a shell",
        Arity = ArgumentArity.OneOrMore,
    };

    public ValidatorRunCommand()
        : base(
            "run",
            "Run a program on the disks of a stopped validator. The program has no access to the validator's "
                + "keys. Exits with code 1 if the program fails"
        )
    {
        Arguments.Add(_node);
        Arguments.Add(_command);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway validator run worker1 -- agave-ledger-tool -l /data/ledger bounds", "show the range of slots in the ledger"),
        new("slipway validator run worker1 --yes -- ls -l /data/ledger", "put Slipway's own options before '--'"),
    ];

    protected override bool PassesOutputOn => true;

    public override Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        // Require '--', or Slipway would consume options such as -o or --yes that are meant for the program.
        var after = context.Parsed.Tokens.SkipWhile(token => token.Value != "--").Skip(1).Select(token => token.Value);
        if (!after.SequenceEqual(context.Get(_command)!))
        {
            throw TextFiles.Bad("program", "one node must come before '--', and the program after it", "NODE -- PROGRAM ARGUMENT...");
        }

        // The live view would draw over the program's output.
        var progress = context.Settings.Progress == ProgressMode.Auto ? ProgressMode.Plain : context.Settings.Progress;
        return base.ExecuteAsync(context with { Settings = context.Settings with { Progress = progress } }, cancellationToken);
    }

    protected override Operation Prepare(CommandContext context, ClusterSession session)
    {
        var name = ValidatorNames.ToNode(session.Spec, [context.Get(_node)!], "node");
        var isText = context.Settings is { Format: OutputFormat.Table, Progress: not ProgressMode.Json };
        return WorkOperations.Run(ChosenNodes.Select(session.Spec, [], [name], "node")[0], context.Get(_command)!, line =>
        {
            (isText ? context.Output.Result : context.Output.Notes).DataLine($"{line}");
            context.Output.Stream.Flush();
        });
    }
}
