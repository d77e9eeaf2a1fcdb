using Slipway.Cli.Composition;
using Slipway.Cli.Filter;
using Slipway.Cli.Input;
using Slipway.Core.Layouts;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Filter;

/// <summary>Base class of the commands that read the XDP filter's state from nodes.</summary>
internal abstract class XdpCommand : SlipwayCommand
{
    private readonly NodesOption _nodes = new("only these nodes (default: all nodes with the XDP filter)");

    private readonly TalosconfigOptions _talosconfig = TalosconfigOptions.ForReading();

    protected XdpCommand(string name, string description)
        : base(name, description) => AddOptions([_nodes, .. _talosconfig.All]);

    protected Task<ClusterSession> OpenAsync(CommandContext context, CancellationToken cancellationToken) =>
        _talosconfig.OpenSessionAsync(context, context.Get(_nodes), cancellationToken);

    protected IReadOnlyList<NodeSpec> Nodes(CommandContext context, ClusterSession session) =>
        _nodes.SelectFiltered(context, session.Spec) is { Count: > 0 } nodes ? nodes : throw NoFilter(context, session.Spec);

    /// <summary>Reads the named nodes, or else every node on which an agent runs or should run, validators first.</summary>
    protected async Task<(string Cluster, IReadOnlyList<NodeFilterReport> Reports)> ReadAllAgentsAsync(
        CommandContext context,
        CancellationToken cancellationToken
    )
    {
        await using var session = await OpenAsync(context, cancellationToken);
        var spec = session.Spec;
        var areNamed = context.Get(_nodes) is [_, ..];
        var nodes = _nodes.Select(context, spec).OrderBy(node => !areNamed && !ValidatorNodes.Contains(node)).ToList();
        var reports = await ReadAsync(session, nodes, tables: false, cancellationToken);
        List<NodeFilterReport> shown = [.. reports.Where((report, index) => areNamed || MayHaveAgent(nodes[index], report))];
        return (spec.Name, shown.Count > 0 ? shown : throw NoFilter(context, spec));

        bool MayHaveAgent(NodeSpec node, NodeFilterReport report) =>
            AgentConfigJson.IsRendered(spec, node) || (report.HasStatusFile ?? ValidatorNodes.Contains(node));
    }

    protected async Task<(string Cluster, IReadOnlyList<NodeFilterReport> Reports)> ReadAsync(
        CommandContext context,
        bool tables,
        CancellationToken cancellationToken
    )
    {
        await using var session = await OpenAsync(context, cancellationToken);
        return (session.Spec.Name, await ReadAsync(session, Nodes(context, session), tables, cancellationToken));
    }

    private static async Task<IReadOnlyList<NodeFilterReport>> ReadAsync(
        ClusterSession session,
        IReadOnlyList<NodeSpec> nodes,
        bool tables,
        CancellationToken cancellationToken
    )
    {
        var reader = new FilterReader(session.Fleet, session.Spec, session.Time);
        var reports = await reader.ReadAsync(nodes, tables, cancellationToken);
        return [.. reports.Zip(nodes, (report, node) => AgentConfigJson.IsWanted(session.Spec, node) ? report : ExplainUnwanted(report))];
    }

    private static NodeFilterReport ExplainUnwanted(NodeFilterReport report) =>
        report.Status?.Mode switch
        {
            null => report with { Problems = [$"{report.Node} has no XDP filter in the spec", .. report.Problems] },
            Xdp.FilterMode.Guard or Xdp.FilterMode.Enforce => report with
            {
                Problems =
                [
                    "the XDP filter drops packets although the spec disables it on this node; 'slipway up' switches it off",
                    .. report.Problems,
                ],
            },
            _ => report,
        };

    private static BadInputException NoFilter(CommandContext context, ClusterSpec spec) =>
        spec.IsDescription
            ? TextFiles.Bad(
                spec.Name,
                "no node of the cluster has the XDP filter enabled",
                null,
                "use --node to check a node anyway; 'slipway export --help' shows how to add the filter"
            )
            : TextFiles.Bad(
                context.Settings.File ?? GlobalOptions.DefaultFile,
                "no node in the spec has the XDP filter enabled",
                "xdp.mode observe, guard or enforce, and a node with a validator's profile",
                "use --node to check a node anyway"
            );
}
