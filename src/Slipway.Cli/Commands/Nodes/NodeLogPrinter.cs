using System.Threading.Channels;
using Slipway.Cli.Output;
using Slipway.Core.Failures;
using Slipway.Core.Spec;

namespace Slipway.Cli.Commands.Nodes;

/// <summary>
/// Prints lines from several nodes, each prefixed with its node's name. A failure on one node does not affect the others.
/// </summary>
/// <param name="kind">The kind of the JSON documents, which are printed one per line.</param>
internal sealed class NodeLogPrinter<T>(CommandContext context, string kind, Func<T, string> text)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    /// <summary>The maximum number of unprinted lines buffered per node.</summary>
    private const int MaxWaiting = 1_000;

    private readonly Lock _gate = new();

    private int _width;

    /// <summary>
    /// True to also retry Kubernetes errors, because a pod's log is unavailable while the pod is replaced or its node reboots.
    /// </summary>
    public bool FollowsPods { get; init; }

    /// <param name="read">Reads the node's current lines.</param>
    /// <returns>The exit code.</returns>
    public async Task<int> PrintAsync(
        IReadOnlyList<NodeSpec> nodes,
        Func<NodeSpec, CancellationToken, IAsyncEnumerable<T>> read,
        CancellationToken cancellationToken
    )
    {
        _width = nodes.Max(node => node.Name.Length);
        var exitCode = ExitCodes.Ok;
        var answers = nodes.Select(Start).ToList();
        foreach (var (node, lines, reading) in answers)
        {
            await foreach (var line in lines.ReadAllAsync(cancellationToken))
            {
                Print(node, line, flush: lines.Count == 0);
            }

            try
            {
                await reading;
            }
            catch (SlipwayException error)
            {
                context.Output.Warn($"{node.Name}: {error.Message}");
                exitCode = ExitCodes.Unreachable;
            }
        }

        return exitCode;

        (NodeSpec Node, ChannelReader<T> Lines, Task Reading) Start(NodeSpec node)
        {
            var lines = Channel.CreateBounded<T>(MaxWaiting);
            return (node, lines.Reader, ReadAsync(node, lines.Writer));
        }

        async Task ReadAsync(NodeSpec node, ChannelWriter<T> lines)
        {
            try
            {
                await foreach (var line in read(node, cancellationToken))
                {
                    await lines.WriteAsync(line, cancellationToken);
                }
            }
            finally
            {
                lines.Complete();
            }
        }
    }

    /// <summary>Streams lines until Ctrl-C. Reconnects to a node that becomes unreachable.</summary>
    /// <param name="read">
    /// Reads a node's lines. The bool argument requests past lines too. It stays true across reconnects until a line is printed, so that a
    /// failed first connection does not lose the past lines.
    /// </param>
    public async Task FollowAsync(
        IReadOnlyList<NodeSpec> nodes,
        Func<NodeSpec, bool, CancellationToken, IAsyncEnumerable<T>> read,
        CancellationToken cancellationToken
    )
    {
        _width = nodes.Max(node => node.Name.Length);
        await Task.WhenAll(nodes.Select(FollowAsync));

        async Task FollowAsync(NodeSpec node)
        {
            string? told = null;
            var wantsPast = true;
            while (true)
            {
                string? problem = null;
                try
                {
                    await foreach (var line in read(node, wantsPast, cancellationToken))
                    {
                        wantsPast = false;
                        told = null;
                        Print(node, line, flush: true);
                    }
                }
                catch (SlipwayException error)
                    when (error.Reason
                            is FailureReason.Unreachable
                                or FailureReason.TimedOut
                                or FailureReason.UntrustedPeer
                                or FailureReason.NotYet
                        || (FollowsPods && error.Reason is FailureReason.Rejected or FailureReason.NotFound or FailureReason.Kubernetes)
                    )
                {
                    problem = error.Message;
                }

                if (problem is not null && told != problem)
                {
                    context.Output.Warn($"{node.Name}: {problem}; trying again");
                    told = problem;
                }

                await Task.Delay(s_pause, context.Environment.Time, cancellationToken);
            }
        }
    }

    private void Print(NodeSpec node, T line, bool flush)
    {
        lock (_gate)
        {
            if (context.Settings.Format == OutputFormat.Table)
            {
                context.Output.Result.DataLine($"[grey]{node.Name.PadRight(_width)}[/] {text(line)}");
            }
            else
            {
                var document = Json.Document(kind, new LineFromNode<T>(node.Name, line));
                context.Output.Stream.WriteLine(Slipway.MachineConfig.Diagnostics.PlainText.Escape(document.ToJsonString(Json.Line)));
            }

            if (flush)
            {
                context.Output.Stream.Flush();
            }
        }
    }
}

internal sealed record LineFromNode<T>(string Node, T Line);
