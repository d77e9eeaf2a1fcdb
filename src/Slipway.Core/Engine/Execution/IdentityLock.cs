using System.Collections.Concurrent;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Running;

/// <summary>
/// Lets only one run at a time move a validator's identity or stop one of its pods. Each validator has its own short lease, which is never
/// held during a long wait, so a switch can run concurrently with any other run.
/// </summary>
/// <param name="me">Returns a name that is unique among all active runs.</param>
internal sealed class IdentityLock(Func<string, ILeases> leases, Func<string> me, RunLog log, TimeProvider time)
{
    /// <summary>The lease duration. A run that is killed during a switch blocks runs on other machines for this long.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan s_lockTimeout = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<string, HeldLease> _held = [];

    /// <summary>
    /// Acquires the validator's lease, waiting for another run's switch to end. Anything observed before the call returns may be outdated.
    /// </summary>
    /// <exception cref="SlipwayException">Unsafe: the other run's switch did not end in time.</exception>
    public async Task<IAsyncDisposable> AcquireAsync(string validator, CancellationToken cancellationToken)
    {
        var lease = leases(LeaseName(validator));
        var started = new Moment(time);
        SharedLease? last = null;
        var unrenewed = new Streak(Duration);
        while (true)
        {
            var (seen, asked) = await time.AskAsync(() => lease.LeaseAsync(cancellationToken));
            var isFree = unrenewed.HasStayed(asked, seen) || seen.Holder is null || seen.Holder == me();
            if (isFree && await HeldLease.TryTakeAsync(lease, seen, me(), Duration, time, cancellationToken) is { } held)
            {
                return _held[validator] = held;
            }

            if (asked.IsAfter(started, s_lockTimeout))
            {
                throw Busy(validator, $"another run is still switching {validator}: {seen.Holder}");
            }

            if (!isFree && seen.Holder != last?.Holder)
            {
                log.Notice($"{seen.Holder} is switching {validator} or stopping one of its pods; waiting until that step ends");
            }

            last = seen;
            await Task.Delay(s_poll, time, cancellationToken);
        }
    }

    /// <summary>Throws if a held lease was lost; call it before each step. Makes no request while the leases are renewed in time.</summary>
    /// <exception cref="SlipwayException">Unsafe: another run has taken a lease.</exception>
    public async Task ThrowIfLostAsync()
    {
        foreach (var (validator, held) in _held)
        {
            if (await held.FindSuccessorAsync() is { } successor)
            {
                throw Busy(validator, $"another run has taken over the switch of {validator}: {successor}");
            }
        }
    }

    private static string LeaseName(string validator) => $"slipway-identity-{validator}";

    private static SlipwayException Busy(string validator, string message) =>
        new(FailureReason.Unsafe, message)
        {
            Expected = $"this run holds the lease {LeaseName(validator)} in kube-system",
            Hint = $"'slipway validator status' shows the holder; if there is none, run: slipway validator switch {validator}",
            IsBusy = true,
        };
}
