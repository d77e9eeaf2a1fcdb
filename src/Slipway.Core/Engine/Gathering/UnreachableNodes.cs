using System.Collections.Concurrent;
using Slipway.Core.Reporting;

namespace Slipway.Core.Observing.Effects;

/// <summary>
/// Periodically reports the nodes that a phase is still waiting for and the remaining time, because minutes without output look like a
/// hang.
/// </summary>
internal sealed class UnreachableNodes(RunLog log, RunClock clock, IReadOnlyList<NodeSpec> nodes)
{
    /// <summary>The maximum number of node names in one line.</summary>
    private const int MaxNames = 5;

    private const string Expected = "every node responds";

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<string, bool> _answered = [];

    public void Answered(NodeSpec node) => _answered[node.Name] = true;

    /// <summary>Runs <paramref name="work"/> and, until it completes, periodically reports the nodes that have not responded.</summary>
    public async Task ReportDuringAsync(Func<Task> work, CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var telling = ReportAsync(end.Token);
        try
        {
            await work();
        }
        finally
        {
            await end.CancelAsync();
            await telling;
        }
    }

    /// <summary>Formats a shortened list of node names, such as <c>w1, w2 and 8 more</c>.</summary>
    public static string Names(IReadOnlyCollection<NodeSpec> nodes) => ShortList.Names([.. nodes.Select(node => node.Name)], MaxNames);

    private async Task ReportAsync(CancellationToken cancellationToken)
    {
        var started = clock.Now;
        while (true)
        {
            await Task.Delay(s_interval, clock.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellationToken.IsCancellationRequested)
            {
                return;
            }

            var left = clock.Options.ConnectTimeout - started.Age;
            var silent = nodes.Where(node => !_answered.ContainsKey(node.Name)).ToList();
            if (silent.Count > 0 && left > TimeSpan.Zero)
            {
                var text = $"no response from {Names(silent)}; {DurationText.Format(left)} left";
                log.Report(new ConditionChanged(log.Phase, Expected, ConditionState.Waiting, text) { Time = clock.Time.GetUtcNow() });
            }
        }
    }
}
