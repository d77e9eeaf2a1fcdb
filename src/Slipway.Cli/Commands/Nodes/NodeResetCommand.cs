using Slipway.Cli.Composition;
using Slipway.Core.Operating;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class NodeResetCommand : NodeRemovalCommandBase
{
    private readonly NodeChoice _node;

    public NodeResetCommand()
        : base(
            "reset",
            "Drain a node and reset it to maintenance mode. Wipes its machine config and EPHEMERAL partition, but keeps its data "
                + "disks. The node stays in the spec, and 'slipway up' reinstalls it"
        ) => _node = NodeChoice.One(this, "the node to reset");

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway node reset worker2", "reset a node for hardware work; it stays in maintenance mode until the next 'slipway up'"),
        new("slipway node reset worker2 --dry-run", "show which disks would be wiped or kept"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        return await RunAsync(context, input, spec => NodeOperations.Reset(_node.SelectName(context, spec)), cancellationToken);
    }
}
