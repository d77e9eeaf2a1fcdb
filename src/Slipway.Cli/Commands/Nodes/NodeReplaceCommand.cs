using System.CommandLine;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Operating;
using Slipway.Core.Spec;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class NodeReplaceCommand : NodeRemovalCommandBase
{
    private readonly NodeChoice _node;

    private readonly Option<string?> _with = new("--with")
    {
        Description = "address of the replacement machine, which must be in maintenance mode (default: the node's current address)",
        HelpName = "10.0.0.14",
    };

    private readonly TrustedFingerprints _trusted = new();

    public NodeReplaceCommand()
        : base("replace", "Replace a node's failed machine with a new one. Works for workers and control planes")
    {
        _node = NodeChoice.One(this, "the failed node; the replacement machine gets its name and role");
        AddOptions(_with, SwitchedOff, _trusted.Option);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway node replace cp2 --with 10.0.0.14", "replace the failed cp2 with the machine in maintenance mode at 10.0.0.14"),
        new("slipway node replace worker2", "replace worker2 with a new machine that has the same address"),
        new("slipway node replace worker2 --with 10.0.0.25", "if worker2's own machine has moved to 10.0.0.25, only update its address"),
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
