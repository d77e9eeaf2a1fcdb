using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Core.Operating;
using Slipway.Core.Spec;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class NodeRemoveCommand : NodeRemovalCommandBase
{
    private readonly NodeChoice _nodes;

    private readonly Option<bool> _dead = new("--dead")
    {
        Description = "the machines are permanently lost: only remove their etcd members and Kubernetes objects",
    };

    public NodeRemoveCommand()
        : base(
            "remove",
            "Remove nodes from the cluster. Drains each node, removes it from etcd, wipes its machine, and deletes its Node object. "
                + "Then updates the spec and the network policies. Refuses a node that a validator in the spec uses"
        )
    {
        _nodes = NodeChoice.Some(this, "nodes to remove, one at a time");
        AddOptions(_dead, SwitchedOff);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway node remove worker2 --dry-run", "show what would happen, and which disks would be wiped or kept"),
        new("slipway node remove worker2", "remove a worker; its machine returns to maintenance mode"),
        new("slipway node remove worker2 --dead", "remove a worker whose machine is permanently lost"),
        new("slipway node remove cp4 cp5", "shrink from five control planes to three"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        var source = ClusterSession.Source(context, input);
        return await RunAsync(context, input, CreateOperation, cancellationToken);

        Operation CreateOperation(ClusterSpec spec)
        {
            var names = _nodes.SelectNames(context, spec);
            return NodeOperations.Remove(source, names, dead: context.Get(_dead), switchedOff: context.Get(SwitchedOff));
        }
    }
}
