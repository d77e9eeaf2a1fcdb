using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Core.Operating;
using Slipway.Core.Spec;

namespace Slipway.Cli.Commands.Nodes;

/// <summary>Base of the commands that take nodes out of a cluster, with their common options.</summary>
internal abstract class NodeRemovalCommandBase : OperationCommand
{
    private readonly DrainFlags _drain = new();

    private readonly WindowFlag _windows = new();

    /// <summary>The --switched-off option. Only the commands that can remove a dead machine add it.</summary>
    protected Option<bool> SwitchedOff { get; } =
        new("--switched-off") { Description = "confirm that a validator's failed machine is powered off; --yes does not confirm this" };

    protected NodeRemovalCommandBase(string name, string description)
        : base(name, description) => AddOptions([.. _drain.All, _windows.Option]);

    /// <summary>True if the operator accepts a network change that cannot be tested and may make the node unreachable.</summary>
    protected virtual bool AllowsUntestedNetwork(CommandContext context) => false;

    /// <summary>Opens the cluster with the drain and window options, and runs the operation, or prints its plan in a dry run.</summary>
    protected async Task<int> RunAsync(
        CommandContext context,
        SpecInput input,
        Func<ClusterSpec, Operation> createOperation,
        CancellationToken cancellationToken
    )
    {
        await using var session = ClusterSession.Open(context, input);
        var options = session.Options with { Drain = _drain.Read(context), MayLoseNodes = AllowsUntestedNetwork(context) };
        session.Options = _windows.Into(options, context);
        await RunAsync(context, session, createOperation(session.Spec), cancellationToken);
        return ExitCodes.Ok;
    }
}
