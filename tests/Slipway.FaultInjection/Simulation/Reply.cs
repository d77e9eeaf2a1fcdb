using Slipway.Core.Failures;

namespace Slipway.FaultInjection.Simulation;

/// <summary>
/// This class carries the answers of all ports. In every third seed some arrive late, and tell how things were when they were asked.
/// </summary>
internal sealed class Reply(SteppedClock clock, int seed)
{
    private static readonly TimeSpan s_requestTimeout = TimeSpan.FromSeconds(10);

    /// <summary>These dice are not the scenario's, so one more question does not change its moves.</summary>
    private readonly Random? _dice = seed % 3 == 0 ? new(seed) : null;

    private bool _isSlow;
    private TimeSpan _lateUntil;
    private TimeSpan _lateFor;

    /// <summary>This time passes only while no late answer is on its way. Slipway's speed is judged by it.</summary>
    public TimeSpan PromptTime => Max(clock.Elapsed, _lateUntil) - _lateFor;

    /// <summary>As from a real connection, a failure comes in the task and not from the call.</summary>
    /// <param name="timeout">The answer arrives within this time. Null stands for that of an ordinary request.</param>
    public Task<T> WithAsync<T>(Func<T> answer, CancellationToken killed, CancellationToken cancellationToken, TimeSpan? timeout = null)
    {
        if (killed.IsCancellationRequested || cancellationToken.IsCancellationRequested)
        {
            return Task.FromCanceled<T>(killed.IsCancellationRequested ? killed : cancellationToken);
        }

        // Late answers come in spells, as from a server that is overloaded.
        _isSlow = _dice is not null && (_isSlow ? !_dice.OneIn(3) : _dice.OneIn(60));
        var computed = ComputeAsync(answer);
        return _isSlow ? DeliverAsync(computed, (timeout ?? s_requestTimeout) * _dice!.NextDouble(), cancellationToken) : computed;
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private static Task<T> ComputeAsync<T>(Func<T> answer)
    {
        try
        {
            return Task.FromResult(answer());
        }
        catch (SlipwayException error)
        {
            return Task.FromException<T>(error);
        }
    }

    private async Task<T> DeliverAsync<T>(Task<T> computed, TimeSpan delay, CancellationToken cancellationToken)
    {
        var from = Max(clock.Elapsed, _lateUntil);
        _lateUntil = Max(from, clock.Elapsed + delay);
        _lateFor += _lateUntil - from;
        await Task.Delay(delay, clock, cancellationToken);
        return await computed;
    }
}
