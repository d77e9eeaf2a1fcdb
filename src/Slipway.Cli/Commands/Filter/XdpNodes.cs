using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Layouts;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Filter;

/// <summary>Selects the nodes for the 'xdp' commands.</summary>
internal sealed class XdpNodes
{
    private readonly NodesOption _nodes = new("only this node (name in the spec); repeatable (default: all nodes with the filter)");

    public XdpNodes(Command command) => command.Options.Add(_nodes);

    /// <exception cref="BadInputException">The node is not in the spec, or no node has the filter.</exception>
    public IReadOnlyList<NodeSpec> Select(CommandContext context, ClusterSession session)
    {
        var guarded = session.Spec.Nodes.Where(node => AgentConfigJson.IsWanted(session.Spec, node)).ToList();
        var chosen = ChosenNodes.Select(session.Spec, guarded, context.Get(_nodes) ?? []);
        return chosen.Count > 0
            ? chosen
            : throw TextFiles.Bad(
                context.Settings.File ?? GlobalOptions.DefaultFile,
                "no node in the spec has the filter enabled",
                "xdp.mode observe or enforce, and a node with a validator's profile",
                "use --node to check a node anyway"
            );
    }
}
