using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Editing;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class NodeRemoveCommand : LeavingCommand
{
    private readonly Argument<string[]> _names = new("name")
    {
        Description = "nodes to remove, one after the other",
        Arity = ArgumentArity.OneOrMore,
    };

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
        Arguments.Add(_names);
        AddOptions(_dead, SwitchedOff);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway node remove w2 --dry-run", "show what would happen, and which disks would be wiped or kept"),
        new("slipway node remove w2", "the machine is blank afterwards, in maintenance mode"),
        new("slipway node remove w2 --dead", "the machine burnt down"),
        new("slipway node remove cp4 cp5", "shrink from five control planes to three"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        await using var before = ClusterSession.Open(context, input);
        var readOnly = before.ReadOnlyContext();
        var nodes = new List<NodeSpec>();
        foreach (var name in context.Get(_names)!.Distinct())
        {
            nodes.Add(
                await LeavingRun.FindNodeAsync(readOnly, name, cancellationToken)
                    ?? throw TextFiles.Bad(
                        "NAME",
                        $"{name} is neither in the spec nor in the cluster",
                        $"one of {string.Join(", ", before.Spec.Nodes.Select(known => known.Name).Take(20))}",
                        "if an interrupted run removed it already, 'slipway up' does what is left"
                    )
            );
        }

        var known = nodes.Where(before.Spec.Nodes.Contains).ToList();
        ThrowIfEven(before.Spec, known);
        var names = string.Join(", ", known.Select(node => node.Name));
        var text = known.Count == 0 ? input.Text : NodeStanzas.Without(input.File, input.Text, [.. known.Select(node => node.Name)]);
        var edit =
            known.Count > 0 && text is not null && context.Settings.File != TextFiles.StandardInput
                ? new SpecEdit(context.FullPath(input.File), input.Text, text, $"delete {names} under nodes")
                : null;
        if (known.Count > 0 && edit is null)
        {
            context.Output.Warn($"{input.File} cannot be edited here: delete {names} under nodes yourself when this command has ended");
        }

        return await RunAsync(
            context,
            before,
            input with
            {
                Place = spec => spec with { Nodes = [.. spec.Nodes.Where(node => known.TrueForAll(other => other.Name != node.Name))] },
            },
            new LeavingRun(
                [.. nodes.Select(node => new Departure(node) { IsDead = context.Get(_dead), IsRemoved = true })],
                GoesOn: true,
                edit
            ),
            cancellationToken
        );
    }

    private static void ThrowIfEven(ClusterSpec spec, IReadOnlyList<NodeSpec> leaving)
    {
        var (left, gone) = (spec.ControlPlanes.Except(leaving).Count(), leaving.Where(node => node.Role == NodeRole.ControlPlane).ToList());
        if (gone.Count > 0 && left % 2 == 0)
        {
            throw TextFiles.Bad(
                "NAME",
                $"{left} control planes would be left",
                "an odd number",
                $"let another machine take its place ('slipway node replace {gone[0].Name}'), or remove two control planes in one command"
            );
        }
    }
}
