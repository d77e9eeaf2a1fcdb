using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Layouts;
using Slipway.Core.Spec;

namespace Slipway.Cli.Commands;

/// <summary>
/// The repeatable <c>--node</c> option, which limits a command to some nodes. Accepts names, addresses and comma-separated lists.
/// </summary>
internal sealed class NodesOption : Option<string[]>
{
    public NodesOption(string description = "only these nodes (default: all)")
        : base("--node", "-n", "--nodes")
    {
        Description = description;
        HelpName = "name|address,…";
    }

    /// <summary>
    /// Creates the option for a command that always covers the whole cluster. There, the option only gives the addresses to connect to.
    /// </summary>
    public static NodesOption ForFinding() =>
        new("without a spec, find the cluster at these addresses (default: those in the talosconfig)");

    /// <summary>The nodes that were named, or else all.</summary>
    public IReadOnlyList<NodeSpec> Select(CommandContext context, ClusterSpec spec) =>
        ChosenNodes.Select(spec, spec.Nodes, context.Get(this) ?? []);

    /// <summary>Returns a copy of the session in which a run changes only the named nodes.</summary>
    public ClusterSession Limit(CommandContext context, ClusterSession session) =>
        context.Get(this) is [_, ..]
            ? session with
            {
                Desired = session.Desired with { Scope = Select(context, session.Spec).Select(node => node.Name).ToHashSet() },
            }
            : session;

    /// <summary>The nodes that were named, or else those with the XDP filter.</summary>
    public IReadOnlyList<NodeSpec> SelectFiltered(CommandContext context, ClusterSpec spec) =>
        ChosenNodes.Select(spec, [.. spec.Nodes.Where(node => AgentConfigJson.IsWanted(spec, node))], context.Get(this) ?? []);
}
