using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Operating;
using Slipway.Core.Spec;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class NodeReplaceCommand : LeavingCommand
{
    private readonly NodeChoice _node;

    private readonly Option<string?> _with = new("--with")
    {
        Description = "address of the other machine, which is in maintenance mode (default: the address of the dead one)",
        HelpName = "10.0.0.14",
    };

    private readonly TrustedFingerprints _trusted = new();

    public NodeReplaceCommand()
        : base("replace", "Let another machine take the place of a dead one, control planes included")
    {
        _node = NodeChoice.One(this, "the dead node, whose name and role the other machine takes");
        AddOptions(_with, SwitchedOff, _trusted.Option);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway node replace cp2 --with 10.0.0.14", "cp2 is dead; the blank machine at 10.0.0.14 becomes cp2"),
        new("slipway node replace worker2", "a new machine has the dead one's address"),
        new("slipway node replace worker2 --with 10.0.0.25", "worker2 itself runs at 10.0.0.25 now; only its address changes"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var newAddress = context.Get(_with) is { } text ? ReadAddress(text) : null;
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        // A fingerprint belongs to the new machine, so it applies only to the spec that the operation edits.
        var source = ClusterSession.Source(context, input with { Place = spec => _trusted.Into(spec, context) });
        return await RunAsync(context, input, CreateOperation, cancellationToken);

        Operation CreateOperation(ClusterSpec spec)
        {
            var name = _node.SelectName(context, spec);
            return NodeOperations.Replace(source, name, newAddress, context.Get(SwitchedOff), context.Get(_trusted.Option));
        }
    }

    private static string ReadAddress(string text) =>
        NodeRange.Expand(text) is [var address]
            ? address
            : throw TextFiles.Bad("--with", $"'{text}' is more than one machine", "one address");
}
