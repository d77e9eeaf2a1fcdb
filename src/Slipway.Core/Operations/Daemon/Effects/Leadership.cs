using System.ComponentModel;
using Slipway.Core.Installers;
using Slipway.Core.Operating;

namespace Slipway.Core.Daemon.Effects;

/// <summary>One daemon among others: whether it leads, what it leaves to another, and runs that the next leader can continue.</summary>
/// <param name="runsOn">Names and addresses of the node under this daemon; empty on a machine outside the cluster.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Leadership(IReadOnlyList<string> runsOn, TimeSpan lease, TimeProvider time) : IDisposable
{
    private readonly LeaderElection _election = new(DaemonName.CreateRandom(), runsOn is [var node, ..] ? node : null, lease, time);

    /// <summary>Taken by a run, and to give the Lease back: it is never given back during a run.</summary>
    private readonly SemaphoreSlim _idle = new(1);

    /// <summary>The term for which the state folder has what former leaders knew.</summary>
    private LeaderTerm? _informed;

    /// <summary>Leads under a name that outlasts a restart. The name must be kept until this object is disposed.</summary>
    internal Leadership(DaemonName name, IReadOnlyList<string> runsOn, TimeSpan lease, TimeProvider time)
        : this(runsOn, lease, time) => _election = new(name.Text, runsOn is [var node, ..] ? node : null, lease, time);

    public LeaderState State
    {
        get => field ?? new(_election.Me, null, Leads: false);
        private set;
    }

    /// <inheritdoc cref="LeaderElection.Pause"/>
    public TimeSpan Pause => _election.Pause;

    /// <summary>Is cancelled when this daemon must stop acting; null while it does not lead.</summary>
    public CancellationToken? Term => _election.Term?.Ended;

    /// <summary>Takes, renews or gives back the Lease. One call at a time.</summary>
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
            : new OwnNode(spec, runsOn).FindHold(action, State.Standby);

    /// <summary>True when this daemon was told a node that the spec lacks. It then holds every reboot and upgrade back.</summary>
    public bool IsOnUnknownNode(ClusterSpec spec) => runsOn.Count > 0 && !new OwnNode(spec, runsOn).IsKnown;

    /// <summary>False when another replica would hold the same actions back: the two would hand over in turn for ever.</summary>
    public bool CanHandOverHelp(ClusterSpec spec, Plan pending) =>
        new OwnNode(spec, runsOn).IsKnown && pending.Actions.All(action => FindMissingArchive(spec, action) is null);

    /// <summary>Lets <paramref name="repair"/> act while this daemon leads, and keeps its runs in the cluster.</summary>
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
            if (_informed != term)
            {
                (await stored.FetchForLeaderAsync(cancellationToken)).ToList().ForEach(runner.Warn);
                _informed = term;
            }

            using var round = new LeaderRound(_election.Me, term, stored, new OwnNode(runner.Desired.Spec, runsOn), time);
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

    /// <summary>Ends the term. The semaphore has no handle, and a run that is still stopping needs it.</summary>
    public void Dispose() => _election.Term?.Dispose();

    private static string? FindMissingArchive(ClusterSpec spec, PlannedAction action) =>
        action.Cost >= ActionCost.Install
        && spec.Nodes.FirstOrDefault(node => node.Name == action.Node) is { } node
        && NodeImage.Select(spec, node).Archive is { } archive
        && !File.Exists(archive)
            ? archive
            : null;
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum LeaderWish
{
    /// <summary>It only observes, cannot see the cluster, or is stopping.</summary>
    StayOut,

    Lead,

    /// <summary>Only a change of its own node is left. It goes on leading until a daemon elsewhere is ready.</summary>
    HandOver,
}
