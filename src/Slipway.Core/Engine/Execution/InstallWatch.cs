using System.Collections.Concurrent;
using Slipway.Core.Reporting;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Streams the events of nodes while they install. Talos reports why an installation failed in a single event, then stops its API and
/// reboots without keeping a record, so the reason cannot be queried later. Up to Talos 1.12, no API runs during an installation, so
/// nothing is streamed.
/// </summary>
internal sealed class InstallWatch(ITalosFleet fleet, RunLog log, RunClock clock)
{
    /// <summary>
    /// How long after the config is sent a closed event stream is still reopened. The maintenance mode API keeps serving an open stream for
    /// 10 seconds, and then the regular API starts (Talos: internal/app/apid). After that, a worker is unreachable until a control plane's
    /// trustd issues its certificate.
    /// </summary>
    private static readonly TimeSpan s_handover = TimeSpan.FromSeconds(20);

    /// <summary>The number of past events and log lines to request. A failure is among the last ones.</summary>
    private const int TailEvents = 50;

    private readonly ConcurrentDictionary<string, string> _failures = [];
    private readonly ConcurrentDictionary<string, string> _installerLines = [];
    private readonly ConcurrentDictionary<string, string> _pullFailures = [];
    private readonly List<(CancellationTokenSource Stop, Task Done)> _followers = [];

    private readonly HashSet<string> _followed = [];

    /// <summary>The nodes that were observed installing since their event stream was last opened.</summary>
    private readonly HashSet<string> _seenAgain = [];
    private readonly ConcurrentDictionary<string, bool> _warned = [];
    private readonly Lock _gate = new();

    /// <returns>The reason that Talos gave for a failed installation; null if none was received.</returns>
    public string? FindFailure(NodeSpec node)
    {
        if (!_failures.TryGetValue(node.Name, out var failure))
        {
            return null;
        }

        // If the installer ran, Talos' event contains only its exit code.
        if (failure.Contains("exit code", StringComparison.Ordinal) && _installerLines.TryGetValue(node.Name, out var line))
        {
            return $"{failure} (last log: {line})";
        }

        return failure;
    }

    /// <returns>
    /// The last error of an image pull that Talos keeps retrying; null if none was received, or if the installer has run since.
    /// </returns>
    public string? FindPullFailure(NodeSpec node) => _pullFailures.GetValueOrDefault(node.Name);

    /// <summary>
    /// Opens the event stream of a blank machine; call it before sending the config. Returns when the stream is open or cannot be opened.
    /// </summary>
    public async Task BeginAsync(NodeSpec node, NodeObservation blank, CancellationToken cancellationToken)
    {
        // Skip a machine that is reached at a temporary DHCP address. Applying the config drops that address without closing connections,
        // so the stream would hang and block the next stream.
        if (blank.Talos?.IsAtLeast(1, 13) == true && blank.Lease is null)
        {
            var opened = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Start(node, s_handover, opened);
            await opened.Task.WaitAsync(s_handover, clock.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Starts following a node that was observed installing. Does not open a second stream if one is already open.</summary>
    public void Follow(NodeSpec node) => Start(node, TimeSpan.Zero, new TaskCompletionSource());

    /// <summary>Stops following all nodes. Recorded failures are kept, and nodes can be followed again.</summary>
    public async Task StopAsync()
    {
        List<(CancellationTokenSource Stop, Task Done)> followers;
        lock (_gate)
        {
            followers = [.. _followers];
            _followers.Clear();
        }

        await Task.WhenAll(followers.Select(follower => follower.Stop.CancelAsync()));
        await Task.WhenAll(followers.Select(follower => follower.Done));
        followers.ForEach(follower => follower.Stop.Dispose());
    }

    private void Start(NodeSpec node, TimeSpan reopenFor, TaskCompletionSource opened)
    {
        lock (_gate)
        {
            if (!_followed.Add(node.Name))
            {
                _seenAgain.Add(node.Name);
                opened.TrySetResult();
                return;
            }

            var stop = new CancellationTokenSource();
            _followers.Add((stop, FollowAsync(node, reopenFor, opened, stop.Token)));
        }
    }

    /// <summary>Returns true if the node's stream is to be opened again. Otherwise records that the node is no longer followed.</summary>
    private bool TryContinueFollowing(NodeSpec node, bool isPatient, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            // Retry if the node was observed installing again, because its regular API may have come up just after the last attempt.
            var wasSeenAgain = _seenAgain.Remove(node.Name);
            if ((isPatient || wasSeenAgain) && !cancellationToken.IsCancellationRequested)
            {
                return true;
            }

            _followed.Remove(node.Name);
            return false;
        }
    }

    /// <param name="reopenFor">How long a stream that ends is reopened.</param>
    private async Task FollowAsync(NodeSpec node, TimeSpan reopenFor, TaskCompletionSource opened, CancellationToken cancellationToken)
    {
        var started = clock.Now;
        var backoff = clock.StartBackoff();
        do
        {
            await FollowOneStreamAsync(node, opened, cancellationToken);
            await IgnoreStreamEndAsync(() => backoff.WaitAsync(cancellationToken));
        } while (TryContinueFollowing(node, started.IsWithin(reopenFor), cancellationToken));
    }

    /// <summary>Reads the node's events until their stream ends. From the first event on, it also reads the kernel log.</summary>
    /// <param name="opened">Is completed at the first event, or when the stream ends without one.</param>
    private async Task FollowOneStreamAsync(NodeSpec node, TaskCompletionSource opened, CancellationToken cancellationToken)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task? kernelLog = null;
        try
        {
            await foreach (var happened in fleet.Node(node).EventsAsync(TailEvents, ended.Token))
            {
                if (kernelLog is null)
                {
                    kernelLog = IgnoreStreamEndAsync(() => ReadKernelLogAsync(node, ended.Token));
                    opened.TrySetResult();
                }

                if (happened.InstallFailure is { } failure)
                {
                    _failures[node.Name] = Excerpt.Clean(failure, 800);
                }
            }
        }
        catch (Exception error) when (IsStreamEnd(error))
        {
            // The caller decides whether to open another stream.
        }

        opened.TrySetResult();
        await ended.CancelAsync();
        if (kernelLog is not null)
        {
            await kernelLog;
        }
    }

    private async Task ReadKernelLogAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        await foreach (var line in fleet.Node(node).LogAsync(service: null, TailEvents, follow: true, cancellationToken))
        {
            if (KernelLine.FindPullFailure(line) is { } failure)
            {
                _pullFailures[node.Name] = failure;
                if (_warned.TryAdd(node.Name, true))
                {
                    log.Notice($"{node.Name}: Talos retries: {failure}", warning: true);
                }
            }
            else if (KernelLine.FindInstallerText(line) is { } text)
            {
                _installerLines[node.Name] = text;
                if (text.Contains("running Talos installer", StringComparison.Ordinal))
                {
                    _pullFailures.TryRemove(node.Name, out _);
                }
            }
        }
    }

    private static async Task IgnoreStreamEndAsync(Func<Task> read)
    {
        try
        {
            await read();
        }
        catch (Exception error) when (IsStreamEnd(error))
        {
            // There is nothing more to read.
        }
    }

    /// <summary>
    /// True for the exceptions that end a stream when its connection closes. They are no failure here, because the wait for the node
    /// reports the node's state.
    /// </summary>
    private static bool IsStreamEnd(Exception error) => error is SlipwayException or OperationCanceledException or ObjectDisposedException;
}
