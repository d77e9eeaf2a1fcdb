using Slipway.Core.Timing;

namespace Slipway.Core.Running;

/// <summary>Keeps renewing an acquired lease, and releases it on disposal.</summary>
internal sealed class HeldLease : IAsyncDisposable
{
    private static readonly TimeSpan s_brief = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stop = new();
    private readonly ILeases _lease;
    private readonly string _me;
    private readonly TimeSpan _duration;
    private readonly TimeProvider _time;
    private readonly Task _renewal;

    private volatile LeaseValidity _validity;

    private string? _successor;

    private HeldLease(ILeases lease, string me, TimeSpan duration, TimeProvider time, LeaseValidity validity)
    {
        _lease = lease;
        _me = me;
        _duration = duration;
        _time = time;
        _validity = validity;
        _renewal = RenewAsync();
    }

    /// <summary>
    /// True after etcd was restored from a snapshot. The lease may then name the run that held it when the snapshot was taken.
    /// </summary>
    public bool IsOfFormerData { get; set; }

    /// <returns>Null if another client has written the lease since it was read.</returns>
    public static async Task<HeldLease?> TryTakeAsync(
        ILeases lease,
        SharedLease seen,
        string me,
        TimeSpan duration,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var validity = new LeaseValidity(time, duration);
        return await lease.TryHoldAsync(seen, me, duration, cancellationToken) ? new(lease, me, duration, time, validity) : null;
    }

    /// <summary>Checks whether another run has taken the lease. Queries Kubernetes only if the lease was not renewed in time.</summary>
    /// <returns>The holder that took over the lease; null while this instance holds it, and after it was released.</returns>
    public async Task<string?> FindSuccessorAsync()
    {
        if (_stop.IsCancellationRequested)
        {
            return null;
        }

        if (_successor is null && _validity.IsOver)
        {
            using var brief = new CancellationTokenSource(s_brief, _time);
            await TryRenewAsync(brief.Token);
        }

        return _successor;
    }

    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested)
        {
            return;
        }

        await _stop.CancelAsync();
        await _renewal;
        _stop.Dispose();

        // After Ctrl-C, do not keep the operator waiting for an unreachable API.
        using var brief = new CancellationTokenSource(s_brief, _time);
        try
        {
            // Try twice, because a cancelled renewal may still be applied between the read and the write.
            if (!await TryGiveBackAsync(brief.Token))
            {
                await TryGiveBackAsync(brief.Token);
            }
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            // The lease expires by itself.
        }
    }

    private async Task<bool> TryGiveBackAsync(CancellationToken cancellationToken)
    {
        var seen = await _lease.LeaseAsync(cancellationToken);
        return seen.Holder != _me || await _lease.TryHoldAsync(seen, null, _duration, cancellationToken);
    }

    /// <summary>
    /// Renews the lease periodically. Renewals may overlap, so a hanging one does not block the next, and a slow one still counts.
    /// </summary>
    private async Task RenewAsync()
    {
        List<Task> renewals = [];
        while (!_stop.IsCancellationRequested && _successor is null)
        {
            await Task.Delay(_duration / 4, _time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            renewals.RemoveAll(renewal => renewal.IsCompletedSuccessfully);
            renewals.Add(RenewOnceAsync());
        }

        await Task.WhenAll(renewals);

        async Task RenewOnceAsync()
        {
            using var limit = new CancellationTokenSource(_duration, _time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, _stop.Token);
            await TryRenewAsync(either.Token);
        }
    }

    private async Task TryRenewAsync(CancellationToken cancellationToken)
    {
        try
        {
            var wasOfFormerData = IsOfFormerData;
            var validity = new LeaseValidity(_time, _duration);
            var seen = await _lease.LeaseAsync(cancellationToken);
            if (wasOfFormerData && !IsOfFormerData)
            {
                // Ignore this response. It may show the lease holder from the etcd snapshot, and a concurrent renewal has since replaced
                // that holder.
                return;
            }

            if (seen.Holder != _me && !IsOfFormerData)
            {
                _successor ??= seen.Holder ?? "a run that has ended";
            }
            else if (await _lease.TryHoldAsync(seen, _me, _duration, cancellationToken))
            {
                _validity = validity;
                IsOfFormerData = false;
            }
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            // The API is unavailable while control planes are upgraded. No other run can take the lease then either.
        }
    }
}
