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

    private readonly Option<bool> _reboot = new("--reboot")
    {
        Description = "reboot the machines into maintenance mode instead of powering them off; anyone can then configure them",
    };

    public NodeRemoveCommand()
        : base(
            "remove",
            "Remove nodes from the cluster. Drains each node, removes it from etcd, wipes and powers off its machine, and deletes its "
                + "Node object. Then updates the spec and the network policies. Refuses a node that a validator in the spec uses"
        )
    {
        _nodes = NodeChoice.Some(this, "nodes to remove, one at a time");
        AddOptions(_reboot, _dead, SwitchedOff);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway node remove worker2 --dry-run", "show what would happen, and which disks would be wiped or kept"),
        new("slipway node remove worker2", "remove a worker, and power off its machine"),
        new("slipway node remove worker2 --reboot", "remove a worker, and keep its machine in maintenance mode for 'slipway node add'"),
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
            return NodeOperations.Remove(
                source,
                names,
                dead: context.Get(_dead),
                switchedOff: context.Get(SwitchedOff),
                reboots: context.Get(_reboot)
            );
        }
    }
}
