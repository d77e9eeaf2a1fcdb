using Slipway.Core.Timing;
using Slipway.Core.Validators;

namespace Slipway.Cli.Serving;

/// <summary>
/// Asks the validators after each check, and between checks those that exist: no watch reports their slots. A check does not wait for
/// this, because measuring slots takes seconds.
/// </summary>
internal sealed class ValidatorWatcher(IWatchedCluster cluster, ValidatorMetrics metrics, TimeProvider time)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private TaskCompletionSource _checked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isSuspended = true;

    /// <summary>The newest report of each node that has a validator or is prepared for one.</summary>
    public IReadOnlyList<ValidatorReport> Reports { get; private set; } = [];

    /// <summary>When <see cref="Reports"/> came in.</summary>
    public DateTimeOffset Answered { get; private set; }

    /// <summary>After a check with a result: looks for validators on all nodes.</summary>
    public void AskSoon()
    {
        lock (_gate)
        {
            _isSuspended = false;
            _checked.TrySetResult();
        }
    }

    /// <summary>After a check without a result: the validators are unknown until the next <see cref="AskSoon"/>.</summary>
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
            // Null stands for all nodes.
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

    /// <summary>No old value may say that all is well.</summary>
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
