using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Core.Operating;
using Slipway.Core.Spec;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class NodeRemoveCommand : LeavingCommand
{
    private readonly NodeChoice _nodes;

    private readonly Option<bool> _dead = new("--dead")
    {
        Description = "the machines are gone for good: only remove what is left of them in etcd and Kubernetes",
    };

    public NodeRemoveCommand()
        : base(
            "remove",
            "Take nodes out of the cluster: drain, leave etcd, wipe the machine, delete validator and node, update spec and policies"
        )
    {
        _nodes = NodeChoice.Some(this, "nodes to remove, one after the other");
        AddOptions(_dead, SwitchedOff);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway node remove worker2 --dry-run", "show what would happen, and which disks would be wiped or kept"),
        new("slipway node remove worker2", "the machine is blank afterwards, in maintenance mode"),
        new("slipway node remove worker2 --dead", "the machine burnt down"),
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
