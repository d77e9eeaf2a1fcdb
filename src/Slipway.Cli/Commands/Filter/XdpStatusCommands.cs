using System.CommandLine;
using Slipway.Cli.Filter;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Xdp.Status;
using Spectre.Console;

namespace Slipway.Cli.Commands.Filter;

internal sealed class XdpStatusCommand()
    : XdpCommand("status", "Show the state of the XDP filter on each node. Exits with code 1 if it is missing or has a problem on any node")
{
    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway xdp status -f cluster.yaml", "show whether each node is protected, with its interfaces and drop counters"),
        new("slipway xdp status --node worker1 -o json", "print everything that the node's agent reports"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var (cluster, reports) = await ReadAllAgentsAsync(context, cancellationToken);
        context.Output.Write("XdpStatus", new Statuses(cluster, reports), console => XdpStatusView.Write(console, reports));
        return reports.All(report => report.Healthy) ? ExitCodes.Ok : ExitCodes.Failure;
    }

    internal sealed record Statuses(string Cluster, IReadOnlyList<NodeFilterReport> Nodes);
}

internal sealed class XdpTopCommand : XdpCommand
{
    private readonly Option<int> _every = new("--every")
    {
        Description = "seconds between updates",
        DefaultValueFactory = _ => 5,
        HelpName = "seconds",
    };
    private readonly Option<int?> _count = new("--count") { Description = "number of updates (default: until Ctrl-C)", HelpName = "n" };

    public XdpTopCommand()
        : base("top", "Show the XDP filter's live packet and drop rates on each node") =>
        AddOptions(_every.UpTo(86400), _count.UpTo(86400));

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway xdp top -f cluster.yaml", "update until Ctrl-C"),
        new("slipway xdp top --node worker1 --every 2 --count 10 -o json", "print ten updates, one JSON document per line"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await OpenAsync(context, cancellationToken);
        var nodes = Nodes(context, session);
        var reader = new FilterReader(session.Fleet, session.Spec, session.Time);
        var before = new Dictionary<string, AgentStatus>(StringComparer.Ordinal);
        var live = context.Environment.OutIsTerminal && context.Settings.Format == OutputFormat.Table;
        for (var sample = 1; ; sample++)
        {
            var reports = await reader.ReadAsync(nodes, tables: false, cancellationToken);
            var rows = reports.Select(report => TopRow.Create(report, before.GetValueOrDefault(report.Node))).ToList();
            foreach (var report in reports.Where(report => report.Status is not null))
            {
                before[report.Node] = report.Status!;
            }

            PrintRows(context, rows, live, sample);
            if (sample == context.Get(_count))
            {
                return rows.All(row => row.Problem is null) ? ExitCodes.Ok : ExitCodes.Failure;
            }

            await Task.Delay(TimeSpan.FromSeconds(context.Get(_every)), session.Time, cancellationToken);
        }
    }

    private static void PrintRows(CommandContext context, IReadOnlyList<TopRow> rows, bool live, int sample)
    {
        if (context.Settings.Format != OutputFormat.Table)
        {
            context.Output.Stream.WriteLine(Json.Document("XdpTop", new TrafficSample(rows)).ToJsonString(Json.Line));
            context.Output.Stream.Flush();
            return;
        }

        context.Output.Write("XdpTop", new TrafficSample(rows), console =>
        {
            if (live)
            {
                console.Clear(home: true);
            }

            XdpTopView.Write(console, rows, heading: live || sample == 1);
        });
    }

    internal sealed record TrafficSample(IReadOnlyList<TopRow> Nodes);
}
