using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Spec;
using Spectre.Console;

namespace Slipway.Cli.Commands.Recovery;

internal sealed class EtcdStatusCommand : SlipwayCommand
{
    private readonly NodesOption _nodes = NodesOption.ForFinding();

    private readonly TalosconfigOptions _talosconfig = TalosconfigOptions.ForReading();

    public EtcdStatusCommand()
        : base(
            "status",
            "Show the etcd members, the leader, the database size and how many members can fail. Exits with code 4 if etcd has no quorum "
                + "or is split, or 5 if a control plane is unreachable"
        ) => AddOptions([_nodes, .. _talosconfig.All]);

    /// <summary>Opens a spec even if it has errors.</summary>
    public static Task<ClusterSession> OpenSpecAsync(CommandContext context, CancellationToken cancellationToken) =>
        ClusterSession.OpenForRescueAsync(context, [], cancellationToken);

    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway etcd status", "show etcd on all control planes"), new("slipway etcd status -o json", "print JSON for a script")];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await _talosconfig.OpenWholeAsync(context, _nodes, cancellationToken, OpenSpecAsync);
        var health = await EtcdSurvey.AskAsync(session.Fleet, [.. session.Spec.ControlPlanes], cancellationToken);
        var restore = new RestoreFile(session.Folder).Read(session.Time.GetUtcNow());
        var problems = health.Problems(restore).ToList();
        var hasFailed = health.FindConflict(restore) is not null || health.StaleMembers.Count > 0;
        context.Output.Write(
            "EtcdStatus",
            new Result(health.HasQuorum, health.MayFail, health.Nodes, health.Members, problems, Quorum(health)),
            console => Write(console, health, problems, hasFailed)
        );
        if (hasFailed)
        {
            return ExitCodes.Preflight;
        }

        return health.Nodes.Any(node => node.Status is null) ? ExitCodes.Unreachable
            : health.HasQuorum ? ExitCodes.Ok
            : health.HasLostQuorum ? ExitCodes.Preflight
            : ExitCodes.Unreachable;
    }

    private static string Quorum(EtcdHealth health) =>
        health.HasQuorum ? "present"
        : health.HasLostQuorum ? "lost"
        : "unknown";

    private static void Write(IAnsiConsole console, EtcdHealth health, IReadOnlyList<string> problems, bool hasFailed)
    {
        console.Table(
            health.Nodes,
            new("NODE", node => node.Node),
            new("MEMBER", node => node.Status?.MemberId),
            new("ROLE", node => node.IsStale ? "not a member" : node.Role),
            new("DATA", node => Size(node.Status?.DatabaseBytes)),
            new("IN USE", node => Size(node.Status?.DatabaseBytesInUse)),
            new("RAFT INDEX", node => $"{node.Status?.RaftIndex}") { IsDetail = true },
            new("APPLIED", node => $"{node.Status?.RaftAppliedIndex}") { IsDetail = true }
        );
        console.WriteLine();
        if (health.HasQuorum && !hasFailed)
        {
            console.Line(
                $"[green]etcd has a quorum:[/] {health.Up} of {health.Voters} members are up; failure tolerance: {health.MayFail}"
            );
        }

        foreach (var problem in problems)
        {
            console.Line($"[yellow]warning:[/] {problem}");
        }
    }

    private static string Size(long? bytes) => bytes is { } size ? Sizes.Text(size) : "-";

    /// <param name="HasQuorum">False if the quorum is lost or unknown; <paramref name="Quorum"/> distinguishes the two.</param>
    internal sealed record Result(
        bool HasQuorum,
        int MayFail,
        IReadOnlyList<EtcdNode> Nodes,
        IReadOnlyList<Core.Observing.EtcdMember>? Members,
        IReadOnlyList<string> Problems,
        string Quorum
    );
}

internal sealed class EtcdSnapshotCommand : SlipwayCommand
{
    private readonly Argument<string> _path = new("file") { Description = "output file, which is created with mode 0600" };

    private readonly Option<string?> _node = new("--node", "-n")
    {
        Description = "take the snapshot from this control plane (default: one that has the newest data)",
        HelpName = "name",
    };

    private readonly Option<bool> _force = new("--force") { Description = "replace an existing file" };

    private readonly TalosconfigOptions _talosconfig = TalosconfigOptions.ForReading();

