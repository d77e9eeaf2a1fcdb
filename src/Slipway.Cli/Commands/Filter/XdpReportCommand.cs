using System.CommandLine;
using Slipway.Cli.Filter;
using Slipway.Cli.Output.Views;

namespace Slipway.Cli.Commands.Filter;

internal sealed class XdpReportCommand : XdpCommand
{
    /// <summary>The default of --min-observed. One day covers a small validator's leader slots and the daily traffic cycle.</summary>
    private static readonly TimeSpan s_minObserved = TimeSpan.FromDays(1);

    private readonly Option<TimeSpan?> _minObserved = DurationOption.Named(
        "--min-observed",
        "minimum time for which the XDP filter must have observed traffic before it is reported as safe (default: 1d)",
        TimeSpan.FromSeconds(1),
        TimeSpan.FromDays(365)
    );

    public XdpReportCommand()
        : base(
            "report",
            "Show what the XDP filter would drop, and whether it is safe to start dropping. Exits with code 1 "
                + "unless that is safe on all nodes"
        ) => Options.Add(_minObserved);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway xdp report -f cluster.yaml", "check whether the rate limits fit a day of the validator's traffic"),
        new("slipway xdp report --node worker1 --min-observed 2h -o json", "accept a shorter observation, and print all rows as JSON"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var (cluster, filters) = await ReadAsync(context, tables: true, cancellationToken);
        var reports = filters.Select(filter => ArmingReport.Create(filter, context.Get(_minObserved) ?? s_minObserved)).ToList();
        var all = new ClusterArming(cluster, reports.TrueForAll(report => report.Decision == ArmingDecision.Safe), reports);
        context.Output.Write("XdpReport", all, console => XdpReportView.Write(console, reports));
        return all.SafeToArm ? ExitCodes.Ok : ExitCodes.Failure;
    }

    internal sealed record ClusterArming(string Cluster, bool SafeToArm, IReadOnlyList<ArmingReport> Nodes);
}
