using System.CommandLine;
using System.Runtime.CompilerServices;
using Slipway.Cli.Composition;
using Slipway.Core.Ports;
using Slipway.Core.Spec;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class LogsCommand : SlipwayCommand
{
    private readonly Argument<string> _service = new("service") { Description = "a service of Talos, such as kubelet, etcd or apid" };

    private readonly NodeChoice _nodes;

    private readonly PastOption _past;

    public LogsCommand()
        : base("logs", "Show the log of a Talos service on several nodes at once; 'slipway service' lists them")
    {
        Arguments.Add(_service);
        _nodes = NodeChoice.Reading(this);
        _past = new PastOption(this, "lines");
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway logs kubelet w1 w2", "the last 100 lines of each"),
        new("slipway logs etcd cp1 cp2 cp3 --follow", "goes on when a node has rebooted"),
        new("slipway logs ext-slipway-xdp -o json", "one JSON object a line, with the node's name"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        return await PrintAsync(context, session, _nodes, _past, context.Get(_service), cancellationToken);
    }

    /// <param name="service">Null for the kernel.</param>
    internal static async Task<int> PrintAsync(
        CommandContext context,
        ClusterSession session,
        NodeChoice choice,
        PastOption past,
        string? service,
        CancellationToken cancellationToken
    )
    {
        var nodes = choice.Select(context, session);
        var lines = new NodeLines<string>(context, "LogLine", line => line);
        if (!past.Follows(context))
        {
            return await lines.PrintAsync(
                nodes,
                (node, token) => session.Fleet.Node(node).LogAsync(service, past.Count(context), follow: false, token),
                cancellationToken
            );
        }

        await lines.FollowAsync(
            nodes,
            (node, first, token) => session.Fleet.Node(node).LogAsync(service, first ? past.Count(context) : 0, follow: true, token),
            cancellationToken
        );
        return ExitCodes.Ok;
    }
}

internal sealed class DmesgCommand : SlipwayCommand
{
    private readonly NodeChoice _nodes;

    private readonly PastOption _past;

    public DmesgCommand()
        : base("dmesg", "Show the kernel's log of several nodes at once")
    {
        _nodes = NodeChoice.Reading(this);
        _past = new PastOption(this, "lines");
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway dmesg w1 --tail 500", "the last 500 lines since its boot"),
        new("slipway dmesg --follow --tail 0", "new messages of all nodes"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        return await LogsCommand.PrintAsync(context, session, _nodes, _past, service: null, cancellationToken);
    }
}

internal sealed class EventsCommand : SlipwayCommand
{
    /// <summary>A node sends its past at once, and does not say where that ends.</summary>
    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(1);

    private readonly NodeChoice _nodes;

    private readonly PastOption _past;

    public EventsCommand()
        : base("events", "Show what Talos did on several nodes since their boot: stages, sequences, services and errors")
    {
        _nodes = NodeChoice.Reading(this);
        _past = new PastOption(this, "events");
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway events w1", "the last 100 events"), new("slipway events --follow --tail 0", "while another command changes nodes")];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        var nodes = _nodes.Select(context, session);
        var lines = new NodeLines<NodeEvent>(context, "NodeEvent", happened =>
            $"{happened.At:HH:mm:ss}{(happened.At is null ? "" : "Z ")}{happened.Kind}: {happened.Text}"
        );
        if (!_past.Follows(context))
        {
            return await lines.PrintAsync(nodes, (node, token) => PastAsync(context, session, node, token), cancellationToken);
        }

        await lines.FollowAsync(
            nodes,
            (node, first, token) => session.Fleet.Node(node).EventsAsync(first ? _past.Count(context) : 0, token),
            cancellationToken
        );
        return ExitCodes.Ok;
    }

    private async IAsyncEnumerable<NodeEvent> PastAsync(
        CommandContext context,
        ClusterSession session,
        NodeSpec node,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var events = session.Fleet.Node(node).EventsAsync(_past.Count(context), enough.Token).GetAsyncEnumerator(enough.Token);
        for (var count = 0; count < _past.Count(context); count++)
        {
            var next = events.MoveNextAsync().AsTask();
            // The first one takes a connection.
            if (count > 0 && await Task.WhenAny(next, Task.Delay(s_silence, cancellationToken)) != next)
            {
                await enough.CancelAsync();
                await next.ContinueWith(_ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
                yield break;
            }

            if (!await next)
            {
                yield break;
            }

            yield return events.Current;
        }
    }
}

/// <summary>Options of commands that print what nodes have written, and go on with what they write.</summary>
internal sealed class PastOption
{
    private const int Default = 100;

    private const int Most = 100_000;

    private readonly Option<int> _tail;

    private readonly Option<bool> _follow = new("--follow") { Description = "go on with new lines, until Ctrl-C" };

    /// <param name="what">Such as <c>lines</c>.</param>
    public PastOption(Command command, string what)
    {
        _tail = new Option<int>("--tail")
        {
            Description = $"the last {what} of each node, at most",
            HelpName = "number",
            DefaultValueFactory = _ => Default,
        };
        _tail.Validators.Add(result =>
        {
            if (result.Tokens is [var given] && (!int.TryParse(given.Value, out var number) || number is < 0 or > Most))
            {
                result.AddError($"--tail: '{given.Value}' is not a number from 0 to {Most}");
            }
        });
        command.Options.Add(_tail);
        command.Options.Add(_follow);
    }

    public int Count(CommandContext context) => context.Get(_tail);

    public bool Follows(CommandContext context) => context.Get(_follow);
}
