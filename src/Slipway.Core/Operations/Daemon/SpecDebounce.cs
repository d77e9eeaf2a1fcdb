namespace Slipway.Core.Daemon;

/// <summary>Delays acting on a spec until it has been unchanged for a while, because a partly written file can be valid.</summary>
/// <param name="Checksum">See <see cref="SpecChecksum.ForWhole(DesiredState)"/>.</param>
/// <param name="IsFirst">True for the spec that this process began with.</param>
internal sealed record SpecDebounce(string Checksum, DateTimeOffset Ends, bool IsFirst)
{
    private static readonly TimeSpan s_length = TimeSpan.FromSeconds(10);

    /// <param name="last">The value of the previous check; null for the first check.</param>
    public static SpecDebounce Follow(SpecDebounce? last, string checksum, DateTimeOffset now) =>
        last?.Checksum == checksum ? last : new(checksum, now + s_length, IsFirst: last is null);

    /// <summary>
    /// True if the delay has passed. There is no delay if the daemon started with a spec that the previous leader has already waited for.
    /// </summary>
    public bool IsOver(DaemonRecord record, DateTimeOffset now) => now >= Ends || (IsFirst && record.Rested == Checksum);
}
