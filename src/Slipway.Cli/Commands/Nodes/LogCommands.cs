using System.CommandLine;
using System.Runtime.CompilerServices;
using Slipway.Cli.Input;
using Slipway.Core.Ports;

namespace Slipway.Cli.Commands.Nodes;

/// <summary>Base class of the commands that print recent node logs and can stream new entries.</summary>
internal abstract class FollowCommand : SlipwayCommand
{
    private const int Default = 100;

    private const int Max = 100_000;

    /// <param name="what">The name of the entries for the help text, such as <c>lines</c>.</param>
    protected FollowCommand(string name, string description, string what)
        : base(name, description)
    {
        Tail.Description = $"maximum number of recent {what} to show for each node";
        Tail.Validators.Add(result =>
        {
            if (result.Tokens is [var given] && (!int.TryParse(given.Value, out var number) || number is < 0 or > Max))
            {
                result.AddError($"--tail: '{given.Value}' is not a number from 0 to {Max}");
            }
        });
    }

    protected Option<int> Tail { get; } = new("--tail") { HelpName = "number", DefaultValueFactory = _ => Default };

    protected Option<bool> Follow { get; } =
        new("--follow") { Description = "keep streaming until Ctrl-C; -f means the same, unless a file name follows it" };

    /// <summary>
    /// Rewrites <c>-f</c> after the command's name to <c>--follow</c>, as in talosctl and kubectl. If a file name follows, it still means
    /// <c>--file</c>.
    /// </summary>
    public IReadOnlyList<string> ExpandFollow(IReadOnlyList<string> args, string folder)
    {
        var start = args.ToList().IndexOf(Name);
        return [.. args.Select((arg, at) => at > start && arg == "-f" && !IsFile(args.ElementAtOrDefault(at + 1)) ? Follow.Name : arg)];

        bool IsFile(string? word) =>
            word == TextFiles.StandardInput
            || (
                word is [not '-', ..]
                && (
                    word.Contains('/', StringComparison.Ordinal)
                    || Path.GetExtension(word) is ".yaml" or ".yml" or ".json"
                    || File.Exists(Path.Combine(folder, word))
                )
            );
    }
}

/// <summary>Base class of the log commands that read from the Talos API.</summary>
internal abstract class LogCommand : FollowCommand
{
    private readonly NodeChoice _nodes;

    private readonly TalosconfigOptions _talosconfig = new("use this talosconfig instead of a spec");

    protected LogCommand(string name, string description, string what)
        : base(name, description, what)
    {
        _nodes = NodeChoice.Reading(this);
        AddOptions([Tail, Follow, .. _talosconfig.All]);
    }

    /// <param name="service">The Talos service, or null for the kernel log.</param>
    protected Task<int> PrintLogAsync(CommandContext context, string? service, CancellationToken cancellationToken) =>
        PrintAsync(
            context,
            new NodeLogPrinter<string>(context, "LogLine", line => line),
            (node, past, follow, token) => node.LogAsync(service, past, follow, token),
            cancellationToken
        );

    /// <param name="read">Reads a node's lines, given the number of past lines and whether to stream new ones.</param>
    protected async Task<int> PrintAsync<T>(
        CommandContext context,
        NodeLogPrinter<T> lines,
        Func<ITalosNode, int, bool, CancellationToken, IAsyncEnumerable<T>> read,
        CancellationToken cancellationToken
    )
    {
        await using var opened = await _nodes.OpenAsync(context, _talosconfig, cancellationToken);
        var nodes = opened.Nodes;
        var fleet = opened.Fleet;
        var past = context.Get(Tail);
        if (!context.Get(Follow))
        {
            return await lines.PrintAsync(nodes, (node, token) => read(fleet.Node(node), past, false, token), cancellationToken);
        }

        await lines.FollowAsync(nodes, (node, first, token) => read(fleet.Node(node), first ? past : 0, true, token), cancellationToken);
        return ExitCodes.Ok;
    }
}

internal sealed class LogsCommand : LogCommand
{
    private readonly Argument<string> _service = new("service") { Description = "a Talos service, such as kubelet, etcd or apid" };

    public LogsCommand()
        : base("logs", "Show the logs of a Talos service on one or more nodes. 'slipway service' lists the services", "lines") =>
        Arguments.Insert(0, _service);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway logs kubelet worker1 worker2", "show the last 100 lines from each node"),
        new("slipway logs -f etcd cp1 cp2 cp3", "stream the logs, and reconnect after a node reboots"),
        new("slipway logs ext-slipway-xdp -o json", "print one JSON object per line, with the node's name"),
    ];

    public override Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken) =>
        PrintLogAsync(context, context.Get(_service), cancellationToken);
}

internal sealed class DmesgCommand() : LogCommand("dmesg", "Show the kernel log of one or more nodes", "lines")
{
    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway dmesg worker1 --tail 500", "show the last 500 lines since the node booted"),
        new("slipway dmesg --follow --tail 0", "stream new messages from all nodes"),
    ];

    public override Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken) =>
        PrintLogAsync(context, service: null, cancellationToken);
}

internal sealed class EventsCommand()
    : LogCommand(
        "events",
        "Show the Talos events of one or more nodes: boot stages, sequences, service changes and errors since the last boot",
        "events"
    )
{
    /// <summary>
    /// The pause after which the list of past events counts as complete. A node sends them in one burst, without an end marker.
    /// </summary>
    private static readonly TimeSpan s_silence = TimeSpan.FromSeconds(1);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway events worker1", "show the last 100 events"),
        new("slipway events --follow --tail 0", "stream new events while another command changes the nodes"),
    ];

    public override Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken) =>
        PrintAsync(
            context,
            new NodeLogPrinter<NodeEvent>(context, "NodeEvent", Describe),
            (node, past, follow, token) => follow ? node.EventsAsync(past, token) : PastAsync(node, past, token),
            cancellationToken
        );

    private static string Describe(NodeEvent happened) =>
        $"{happened.At:HH:mm:ss}{(happened.At is null ? "" : "Z ")}{happened.Kind}: {happened.Text}";

    private static async IAsyncEnumerable<NodeEvent> PastAsync(
        ITalosNode node,
        int most,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var events = node.EventsAsync(most, enough.Token).GetAsyncEnumerator(enough.Token);
        for (var count = 0; count < most; count++)
        {
            var next = events.MoveNextAsync().AsTask();
            // The first event has no timeout, because it includes the time to connect.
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
