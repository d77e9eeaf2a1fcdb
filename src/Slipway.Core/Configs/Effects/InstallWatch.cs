using System.Collections.Concurrent;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Follows the events of nodes while they install. Talos tells why an installation failed in one event, stops its API at once and reboots
/// without any record of it: whoever asks afterwards is too late. Up to 1.12 no API runs during an installation, and nothing is followed.
/// </summary>
internal sealed class InstallWatch(ITalosFleet fleet, RunClock clock) : IAsyncDisposable
{
    /// <summary>
    /// The API of maintenance mode serves an open stream for 10 seconds after the config came, and the next API starts after that (Talos:
    /// internal/app/apid). That is all there is of a worker before a control plane's trustd gives it a certificate.
    /// </summary>
    private static readonly TimeSpan Handover = TimeSpan.FromSeconds(20);

    /// <summary>Events of the past that are asked for: a failure is among the last.</summary>
    private const int Past = 50;

    private readonly ConcurrentDictionary<string, string> _failures = [];
    private readonly ConcurrentDictionary<string, string> _installerLines = [];
    private readonly List<Task> _followers = [];

    /// <summary>Nodes that are followed; true for one that was seen installing since its stream was last opened.</summary>
    private readonly Dictionary<string, bool> _followed = [];
    private readonly Lock _gate = new();
    private CancellationTokenSource? _stop;

    /// <returns>Talos' reason; null when none was heard.</returns>
    public string? FindFailure(NodeSpec node) =>
        !_failures.TryGetValue(node.Name, out var failure) ? null
        // Of an installer that ran, the event only has the exit code.
        : failure.Contains("exit code", StringComparison.Ordinal) && _installerLines.TryGetValue(node.Name, out var line)
            ? $"{failure} (last log: {line})"
        : failure;

    /// <summary>Before a blank machine gets its config. Returns when the stream is open, or cannot be opened.</summary>
    public async Task BeginAsync(NodeSpec node, NodeObservation blank, CancellationToken cancellationToken)
    {
        if (blank.Talos?.IsAtLeast(1, 13) == true)
        {
            var opened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Start(node, Handover, opened);
            await opened.Task.WaitAsync(Handover, clock.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>For a node that was seen installing. Opens no second stream beside one that is open.</summary>
    public void Follow(NodeSpec node) => Start(node, TimeSpan.Zero, new TaskCompletionSource());

    /// <summary>Stops following all nodes.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _stop, null) is { } stop)
        {
            await stop.CancelAsync();
            await Task.WhenAll(_followers);
            stop.Dispose();
        }
    }

    private void Start(NodeSpec node, TimeSpan patience, TaskCompletionSource opened)
    {
        lock (_gate)
        {
            if (!_followed.TryAdd(node.Name, false))
            {
                _followed[node.Name] = true;
                opened.TrySetResult();
                return;
            }

            _stop ??= new CancellationTokenSource();
            _followers.Add(FollowAsync(node, patience, opened, _stop.Token));
        }
    }

    /// <summary>A node's next API may come up just as its follower gives up.</summary>
    private bool GoesOn(NodeSpec node, bool isPatient, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _followed.Remove(node.Name, out var wasSeen);
            return (isPatient || wasSeen) && !cancellationToken.IsCancellationRequested && _followed.TryAdd(node.Name, false);
        }
    }

    /// <param name="patience">How long a stream that ends is opened again.</param>
    private async Task FollowAsync(NodeSpec node, TimeSpan patience, TaskCompletionSource opened, CancellationToken cancellationToken)
    {
        var (started, backoff) = (clock.Time.GetTimestamp(), clock.StartBackoff());
        do
        {
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var log = Task.CompletedTask;
            await UntilEndAsync(async () =>
            {
                var isFirst = true;
                await foreach (var happened in fleet.Node(node).EventsAsync(Past, ended.Token))
                {
                    if (isFirst)
                    {
                        (isFirst, log) = (false, UntilEndAsync(() => ReadKernelLogAsync(node, ended.Token)));
                        opened.TrySetResult();
                    }

                    if (happened.InstallFailure is { } failure)
                    {
                        _failures[node.Name] = Excerpt.Clean(failure, 800);
                    }
                }
            });
            opened.TrySetResult();
            await ended.CancelAsync();
            await log;
            await UntilEndAsync(() => backoff.WaitAsync(cancellationToken));
        } while (GoesOn(node, clock.Time.GetElapsedTime(started) < patience, cancellationToken));
    }

    /// <summary>The installer writes to the kernel's log, as Talos does with its prefix (Talos: internal/pkg/install/install.go).</summary>
    private async Task ReadKernelLogAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        await foreach (var line in fleet.Node(node).LogAsync(service: null, past: 0, follow: true, cancellationToken))
        {
            // "user: warning: [TIME]: TEXT"
            if (
                line.StartsWith("user:", StringComparison.Ordinal)
                && line.Split("]: ", 2)[^1].Trim() is { Length: > 0 } text
                && !text.StartsWith("[talos]", StringComparison.Ordinal)
            )
            {
                _installerLines[node.Name] = Excerpt.Clean(text, 400);
            }
        }
    }

    /// <summary>A stream ends with its connection, and the wait for the node tells what became of the node.</summary>
    private static async Task UntilEndAsync(Func<Task> read)
    {
        try
        {
            await read();
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException or ObjectDisposedException)
        {
            // Nothing more can be heard on this one.
        }
    }
}
