using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Operating;
using Slipway.Core.Preparing;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Validators;

internal sealed class ValidatorSwitchCommand : OperationCommand
{
    private readonly Argument<string?> _name = new("validator")
    {
        Description = "name of the validator or of one of its nodes; optional if only one validator votes",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _to = new("--to")
    {
        Description = "the node that gets the identity (default: the spare)",
        HelpName = "node",
    };

    private readonly Option<bool> _switchedOff = new("--switched-off")
    {
        Description = "confirm that you have powered off the machine of the unreachable holder",
    };

    private readonly Option<bool> _skipWindow = new("--skip-restart-window")
    {
        Description = "wait only until the next leader slot is at least 24 slots away, instead of 48; the validator may miss blocks",
    };

    public ValidatorSwitchCommand()
        : base(
            "switch",
            "Move a validator's staked identity and vote history to its spare node. The switch happens between leader slots. The node that "
                + "has the identity is called the holder"
        )
    {
        Arguments.Add(_name);
        AddOptions(_to, _switchedOff, _skipWindow);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway validator switch", "switch to the spare, or finish an interrupted switch"),
        new("slipway validator switch main --to worker2 --yes", "switch in a script; does nothing if worker2 is already the holder"),
        new("slipway validator switch main --switched-off", "switch after the holder's machine has failed and is powered off"),
    ];

    protected override bool IsRescue => true;

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        List<Diagnostic> unread = [];
        await using var session = await ClusterSession.OpenForRescueAsync(context, unread, cancellationToken);
        var validator = Choose(session.Spec, context.Get(_name));
        var to = context.Get(_to);
        if (to is not null && !validator.Nodes.Contains(to))
        {
            throw TextFiles.Bad(
                _to.Name,
                $"'{PlainText.Escape(to)}' is not a node of {validator.Name}",
                string.Join(" or ", validator.Nodes)
            );
        }

        // The switch verifies that the machine is really off, so the spec must provide the addresses of all the validator's nodes.
        if (context.Get(_switchedOff) && validator.Nodes.Except(session.Spec.Nodes.Select(node => node.Name)).Any())
        {
            SpecFolder.ThrowIfErrors(unread);
        }

        var drain = session.Options.Drain;
        session.Options = session.Options with
        {
            Drain = drain with { RestartWindow = drain.RestartWindow with { Skip = context.Get(_skipWindow) } },
        };
        await RunAsync(context, session, IdentityOperations.Switch(validator, to, context.Get(_switchedOff)), cancellationToken);
        return ExitCodes.Ok;
    }

    private static ValidatorSpec Choose(ClusterSpec spec, string? name)
    {
        List<ValidatorSpec> voting = [.. spec.Validators.Where(validator => validator.VoteAccount is not null)];
        if (name is not null)
        {
            name = ValidatorNames.Find(spec, name, "VALIDATOR")?.Name ?? name;
        }

        if (voting.Count == 0)
        {
            throw TextFiles.Bad("VALIDATOR", "the spec has no validator that votes", "an entry with voteAccount under validators");
        }

        var expected = string.Join(" or ", voting.Select(validator => validator.Name));
        if (name is null)
        {
            return voting is [var only] ? only : throw TextFiles.Bad("VALIDATOR", "several validators vote", expected);
        }

        return voting.Find(validator => validator.Name == name)
            ?? throw TextFiles.Bad("VALIDATOR", $"no validator that votes is named '{PlainText.Escape(name)}'", expected);
    }
}

internal sealed class ValidatorRemoveCommand : OperationCommand
{
    private readonly Argument<string> _name = new("validator")
    {
        Description = "name that the validator had in the spec, or the name of one of its nodes",
    };

    public ValidatorRemoveCommand()
        : base(
            "remove",
            "Delete a validator that you have removed from the spec. The validator releases its identity, and its pods are deleted"
        ) => Arguments.Add(_name);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway validator remove main --dry-run", "show what would be deleted"),
        new("slipway validator remove main", "delete the validator before you use its identity elsewhere"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        var name = context.Get(_name)!;
        if (session.Spec.Validators.Any(validator => validator.Name == name))
        {
            throw TextFiles.Bad("VALIDATOR", $"{name} is still in the spec, and 'slipway up' would start it again", "a spec without it");
        }

        await RunAsync(context, session, ValidatorRemoval.Create(PlainText.Escape(name)), cancellationToken);
        return ExitCodes.Ok;
    }
}
