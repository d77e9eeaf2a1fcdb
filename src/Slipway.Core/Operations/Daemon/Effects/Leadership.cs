using System.ComponentModel;
using Slipway.Core.Installers;
using Slipway.Core.Operating;

namespace Slipway.Core.Daemon.Effects;

/// <summary>Coordinates a daemon with its replicas: elects the leader, and stores runs so that the next leader can resume them.</summary>
/// <param name="runsOn">Names and addresses of the node that this daemon runs on; empty outside the cluster.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Leadership(IReadOnlyList<string> runsOn, TimeSpan lease, TimeProvider time) : IDisposable
{
    private readonly LeaderElection _election = new(DaemonName.CreateRandom(), runsOn is [var node, ..] ? node : null, lease, time);

    /// <summary>Held during a run and while resigning, so that the Lease is never released during a run.</summary>
    private readonly SemaphoreSlim _idle = new(1);

    /// <summary>The period of leadership for which the runs of previous leaders were already fetched into the state directory.</summary>
    private LeaderTerm? _fetchedForTerm;

    /// <summary>Creates an instance whose name survives a restart. The caller must not dispose the name before this object.</summary>
    internal Leadership(DaemonName name, IReadOnlyList<string> runsOn, TimeSpan lease, TimeProvider time)
        : this(runsOn, lease, time) => _election = new(name.Text, runsOn is [var node, ..] ? node : null, lease, time);

    public LeaderState State
    {
        get => field ?? new(_election.Me, null, Leads: false);
        private set;
    }

    /// <inheritdoc cref="LeaderElection.Pause"/>
    public TimeSpan Pause => _election.Pause;

    /// <summary>A token that is cancelled when this daemon must stop acting; null while it is not the leader.</summary>
    public CancellationToken? Term => _election.Term?.Ended;

    /// <summary>Takes, renews or releases the Lease. Must not be called concurrently.</summary>
    public async Task StepAsync(ICluster cluster, LeaderWish wish, CancellationToken cancellationToken)
    {
        var handsOver = wish == LeaderWish.HandOver && State.Standby is not null;
        if ((handsOver || wish == LeaderWish.StayOut) && await _idle.WaitAsync(0, cancellationToken))
        {
            try
            {
                await _election.ResignAsync(cluster.SelectLease, handsOver);
                State = new(_election.Me, null, Leads: false);
                return;
            }
            finally
            {
                _idle.Release();
            }
        }

        State = await _election.StepAsync(cluster.SelectLease, cancellationToken);
    }

    /// <summary>Why this daemon cannot make a change that its policy allows; null when it can.</summary>
    public string? FindHold(ClusterSpec spec, PlannedAction action) =>
        FindMissingArchive(spec, action) is { } archive
            ? $"this daemon does not have the installer archive {Path.GetFileName(archive)}; run 'slipway up' where it is"
            : new DaemonHostNode(spec, runsOn).FindHold(action, State.Standby);

    /// <summary>True if this daemon runs on a node that is not in the spec. It then performs no reboot or upgrade.</summary>
    public bool IsOnUnknownNode(ClusterSpec spec) => runsOn.Count > 0 && !new DaemonHostNode(spec, runsOn).IsKnown;

    /// <summary>
    /// True if another replica might be able to perform the actions that this daemon cannot. Otherwise the leader must not hand over, or
    /// the replicas would pass the leadership back and forth forever.
    /// </summary>
    public bool CanHandOverHelp(ClusterSpec spec, Plan pending) =>
        new DaemonHostNode(spec, runsOn).IsKnown && pending.Actions.All(action => FindMissingArchive(spec, action) is null);

    /// <summary>Runs <paramref name="repair"/> if this daemon is the leader, and stores its runs in the cluster.</summary>
    public async Task RunAsync(OperationRunner runner, Func<OperationRunner, Task> repair, CancellationToken cancellationToken)
    {
        await _idle.WaitAsync(cancellationToken);
        try
        {
            if (_election.Term is not { } term)
            {
                return;
            }

            var stored = new StoredRuns(runner.Ports.Clusters.Connect(runner.Desired.Kubernetes), runner.Desired, runner.Folder, time);
            if (_fetchedForTerm != term)
            {
                foreach (var warning in await stored.FetchForLeaderAsync(cancellationToken))
                {
                    runner.Warn(warning);
                }

                _fetchedForTerm = term;
            }

            using var round = new LeaderRound(_election.Me, term, stored, new DaemonHostNode(runner.Desired.Spec, runsOn), time);
            try
            {
                await repair(runner with { Ports = runner.Ports with { Leader = round } });
            }
            finally
            {
                await round.FinishAsync();
            }
        }
        finally
        {
            _idle.Release();
        }
    }

    /// <summary>
    /// Ends this daemon's leadership. The semaphore is not disposed: it has no wait handle, and a stopping run still releases it.
    /// </summary>
    public void Dispose() => _election.Term?.Dispose();

    private static string? FindMissingArchive(ClusterSpec spec, PlannedAction action)
    {
        var needsInstaller = action.Cost is ActionCost.Install or ActionCost.Upgrade;
        if (!needsInstaller || spec.Nodes.FirstOrDefault(node => node.Name == action.Node) is not { } node)
        {
            return null;
        }

        var archive = NodeImage.Select(spec, node).Archive;
        return archive is null || File.Exists(archive) ? null : archive;
    }
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum LeaderWish
{
    /// <summary>The daemon does not want to lead, because it only observes, cannot reach the cluster, or is stopping.</summary>
    StayOut,

    Lead,

    /// <summary>
    /// The only pending change would take down the node that this daemon runs on. The daemon remains the leader until a daemon on another
    /// node is ready to take over.
    /// </summary>
    HandOver,
}
