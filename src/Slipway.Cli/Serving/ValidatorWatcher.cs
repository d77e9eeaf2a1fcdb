using Slipway.Core.Timing;
using Slipway.Core.Validators;

namespace Slipway.Cli.Serving;

/// <summary>
/// Keeps the daemon's validator reports and metrics up to date. After each of the daemon's cluster checks, it queries all nodes to discover
/// validators. Between checks it polls the known validators, because no watch reports their slot progress. It runs in its own loop, because
/// measuring slot progress takes seconds and must not delay the checks.
/// </summary>
internal sealed class ValidatorWatcher(IWatchedCluster cluster, ValidatorMetrics metrics, TimeProvider time)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private TaskCompletionSource _checked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isSuspended = true;

    /// <summary>The newest report of each node that has a validator or is prepared for one.</summary>
    public IReadOnlyList<ValidatorReport> Reports { get; private set; } = [];

    /// <summary>When <see cref="Reports"/> was last updated.</summary>
    public DateTimeOffset Answered { get; private set; }

    /// <summary>Triggers a query of all nodes for validators. Called after each check that produced a result.</summary>
    public void AskSoon()
    {
        lock (_gate)
        {
            _isSuspended = false;
            _checked.TrySetResult();
        }
    }

    /// <summary>
    /// Marks the validators as unknown until the next <see cref="AskSoon"/>. Called after a check that produced no result.
    /// </summary>
    public void Suspend()
    {
        lock (_gate)
        {
            _isSuspended = true;
            MarkUnknown();
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var started = new Moment(time);
        while (true)
        {
            var left = CheckSchedule.Polling - started.Age;
            if (left > TimeSpan.Zero)
            {
                await _checked.Task.WaitAsync(left, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            cancellationToken.ThrowIfCancellationRequested();
            started = new Moment(time);
            await AskAsync(cancellationToken);
        }
    }

    internal async Task AskAsync(CancellationToken cancellationToken)
    {
        HashSet<string>? nodes;
        lock (_gate)
        {
            // Null means all nodes.
            nodes = _checked.Task.IsCompleted
                ? null
                : [.. Reports.Where(report => report.State != ValidatorState.Absent).Select(report => report.Node)];
            _checked = new(TaskCreationOptions.RunContinuationsAsynchronously);
            if (_isSuspended || nodes is { Count: 0 })
            {
                return;
            }
        }

        using var timeout = new CancellationTokenSource(s_timeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            var answers = await cluster.AskValidatorsAsync(nodes, linked.Token);
            lock (_gate)
            {
                if (answers is not null && !_isSuspended)
                {
                    var byNode = answers.ToDictionary(report => report.Node);
                    if (nodes is null)
                    {
                        Reports = answers;
                    }
                    else
                    {
                        var merged = Reports.Select(old => nodes.Contains(old.Node) ? byNode.GetValueOrDefault(old.Node) : old);
                        Reports = [.. merged.OfType<ValidatorReport>()];
                    }

                    Answered = time.GetUtcNow();
                    metrics.Set(Reports, Answered);
                }
            }
        }
#pragma warning disable CA1031 // Any error may be temporary; try again in the next round.
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
        {
            lock (_gate)
            {
                MarkUnknown($"cannot be looked up: {error.Message}");
            }
        }
    }

    /// <summary>Replaces the reports with unknown ones, so that stale values do not report a healthy validator.</summary>
    private void MarkUnknown(string reason = "cannot be looked up: the last check failed")
    {
        Reports =
        [
            .. Reports.Select(report =>
                report.State == ValidatorState.Absent
                    ? report
                    : new ValidatorReport
                    {
                        Node = report.Node,
                        State = ValidatorState.Silent,
                        Detail = reason,
                    }
            ),
        ];
        metrics.MarkUnknown();
    }
}