    public EtcdSnapshotCommand()
        : base(
            "snapshot",
            "Save an etcd snapshot to a file. It contains every Kubernetes object, including all Secrets. Exits with code 4 if it saved "
                + "the snapshot, but found a second etcd cluster"
        )
    {
        Arguments.Add(_path);
        AddOptions([_node, _force, .. _talosconfig.All]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway etcd snapshot etcd-$(date +%F).db", "save a dated snapshot; the file appears only after its checksum is verified"),
        new("slipway etcd snapshot etcd.db --node cp2 --force", "take the snapshot from cp2, and overwrite the previous file"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var path = context.FullPath(context.Get(_path)!);
        if (Path.GetDirectoryName(path) is { } folder && !Directory.Exists(folder))
        {
            throw TextFiles.Bad(context.Get(_path)!, $"the directory {folder} does not exist", "a file in an existing directory");
        }

        string[] typed = context.Get(_node) is { } chosen ? [chosen] : [];
        await using var session = await _talosconfig.OpenSessionAsync(context, typed, cancellationToken, EtcdStatusCommand.OpenSpecAsync);
        var named = typed.Length > 0 ? ChosenNodes.SelectOne(session.Spec, typed) : null;
        // Query all control planes, because only the others can report that the named node is no longer a member.
        var health = await EtcdSurvey.AskAsync(session.Fleet, [.. session.Spec.ControlPlanes], cancellationToken);
        var restore = new RestoreFile(session.Folder).Read(session.Time.GetUtcNow());
        if (named is null && health.FindSnapshotConflict(restore) is { } refusal)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"no snapshot was saved: {refusal.Cause}") { Step = refusal.Step };
        }

        var (node, member) = await ChooseAsync(session, health, restore, named, cancellationToken);
        if (named is null && restore?.IsOldMember(member) == true)
        {
            var cause = $"no snapshot was saved: {node.Name} has the data from before the last restore";
            throw new SlipwayException(FailureReason.Unsafe, cause) { Hint = $"to save it anyway, add --node {node.Name}" };
        }

        if (restore?.FindDataWarning(member) is { } warning)
        {
            context.Output.Warn(warning);
        }

        var machine = session.Fleet.Node(node);
        var saved = await MemberData.SaveAsync(machine, member, health.AwaitsQuorum, path, context.Get(_force), cancellationToken);
        if (!member.IsUp)
        {
            context.Output.Warn($"etcd on {node.Name} has no known leader, so another member may have newer data");
        }

        context.Output.Write("EtcdSnapshot", new Result(saved.Path, saved.Bytes, saved.Sha256, node.Name), console =>
            console.WriteLine($"{saved.Path}: {Sizes.Text(saved.Bytes)} from {node.Name}, checksum verified, mode 0600")
        );
        var secrets = session.Spec.IsDescription ? "the cluster's secrets file" : session.Spec.SecretsFile;
        context.Output.Note($"The snapshot contains all Kubernetes Secrets. Keep {secrets} too: a restore needs both.");
        if (health.FindConflict(restore) is not { } conflict)
        {
            return ExitCodes.Ok;
        }

        context.Output.Warn(conflict.ToString());
        return named is null ? ExitCodes.Preflight : ExitCodes.Ok;
    }

    private static async Task<(NodeSpec Node, EtcdNode Member)> ChooseAsync(
        ClusterSession session,
        EtcdHealth health,
        RestoreRecord? restore,
        NodeSpec? named,
        CancellationToken cancellationToken
    )
    {
        NodeSpec[] asked = [.. session.Spec.ControlPlanes];
        if (named is not null)
        {
            if (health.StaleMembers.Contains(named.Name))
            {
                throw new SlipwayException(FailureReason.Unsafe, $"no snapshot was saved: {EtcdAdvice.ForStaleMember(named.Name).Cause}")
                {
                    Node = named.Name,
                    Hint = "leave out --node to save the current cluster",
                };
            }

            asked = [named];
            health = await EtcdSurvey.AskAsync(session.Fleet, asked, cancellationToken);
        }

        var found = await MemberData.FindAsync(session.Fleet, asked, health, cancellationToken);
        var usable = found.Where(one => named is not null || !one.Member.IsLate || (health.AwaitsQuorum && one.Member.IsUnresponsive));
        var ranked = usable
            .OrderBy(one => restore?.IsOldMember(one.Member) == true)
            .ThenBy(one => restore?.FindDataWarning(one.Member) is not null);
        if (ranked.ToList() is [var newest, ..])
        {
            return newest;
        }

        var cause = named is null ? "no etcd member responded" : $"{named.Name} has no readable etcd data";
        throw new SlipwayException(FailureReason.Unreachable, $"{cause}, so no snapshot was saved")
        {
            Expected = "a control plane that has etcd data",
            Found = string.Join("; ", health.Problems()),
            Hint = health switch
            {
                { IsLate: true } => LateAnswer.Hint,
                { IsStarting: true } => "try again when 'slipway etcd status' shows a leader",
                _ when named is not null => "leave out --node to take it from the member that has the newest data",
                _ => "check that the control planes are on and reachable",
            },
        };
    }

    internal sealed record Result(string Path, long Bytes, string Sha256, string Node);
}
