namespace Slipway.Core.Timing;

/// <summary>
/// The time during which this process is certain to hold a lease. Create it before the request that acquires or renews the lease. It uses
/// two clocks, because the monotonic clock pauses while a machine sleeps, and the wall clock can be set back.
/// </summary>
internal sealed class LeaseValidity(TimeProvider time, TimeSpan length)
{
    private readonly Moment _steady = new(time);
    private readonly DateTimeOffset _began = time.GetUtcNow();

    public TimeSpan Left => length - TimeSpan.FromTicks(Math.Max(_steady.Age.Ticks, (time.GetUtcNow() - _began).Ticks));

    public bool IsOver => Left <= TimeSpan.Zero;
}
