using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using Slipway.Core.Spec;

namespace Slipway.Cli.Serving;

/// <summary>Keeps a <see cref="VoteLoop"/> running for each validator that needs monitoring according to the last valid spec.</summary>
internal sealed class FailoverService(WatchedCluster cluster, Func<VoteLoop> createLoop, bool hasWebhook, TimeProvider time)
    : BackgroundService
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, (VoteLoop Loop, Task Running)> _loops = [];

    /// <summary>True while a failover is changing the cluster, during which the daemon must not release its Lease.</summary>
    public bool IsActing => _loops.Values.Any(one => one.Loop.IsActing);

    public bool NeedsLeader(ClusterSpec spec) => cluster.HasKeys && ListWatched(spec).Any();

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            await StartLoopsAsync(stoppingToken);
            await Task.Delay(s_interval, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(_loops.Values.Select(one => one.Running));
    }

    private async Task StartLoopsAsync(CancellationToken cancellationToken)
    {
        await using var lease = cluster.BorrowLastGood();
        if (lease is null)
        {
            return;
        }

        foreach (var validator in ListWatched(lease.Session.Spec))
        {
            var isWatched = _loops.TryGetValue(validator.Name, out var known) && !known.Running.IsCompleted;
            if (!isWatched)
            {
                var loop = createLoop();
                var running = loop.RunAsync(spec => FindAgain(spec, validator), cancellationToken);
                _loops[validator.Name] = (loop, running);
            }
        }
    }

    /// <summary>
    /// Finds the same validator in a reloaded spec. A validator whose vote account or Solana cluster changed does not match, because the
    /// slots that the loop has counted would not apply to it.
    /// </summary>
    private ValidatorSpec? FindAgain(ClusterSpec spec, ValidatorSpec first) =>
        ListWatched(spec).FirstOrDefault(now => (now.Name, now.VoteAccount, now.Cluster) == (first.Name, first.VoteAccount, first.Cluster));

    /// <summary>
    /// Lists the voting validators to monitor for notifications or failover. A daemon that repairs monitors all of them, because it also
    /// repairs the ConfigMap entry that determines which node may use the staked identity.
    /// </summary>
    private IEnumerable<ValidatorSpec> ListWatched(ClusterSpec spec) =>
        spec.Validators.Where(validator =>
            validator.VoteAccount is not null
            && (hasWebhook || validator.Failover != FailoverMode.Off || spec.Daemon.Policy != DaemonPolicy.Observe)
        );
}
