using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Pages;
using Slipway.Cli.Output.Views;
using Slipway.Core.Benchmarks;
using Slipway.Core.Benchmarks.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Filter;
using Slipway.Core.Layouts;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Probes.Effects;
using Slipway.Core.Spec;

namespace Slipway.Cli.Commands.Network;

internal sealed class BenchNetworkCommand : SlipwayCommand
{
    private readonly Option<string?> _from = new("--from") { Description = "node that sends (default: another worker)", HelpName = "node" };
    private readonly Option<string?> _to = new("--to")
    {
        Description = "node that receives (default: a validator node)",
        HelpName = "node",
    };

    public BenchNetworkCommand()
        : base(
            "network",
            "Measure packet rate, latency and throughput between two nodes. Saturates their network for about 10 seconds. Exits with code "
                + "4 if a target is missed, or 5 if a value could not be measured"
        )
    {
        AddOptions(_from, _to);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway bench network -f cluster.yaml", "run the benchmark, which takes about a minute"),
        new("slipway bench network --from worker1 --to worker2 -o json", "choose the two nodes, and print JSON"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        var (from, to) = BenchNodes.Choose(session.Spec, Find(context, session, _from), Find(context, session, _to));
        var program = await ProbeProgram.ReadAsync(cancellationToken);
        var cluster = session.Clusters.Connect(session.Desired.Kubernetes);
        var seen = new ClusterObservation { Nodes = await cluster.NodesAsync(cancellationToken) };

        var bench = new NetworkBench(cluster, session.Spec.Policies, session.Time, step => context.Output.Note($"[grey]{step} ...[/]"))
        {
            FilterLimit = await ReadFilterLimitAsync(session, to, cancellationToken),
        };
        var measured = await bench.RunAsync(Registered(seen, from), Registered(seen, to), program, cancellationToken);

        var history = new BenchHistory(session.Folder);
        var simulated = SimulationWatch.IsSimulated;
        var earlier = history.Read(simulated);
        var report = new NetworkBenchReport(session.Time.GetUtcNow(), from.Name, to.Name, NetworkFigures.Create(measured))
        {
            Simulated = simulated,
        }.ComparedWith(earlier);
        report = report with { Network = await NetworkChecksum.ReadAsync(cluster, session.Fleet, session.Spec, report, cancellationToken) };
        history.Add(report);
        IReadOnlyList<NetworkBenchReport> runs = [.. earlier, report];
        PrivateFiles.Write(history.Page, BenchPage.Render(session.Spec.Name, runs));
        context.Output.Write("NetworkBench", report, console => BenchView.Write(console, runs));
        context.Output.Note($"HTML report of all runs: {history.Page}");
        return report.Figures.Any(figure => figure.Met == false) ? ExitCodes.Preflight
            : report.Figures.Any(figure => figure.Value is null) ? ExitCodes.Unreachable
            : ExitCodes.Ok;
    }

    private static async Task<int?> ReadFilterLimitAsync(ClusterSession session, NodeSpec node, CancellationToken cancellationToken)
    {
        if (session.Spec.Xdp.Mode is FilterMode.Observe || !AgentConfigJson.IsWanted(session.Spec, node))
        {
            return null;
        }

        var files = await session.Fleet.Node(node).ReadFilesAsync([PortLimits.File], cancellationToken);
        var limits = PortLimits.Read(files[PortLimits.File].Text ?? "")?.Limits;
        return limits?.FirstOrDefault(limit => limit is { Role: "Guarded", Group: "Known" })?.SourceRate;
    }

    private static NodeSpec? Find(CommandContext context, ClusterSession session, Option<string?> option) =>
        context.Get(option) is not { } name ? null : ChosenNodes.SelectOne(session.Spec, [name], option.Name);

    private static string Registered(ClusterObservation seen, NodeSpec node) =>
        seen.NodeFor(node)?.Name
        ?? throw new SlipwayException(
            FailureReason.NotYet,
            $"Kubernetes has no node with the name {node.Name} or the address {node.Address}"
        )
        {
            Node = node.Name,
            Hint = "'slipway status' shows what is missing; 'slipway up' adds it",
        };
}
