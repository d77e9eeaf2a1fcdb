using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Nodes;

/// <summary>
/// The nodes that a command is about, by their names in the spec. A command that disturbs nodes never takes all of them unasked.
/// </summary>
internal sealed class NodeChoice
{
    private readonly Argument<string[]> _nodes;

    private readonly Option<bool> _all = new("--all") { Description = "all nodes of the spec" };

    private readonly bool _mustName;

    private NodeChoice(Command command, bool mustName, bool hasAll)
    {
        _mustName = mustName;
        _nodes = new Argument<string[]>("node")
        {
            Description = mustName ? "names of nodes in the spec" : "names of nodes in the spec (default: all)",
            Arity = ArgumentArity.ZeroOrMore,
        };
        command.Arguments.Add(_nodes);
        if (hasAll)
        {
            command.Options.Add(_all);
        }
    }

    /// <summary>For commands that only look.</summary>
    public static NodeChoice Reading(Command command) => new(command, mustName: false, hasAll: false);

    /// <summary>For commands that disturb nodes.</summary>
    public static NodeChoice Disturbing(Command command) => new(command, mustName: true, hasAll: true);

    /// <summary>For commands that do either.</summary>
    public static NodeChoice Either(Command command) => new(command, mustName: false, hasAll: true);

    /// <exception cref="BadInputException">No node is named, or one that the spec does not have.</exception>
    public IReadOnlyList<NodeSpec> Select(CommandContext context, ClusterSession session, bool mustName = false)
    {
        var (names, all) = (context.Get(_nodes) ?? [], (_mustName || mustName) && context.Get(_all));
        if ((_mustName || mustName) && names.Length > 0 == all)
        {
            throw TextFiles.Bad(
                "node",
                all ? "name nodes or say --all, not both" : "no node is named",
                "names of nodes in the spec, or --all"
            );
        }

        return ChosenNodes.Select(session.Spec, session.Spec.Nodes, names, "node");
    }
}
