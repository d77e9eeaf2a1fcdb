using System.Security.Cryptography;
using System.Text;
using Slipway.Core.Etcd;
using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Running;

/// <summary>
/// Lets one run at a time change a cluster, wherever it was started: a lock in the state folder is seen by that folder's runs alone.
/// The lease of a run that died is free once nobody has renewed it for <see cref="s_duration"/>.
/// </summary>
/// <param name="leader">Null unless a daemon makes the run. It need not wait for the run of a former leader, whose term is over.</param>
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
    private const string OfDaemon = "slipway serve ";

    private static readonly TimeSpan s_duration = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan s_retryEvery = TimeSpan.FromSeconds(15);

    private readonly CancellationTokenSource _stop = new();

    /// <summary>The same for all runs of a folder, which exclude each other: one that was killed is continued at once.</summary>
    private readonly Lazy<string> _me = new(() =>
        leader is not null
            ? OfDaemon + leader.Name
            : $"{Environment.UserName}@{Environment.MachineName} "
                + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(folder.Path + ReadId(folder))))[..8]
    );

    private readonly SemaphoreSlim _acquiring = new(1);

    /// <summary>Null until the lock is held.</summary>
    private HeldLease? _held;

    /// <summary>When the API last was away, so that nobody could take the lease; null when it was not, and where none is needed.</summary>
    private Moment? _missed;

    /// <summary>Whether etcd got other data, in which the lease has a holder of that time.</summary>
    private bool _isOfFormerData;

    /// <inheritdoc cref="_me"/>
    public string Name => _me.Value;

    public bool IsHeld => _held is not null;

    /// <summary>Held until the run ends. Does nothing when the run has it already, and where there is no Kubernetes yet.</summary>
    /// <returns>Whether the run has it since this call.</returns>
    /// <exception cref="SlipwayException">Unsafe: another run has it.</exception>
    public async Task<bool> AcquireAsync(CancellationToken cancellationToken)
    {
        if (_held is not null || EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) != true)
        {
            return false;
        }

        try
        {
            _held = await AcquireLeaseAsync(cancellationToken);
            _missed = null;
            return true;
        }
        catch (SlipwayException error) when (error.Reason != FailureReason.Unsafe)
        {
            // The change may be what brings the API back.
            if (_missed is null)
            {
                log.Notice($"could not check whether another run is changing this cluster: {error.Message}", warning: true);
            }

            _missed = clock.Now;
            return false;
        }
    }

    /// <summary>
    /// Before each effect. A run that was stopped for longer than its lease lasts asks first whose the lease is: what it has planned may be
    /// long out of date. One that could not take the lease tries again.
    /// </summary>
    /// <exception cref="SlipwayException">Unsafe: another run has the lease, or has had it since.</exception>
    public async Task ThrowIfLostAsync()
    {
        await AcquireMissedAsync();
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

    /// <summary>Before etcd gets other data: the lease holder in that data is not a run that is active now.</summary>
    public void ExpectFormerData()
    {
        _isOfFormerData = true;
        _held?.IsOfFormerData = true;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _stop.Dispose();
        _acquiring.Dispose();
        await (_held?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    /// <summary>Made up once: two operators may have the same name, machine name and path.</summary>
    private static string ReadId(StateFolder folder)
    {
        if (!File.Exists(folder.Id))
        {
            PrivateFiles.Write(folder.Id, Guid.NewGuid().ToString());
        }

        return RegularFile.ReadText(folder.Id);
    }

    private async Task AcquireMissedAsync()
    {
        await _acquiring.WaitAsync();
        try
        {
            if (_missed is null || _missed.IsWithin(s_retryEvery))
            {
                return;
            }

            // An API that is away must not hold up what brings it back.
            using var brief = new CancellationTokenSource(TimeSpan.FromSeconds(5), clock.Time);
            await kubernetes.LeaseAsync(brief.Token);
            await AcquireAsync(_stop.Token);
        }
        catch (Exception error) when (error is SlipwayException { Reason: not FailureReason.Unsafe } or OperationCanceledException)
        {
            _missed = clock.Now;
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
                || _isOfFormerData
                || (leader is not null && seen.Holder.StartsWith(OfDaemon, StringComparison.Ordinal))
                || unrenewed.HasHeld(asked, seen == first);
            if (isFree && await HeldLease.TryTakeAsync(kubernetes, seen, Name, s_duration, clock.Time, cancellationToken) is { } held)
            {
                _isOfFormerData = false;
                return held;
            }

            if (!isFree && seen != first)
            {
                throw Busy(seen.Holder!);
            }

            if (!isFree && isFirst)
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
