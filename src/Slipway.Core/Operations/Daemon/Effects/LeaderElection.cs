using System.ComponentModel;
using Slipway.Core.Timing;

namespace Slipway.Core.Daemon.Effects;

/// <summary>The state of the leader election, as one daemon sees it.</summary>
/// <param name="Me">This daemon's name in the Lease.</param>
/// <param name="Leader">The leader's name. Null if there is no leader, the Lease cannot be read, or this daemon only observes.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LeaderState(string Me, string? Leader, bool Leads)
{
    /// <summary>A daemon on another node that could take over. Set only for a leader that runs on a cluster node.</summary>
    public string? Standby { get; init; }

    /// <summary>Why the Lease could not be read or written; null when it could.</summary>
    public string? Problem { get; init; }
}

/// <summary>
/// Elects a leader among the daemons with a Lease. Another daemon takes the Lease once it has seen it unchanged for the whole lease
/// duration. The leader stops acting earlier: two thirds of that duration after it sent its last successful renewal. Both measure elapsed
/// time, so their clocks need not agree.
/// </summary>
/// <param name="node">The node that this daemon runs on; null for a machine outside the cluster.</param>
internal sealed class LeaderElection(string name, string? node, TimeSpan duration, TimeProvider time)
{
    public const string LeaseName = "slipway-serve";

    /// <summary>The Lease that standby daemons write in turn, as a heartbeat.</summary>
    public const string StandbyName = "slipway-serve-standby";

    private readonly LeaseObserver _lease = new(time);
    private readonly LeaseObserver _standby = new(time);
    private Moment? _resigned;
    private volatile LeaderTerm? _term;

    public string Me { get; } = node is null ? name : $"{name}@{node}";

    /// <summary>Time between two calls of <see cref="StepAsync"/>.</summary>
    public TimeSpan Pause => duration / 6;

    /// <summary>This daemon's current period of leadership; null while it is not the leader and must not act.</summary>
    public LeaderTerm? Term => _term is { IsOver: false } term ? term : null;

    /// <summary>
    /// Renews the Lease, or takes it if it is free. Must not run concurrently with itself or with <see cref="ResignAsync"/>.
    /// </summary>
    public async Task<LeaderState> StepAsync(Func<string, ILeases> leases, CancellationToken cancellationToken)
    {
        // Limit each call, so that a hanging call leaves time for another renewal before the leadership expires.
        using var limit = new CancellationTokenSource(duration / 3, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var holder = await CompeteAsync(leases(LeaseName), linked.Token);
            if (Term is not null)
            {
                var standby = node is null ? null : await FindStandbyAsync(leases(StandbyName), linked.Token);
                return new LeaderState(Me, Me, Leads: true) { Standby = standby };
            }

            // Announce this daemon as a standby. A leader that runs on a cluster node needs a standby before that node can be rebooted.
            if (holder != Me && holder?.Contains('@', StringComparison.Ordinal) == true)
            {
                var standby = leases(StandbyName);
                await standby.TryHoldAsync(await standby.LeaseAsync(linked.Token), Me, duration, linked.Token);
            }

            return new LeaderState(Me, holder == Me ? null : holder, Leads: false);
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            var leads = Term is not null;
            return new LeaderState(Me, leads ? Me : null, leads)
            {
                Problem = error is SlipwayException ? error.Message : "the Kubernetes API did not respond in time",
            };
        }
    }

    /// <summary>Releases the Lease. Call this only while no run of this daemon is active.</summary>
    /// <param name="standsBack">True to stay out of the election for one lease duration, so that another daemon can take over.</param>
    public async Task ResignAsync(Func<string, ILeases> leases, bool standsBack)
    {
        if (_term is null)
        {
            return;
        }

        EndTerm();
        _resigned = standsBack ? new Moment(time) : null;
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(5), time);
        try
        {
            var lease = leases(LeaseName);
            var seen = await lease.LeaseAsync(timeout.Token);
            if (seen.Holder == Me)
            {
                await lease.TryHoldAsync(seen, null, duration, timeout.Token);
            }
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            // The Lease will expire.
        }
    }

    /// <returns>The holder.</returns>
    private async Task<string?> CompeteAsync(ILeases lease, CancellationToken cancellationToken)
    {
        var seen = await _lease.ReadAsync(lease, cancellationToken);
        // A deleted Lease still belongs to its last holder, which has not noticed yet and will recreate it.
        var holder = seen.Version is null ? _lease.LastHolder : seen.Holder;
        if (holder != Me)
        {
            EndTerm();
        }

        var isFree = holder is null || holder == Me || _lease.Unchanged >= (_lease.LastDuration ?? duration);
        if (!isFree || _resigned?.IsWithin(duration) == true)
        {
            return holder;
        }

        var validity = new LeaseValidity(time, duration * 2 / 3);
        if (!await lease.TryHoldAsync(seen, Me, duration, cancellationToken))
        {
            return holder;
        }

        var term = Term ?? new LeaderTerm(time);
        term.Extend(validity);
        _term = term;
        _lease.LastHolder = Me;
        return Me;
    }

    private async Task<string?> FindStandbyAsync(ILeases lease, CancellationToken cancellationToken)
    {
        var seen = await _standby.ReadAsync(lease, cancellationToken);
        if (seen.Holder is not { } holder)
        {
            return null;
        }

        var isAlive = _standby.HasChanged && _standby.IsNewerThan((_standby.LastDuration ?? duration) / 2);
        var isOnSameNode = holder.EndsWith($"@{node}", StringComparison.Ordinal);
        return isAlive && !isOnSameNode ? holder : null;
    }

    private void EndTerm()
    {
        _term?.Dispose();
        _term = null;
        _standby.Forget();
    }

    /// <summary>Tracks how long a Lease has been unchanged, by this machine's clock.</summary>
    private sealed class LeaseObserver(TimeProvider time)
    {
        private SharedLease? _seen;
        private Moment _since = new(time);

        /// <summary>The holder at the last read in which the Lease existed. <see cref="LastDuration"/> is from the same read.</summary>
        public string? LastHolder { get; set; }

        public TimeSpan? LastDuration { get; private set; }

        /// <summary>False until a change was observed, because the first read does not show how old the Lease is.</summary>
        public bool HasChanged { get; private set; }

        public TimeSpan Unchanged { get; private set; }

        public bool IsNewerThan(TimeSpan age) => _since.IsWithin(age);

        public async Task<SharedLease> ReadAsync(ILeases lease, CancellationToken cancellationToken)
        {
            var (seen, asked) = await time.AskAsync(() => lease.LeaseAsync(cancellationToken));
            if (seen != _seen)
            {
                HasChanged = _seen is not null;
                _seen = seen;
                _since = new Moment(time);
            }

            Unchanged = asked.Since(_since);
            if (seen.Version is not null)
            {
                LastHolder = seen.Holder;
                LastDuration = seen.Duration;
            }

            return seen;
        }

        public void Forget() => _seen = null;
    }
}
