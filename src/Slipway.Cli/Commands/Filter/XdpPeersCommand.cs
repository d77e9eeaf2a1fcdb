using System.CommandLine;
using Slipway.Cli.Filter;
using Slipway.Cli.Output;
using Slipway.Xdp;
using Slipway.Xdp.Status;
using Spectre.Console;

namespace Slipway.Cli.Commands.Filter;

internal sealed class XdpPeersCommand : XdpCommand
{
    private const int Shown = 40;

    private readonly Option<PeerClass?> _class = new("--class")
    {
        Description =
            "show all senders of this class: staked, known, operator, node, own or banned (default: the 40 senders with the highest stake "
            + "on each node)",
    };

    public XdpPeersCommand()
        : base("peers", "Show the senders that the XDP filter knows: validators by stake, operators, cluster nodes and banned addresses")
    {
        Options.Add(_class);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway xdp peers -f cluster.yaml --node worker1", "show the validators with the highest stake"),
        new("slipway xdp peers --class banned -o json", "print all banned addresses as JSON"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var (cluster, reports) = await ReadAsync(context, tables: true, cancellationToken);
        var wanted = context.Get(_class);
        var nodes = reports
            .Select(report => new NodePeers(
                report.Node,
                report.Tables?.WrittenAt,
                Sorted(report.Tables, wanted),
                report.Tables is null ? report.Problems : []
            ))
            .ToList();
        context.Output.Write("XdpPeers", new Peers(cluster, nodes), console =>
            Write(console, nodes, wanted is null ? Shown : int.MaxValue)
        );
        return nodes.All(node => node.WrittenAt is not null) ? ExitCodes.Ok : ExitCodes.Failure;
    }

    private static IReadOnlyList<PeerStatus> Sorted(AgentTables? tables, PeerClass? wanted) =>
        [
            .. (tables?.Peers ?? [])
                .Where(peer => wanted is null || peer.Class == wanted)
                .OrderByDescending(peer => peer.Lamports)
                .ThenByDescending(peer => peer.Class)
                .ThenBy(peer => peer.Network, StringComparer.Ordinal),
        ];

    private static void Write(IAnsiConsole console, IReadOnlyList<NodePeers> nodes, int most)
    {
        console.Table(
            nodes.SelectMany(node => node.Peers.Take(most), (node, peer) => (node.Node, Peer: peer)),
            new("NODE", row => row.Node),
            new("NETWORK", row => row.Peer.Network),
            new("CLASS", row => row.Peer.Class.ToString().ToLowerInvariant()),
            new("WEIGHT", row => row.Peer.Class == PeerClass.Staked ? $"{row.Peer.Weight}" : null),
            new("STAKE (SOL)", row => row.Peer.Lamports > 0 ? $"{row.Peer.Lamports / 1e9:N0}" : null)
        );
        foreach (var node in nodes)
        {
            if (node.Peers.Count > most)
            {
                console.WriteLine($"{node.Node}: {node.Peers.Count - most:N0} more");
            }

            foreach (var problem in node.Problems.DefaultIfEmpty(node.WrittenAt is null ? $"{FilterReader.TablesFile} not found" : ""))
            {
                if (problem.Length > 0)
                {
                    console.Line($"[yellow]{node.Node}: {problem}[/]");
                }
            }
        }
    }

    internal sealed record Peers(string Cluster, IReadOnlyList<NodePeers> Nodes);

    internal sealed record NodePeers(
        string Node,
        DateTimeOffset? WrittenAt,
        IReadOnlyList<PeerStatus> Peers,
        IReadOnlyList<string> Problems
    );
}
