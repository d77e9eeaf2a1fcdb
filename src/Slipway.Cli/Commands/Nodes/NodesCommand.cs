using Slipway.Cli.Output;
using Slipway.Core.Observing.Effects;
using Spectre.Console;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class NodesCommand : SlipwayCommand
{
    private readonly NodeChoice _nodes;

    private readonly TalosconfigOptions _talosconfig = TalosconfigOptions.ForReading();

    public NodesCommand()
        : base(
            "nodes",
            "List the nodes. Shows their versions, state, etcd membership, CPUs, XDP filter and boot image. Exits "
                + "with code 5 if a node is unreachable"
        )
    {
        _nodes = NodeChoice.Reading(this);
        AddOptions(_talosconfig.All);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway nodes", "list all nodes"),
        new("slipway nodes -o json | jq -r '.nodes[] | select(.ready | not).name'", "list the nodes that are not ready"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await _talosconfig.OpenSessionAsync(context, _nodes.ReadWords(context), cancellationToken);
        var readOnly = session.ReadOnlyContext();
        var nodes = await NodeOverview.GatherAsync(readOnly, _nodes.Select(context, session), cancellationToken);
        context.Output.Write("Nodes", new NodeList(nodes), console => Write(console, nodes));
        return nodes.Any(node => node.Talos is null) ? ExitCodes.Unreachable : ExitCodes.Ok;
    }

    private static void Write(IAnsiConsole console, IReadOnlyList<NodeOverview> nodes)
    {
        Column<NodeOverview>[] columns =
        [
            new("NODE", node => node.Name),
            new("ADDRESS", node => node.Address),
            new("ROLE", node => node.Role),
            new("TALOS", node => node.Talos),
            new("STATE", node => node.State.ReplaceLineEndings(" ")),
            new("KUBERNETES", Kubernetes),
            new("PROFILE", node => node.Profile) { IsDetail = true },
            new("ETCD", node => node.Etcd) { IsDetail = true },
            new("CPUS", node => node.IsolatedCpus is { } isolated ? $"{node.Cpus}, isolated {isolated}" : node.Cpus?.ToString(Invariant))
            {
                IsDetail = true,
            },
            new("FILTER", node => node.Filter) { IsDetail = true },
            new("BOOT", node => node.Schematic is { } id ? $"{node.Boot} {id[..Math.Min(8, id.Length)]}" : node.Boot) { IsDetail = true },
        ];
        // Omit columns that are empty for every node, to save space.
        var told = columns.Where(column => nodes.Any(node => column.Text(node) is not null));
        console.Table(nodes, [.. told.Select(column => column with { Tint = Tint })]);

        static Color Tint(NodeOverview node) => node.Ready ? Color.Default : Color.Yellow;
    }

    private static System.Globalization.CultureInfo Invariant => System.Globalization.CultureInfo.InvariantCulture;

    private static string? Kubernetes(NodeOverview node)
    {
        if (node.KubernetesReady is not { } ready)
        {
            return null;
        }

        var readiness = ready ? "Ready" : "NotReady";
        var cordon = node.IsCordoned ? ", cordoned" : "";
        return $"{node.Kubernetes}, {readiness}{cordon}";
    }

    internal sealed record NodeList(IReadOnlyList<NodeOverview> Nodes);
}
