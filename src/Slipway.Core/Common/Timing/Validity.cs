namespace Slipway.Core.Timing;

/// <summary>
/// A validity is the time for which a lease is surely ours. Make it before the request that takes or renews the lease. It counts by two
/// clocks: the steady one stands still while a machine sleeps, and the other can be set back.
/// </summary>
internal sealed class Validity(TimeProvider time, TimeSpan length)
{
    private readonly Moment _steady = new(time);
    private readonly DateTimeOffset _began = time.GetUtcNow();

    public TimeSpan Left => length - TimeSpan.FromTicks(Math.Max(_steady.Age.Ticks, (time.GetUtcNow() - _began).Ticks));

    public bool IsOver => Left <= TimeSpan.Zero;
}
