using Slipway.Cli.Composition;
using Slipway.Cli.Output;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Spectre.Console;

namespace Slipway.Cli.Commands.Recovery;

internal sealed class EtcdStatusCommand()
    : SlipwayCommand("status", "Show etcd on every control plane: leader, size of the data, and how many members may fail")
{
    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway etcd status", "exits with 4 when etcd has no quorum, and with 5 when a control plane does not answer"),
        new("slipway etcd status -o json", "for a script"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        var health = await EtcdSurvey.AskAsync(session.Fleet, [.. session.Spec.ControlPlanes], cancellationToken);
        var problems = health.Problems().ToList();
        context.Output.Write(
            "EtcdStatus",
            new Result(health.HasQuorum, health.MayFail, health.Nodes, health.Members, problems, Quorum(health)),
            console => Write(console, health, problems)
        );
        return health.Nodes.Any(node => node.Status is null) ? ExitCodes.Unreachable
            : health.HasQuorum ? ExitCodes.Ok
            : health.HasLostQuorum ? ExitCodes.Preflight
            : ExitCodes.Unreachable;
    }

    private static string Quorum(EtcdHealth health) =>
        health.HasQuorum ? "present"
        : health.HasLostQuorum ? "lost"
        : "unknown";

    private static void Write(IAnsiConsole console, EtcdHealth health, IReadOnlyList<string> problems)
    {
        var table = new Table().Border(TableBorder.None).AddColumns("NODE", "MEMBER", "ROLE", "DATA", "IN USE", "RAFT INDEX", "APPLIED");
        foreach (var node in health.Nodes)
        {
            table.AddRow([
                .. (
                    (string[])
                        [
                            node.Node,
                            node.Status?.MemberId ?? "-",
                            node.Role,
                            Size(node.Status?.DatabaseBytes),
                            Size(node.Status?.DatabaseBytesInUse),
                            $"{node.Status?.RaftIndex}",
                            $"{node.Status?.RaftAppliedIndex}",
                        ]
                ).Select(text => new Text(text)),
            ]);
        }

        console.Write(table);
        console.WriteLine();
        if (health.HasQuorum)
        {
            console.Line($"[green]etcd has a quorum:[/] {health.Up} of {health.Voters} members are up; {health.MayFail} may fail");
        }

        foreach (var problem in problems)
        {
            console.Line($"[yellow]warning:[/] {problem}");
        }
    }

    private static string Size(long? bytes) => bytes is { } size ? Sizes.Text(size) : "-";

    /// <param name="HasQuorum">False also when it is unknown; <paramref name="Quorum"/> tells the two apart.</param>
    private sealed record Result(
        bool HasQuorum,
        int MayFail,
        IReadOnlyList<EtcdNode> Nodes,
        IReadOnlyList<Core.Observing.EtcdMember>? Members,
        IReadOnlyList<string> Problems,
        string Quorum
    );
}
