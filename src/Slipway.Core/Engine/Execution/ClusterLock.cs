using System.Security.Cryptography;
using System.Text;
using Slipway.Core.Etcd;
using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Running;

/// <summary>
/// A Kubernetes Lease that lets one run at a time change a cluster. The lock in a state directory excludes only the runs that use that
/// directory. The lease of a killed run is free once it has not been renewed for <see cref="s_duration"/>.
/// </summary>
/// <param name="leader">
/// The daemon's leadership; null for an operator's run. A daemon's run takes over the lease of the previous leading daemon without waiting
/// for it to expire.
/// </param>
internal sealed class ClusterLock(
    ICluster kubernetes,
    StateFolder folder,
    DesiredState desired,
    IFacts latest,
    RunLog log,
    RunClock clock,
    ILeader? leader = null
) : IAsyncDisposable
{
    private const string DaemonPrefix = "slipway serve ";

    private static readonly TimeSpan s_duration = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan s_retryEvery = TimeSpan.FromSeconds(15);

    private readonly CancellationTokenSource _stop = new();

    /// <summary>The holder name. The runs of a state directory share it, so a killed run can be resumed without waiting.</summary>
    private readonly Lazy<string> _me = new(() => leader is not null ? DaemonPrefix + leader.Name : CreateOperatorName(folder));

    private readonly SemaphoreSlim _acquiring = new(1);

    /// <summary>Null until the lock is held.</summary>
    private HeldLease? _held;

    /// <summary>When acquiring the lease last failed because the API was unavailable; null if no retry is needed.</summary>
    private Moment? _lastFailedAttempt;

    /// <summary>True if etcd is being restored, so that the lease may show a holder from the time of the snapshot.</summary>
    private bool _expectsRestoredLease;

    /// <inheritdoc cref="_me"/>
    public string Name => _me.Value;

    public bool IsHeld => _held is not null;

    /// <summary>Acquires the lease until the run ends. Does nothing if the run already holds it, or before etcd is bootstrapped.</summary>
    /// <returns>True if this call acquired the lease.</returns>
    /// <exception cref="SlipwayException">Unsafe: another run holds the lease.</exception>
    public async Task<bool> AcquireAsync(CancellationToken cancellationToken)
    {
        if (_held is not null || EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) != true)
        {
            return false;
        }

        try
        {
            _held = await AcquireLeaseAsync(cancellationToken);
            _lastFailedAttempt = null;
            return true;
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.Unsafe)
        {
            // Continue without the lease, because the pending change may be what restores the API.
            if (_lastFailedAttempt is null)
            {
                log.Notice($"could not check whether another run is changing this cluster: {error.Message}", warning: true);
            }

            _lastFailedAttempt = clock.Now;
            return false;
        }
    }

    /// <summary>
    /// Throws if another run has taken the lease; call it before each change. If the process was suspended for longer than the lease
    /// duration, it checks the current holder, because the plan may be outdated. If the lease could not be acquired earlier, it tries
    /// again.
    /// </summary>
    /// <exception cref="SlipwayException">Unsafe: another run holds the lease, or has held it in the meantime.</exception>
    public async Task ThrowIfLostAsync()
    {
        await RetryAcquireAsync();
        if (_held is not null && await _held.FindSuccessorAsync() is { } successor)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"another run has changed this cluster meanwhile: {successor}")
            {
                Expected = "the lease slipway in kube-system is held until the run ends",
                Found = "it was not renewed in time, and another run took it",
                Hint = "wait until that run ends, then run the same command again for a new plan",
                IsBusy = true,
            };
        }
    }

    /// <summary>Call this before restoring etcd: the lease holder in the snapshot is not an active run.</summary>
    public void ExpectFormerData()
    {
        _expectsRestoredLease = true;
        _held?.IsOfFormerData = true;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _stop.Dispose();
        _acquiring.Dispose();
        if (_held is not null)
        {
            await _held.DisposeAsync();
        }
    }

    private static string CreateOperatorName(StateFolder folder)
    {
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(folder.Path + ReadId(folder))));
        return $"{Environment.UserName}@{Environment.MachineName} {hash[..8]}";
    }

    /// <summary>Returns a random ID that is generated once, because two operators may share user name, machine name and path.</summary>
    private static string ReadId(StateFolder folder)
    {
        if (!File.Exists(folder.Id))
        {
            PrivateFiles.Write(folder.Id, Guid.NewGuid().ToString());
        }

        return RegularFile.ReadText(folder.Id);
    }

    private async Task RetryAcquireAsync()
    {
        await _acquiring.WaitAsync();
        try
        {
            if (_lastFailedAttempt is null || _lastFailedAttempt.IsWithin(s_retryEvery))
            {
                return;
            }

            // Use a short timeout, so that an unavailable API does not delay the change that restores it.
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(5), clock.Time);
            await kubernetes.LeaseAsync(timeout.Token);
            await AcquireAsync(_stop.Token);
        }
        catch (Exception error) when (error is SlipwayException { Reason: not FailureReason.Unsafe } or OperationCanceledException)
        {
            _lastFailedAttempt = clock.Now;
        }
        finally
        {
            _acquiring.Release();
        }
    }

    private async Task<HeldLease> AcquireLeaseAsync(CancellationToken cancellationToken)
    {
        var unrenewed = new Streak(s_duration);
        SharedLease? first = null;
        for (var isFirst = true; ; isFirst = false)
        {
            var (seen, asked) = await clock.AskAsync(() => kubernetes.LeaseAsync(cancellationToken));
            first ??= seen;
            var isFree =
                seen.Holder is null
                || seen.Holder == Name
                || _expectsRestoredLease
                || (leader is not null && seen.Holder.StartsWith(DaemonPrefix, StringComparison.Ordinal))
                || unrenewed.HasHeld(asked, seen == first);
            if (isFree)
            {
                if (await HeldLease.TryTakeAsync(kubernetes, seen, Name, s_duration, clock.Time, cancellationToken) is { } held)
                {
                    _expectsRestoredLease = false;
                    return held;
                }
            }
            else if (seen != first)
            {
                // The lease has changed since the first read, so its holder is active.
                throw Busy(seen.Holder!);
            }
            else if (isFirst)
            {
                log.Notice($"{seen.Holder} was changing this cluster; checking whether that run is still active");
            }

            await Task.Delay(clock.Options.PollInterval, clock.Time, cancellationToken);
        }
    }

    private static SlipwayException Busy(string holder) =>
        new(FailureReason.Unsafe, $"another run is changing this cluster: {holder}")
        {
            Expected = "only one run at a time",
            Found = $"{holder} holds the lease slipway in kube-system",
            Hint = "wait until that run ends, then run the same command again; if it is the daemon's, 'slipway pause' ends it",
            IsBusy = true,
        };
}
