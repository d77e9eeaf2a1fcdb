using System.CommandLine;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Flows;
using Slipway.Core.Flows.Effects;
using Slipway.Core.Policies;
using Slipway.Core.Spec;

namespace Slipway.Cli.Commands.Network;

internal sealed class FlowsCommand : SlipwayCommand
{
    private const int MaxNotes = 20;

    private const string SourceForms = "a node, an IP address, a network, or pods as NAMESPACE/ or NAMESPACE/NAME-PREFIX";

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromSeconds(2);

    private readonly NodesOption _nodes = new("show only packets that these nodes saw (default: all)");

    private readonly Option<TimeSpan?> _since = DurationOption.Named(
        "--since",
        "how far to look back (default 10m)",
        TimeSpan.FromSeconds(1),
        TimeSpan.FromDays(7)
    );

    private readonly Option<string[]> _from = new("--from")
    {
        Description = $"show only packets from this source, which is {SourceForms}; repeatable",
        HelpName = "source",
    };

    private readonly Option<string[]> _ports = new("--port")
    {
        Description = "show only this destination port, such as 8899 or 8001/udp; repeatable",
        HelpName = "port",
    };

    private readonly Option<bool> _follow = new("--follow")
    {
        Description = "print dropped and audited packets as they occur, until Ctrl-C",
    };

    private readonly TalosconfigOptions _talosconfig = TalosconfigOptions.ForReading();

    public FlowsCommand()
        : base(
            "flows",
            "Show the packets that Cilium dropped, or would drop outside audit mode. Lists the source, destination, port and reason"
        )
    {
        AddOptions([_nodes, _since, _from, _ports, _follow, .. _talosconfig.All]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway flows -f cluster.yaml", "show the last 10 minutes"),
        new("slipway flows --since 24h", "review the flows, and the period that they cover, before you run 'slipway policy enforce'"),
        new("slipway flows --node worker1 --follow", "watch one node while you test a connection"),
        new("slipway flows --from 203.0.113.9 --port 8899", "find out why one client cannot reach the RPC"),
        new("slipway flows --since 1h -o json", "print JSON for a script"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await _talosconfig.OpenSessionAsync(context, context.Get(_nodes), cancellationToken);
        var nodes = _nodes.Select(context, session.Spec);
        var names = session.Spec.NamesByAddress();
        var since = context.Get(_since) ?? TimeSpan.FromMinutes(10);
        var selection = new FlowSelection(
            [.. (context.Get(_from) ?? []).Select(text => ParseSource(session.Spec, text))],
            PortArgument.ParseAll(context.Get(_ports))
        );
        using var cluster = session.Clusters.Connect(session.Desired.Kubernetes);
        var source = new FlowSource(cluster, [.. nodes.Select(node => node.Name)], since)
        {
            Values = session.Desired.CiliumValues,
            Selection = selection,
            Judged = await PolicyAge.FindAsync(cluster, session.Desired.Policies, session.Time, cancellationToken),
        };
        if (context.Get(_follow))
        {
            await FollowAsync(context, source, names, session.Time, cancellationToken);
        }

        var gathered = await source.ReadAsync(cancellationToken);
        var summary = FlowSummary.Create(gathered.Flows, names);
        context.Output.Write(
            "Flows",
            new Refused(summary.WouldDrop, summary.Dropped, summary.Noise, summary.Probes, gathered.Notes)
            {
                AskedSeconds = (long)since.TotalSeconds,
                Covered = gathered.Coverage,
            },
            console =>
            {
                FlowsView.Write(console, summary, gathered.Covered, gathered.Coverage.Count);
                FlowsView.WriteCoverage(console, gathered, since);
                if (!selection.SelectsAll)
                {
                    console.Paragraph("", "not shown: packets that do not match --from and --port", "grey");
                }
            }
        );
        PrintNotes(context, gathered.Notes);
        return gathered.Silent > 0 ? ExitCodes.Unreachable : ExitCodes.Ok;
    }

    internal static FlowOrigin ParseSource(ClusterSpec spec, string text)
    {
        if (spec.Nodes.FirstOrDefault(node => node.Name == text) is { } source)
        {
            return new FlowOrigin([.. Cidrs.ParseAll(NodeAddresses.List(source))], source.Name);
        }

        if (Cidrs.TryParse(text, out var network))
        {
            return new FlowOrigin([network]);
        }

        // A namespace has no dots or colons, so a mistyped network is not taken for one. Flows have no labels to select by.
        return text.Split('/') is [{ Length: > 0 } ns, var pod] && !ns.ContainsAny('.', ':') && !pod.Contains('=')
            ? new FlowOrigin([], PodPrefix: text)
            : throw TextFiles.Bad("--from", $"'{text}' is not a source of flows", SourceForms);
    }

    /// <summary>Prints new flows until Ctrl-C.</summary>
    private static async Task FollowAsync(
        CommandContext context,
        FlowSource source,
        IReadOnlyDictionary<string, string> names,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var told = new HashSet<string>(StringComparer.Ordinal);
        while (true)
        {
            var gathered = await source.ReadAsync(cancellationToken);
            var summary = FlowSummary.Create(gathered.Flows, names);
            foreach (var row in summary.WouldDrop.Concat(summary.Dropped).OrderBy(row => row.Last))
            {
                if (context.Settings.Format == OutputFormat.Table)
                {
                    FlowsView.Write(context.Output.Result, row);
                }
                else
                {
                    context.Output.Stream.WriteLine(Json.Document("Flow", row).ToJsonString(Json.Line));
                }
            }

            context.Output.Stream.Flush();
            PrintNotes(context, [.. gathered.Notes.Where(told.Add)]);
            await Task.Delay(s_pollInterval, time, cancellationToken);
        }
    }

    private static void PrintNotes(CommandContext context, IReadOnlyList<string> notes)
    {
        foreach (var note in notes.Take(MaxNotes))
        {
            context.Output.Warn(note);
        }

        if (notes.Count > MaxNotes)
        {
            context.Output.Warn($"and {notes.Count - MaxNotes} more; -o json without --follow shows all");
        }
    }

    /// <param name="Incomplete">Missing data, with reasons.</param>
    internal sealed record Refused(
        IReadOnlyList<FlowRow> WouldDrop,
        IReadOnlyList<FlowRow> Dropped,
        int Noise,
        int Probes,
        IReadOnlyList<string> Incomplete
    )
    {
        public required long AskedSeconds { get; init; }

        public required IReadOnlyList<FlowCoverage> Covered { get; init; }
    }
}
