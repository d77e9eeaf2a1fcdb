namespace Slipway.Core.Daemon;

/// <summary>A spec is acted on only when all of it has been the same for a while: a file that is cut short may well be valid.</summary>
/// <param name="Checksum">See <see cref="SpecChecksum.ForWhole"/>.</param>
/// <param name="IsFirst">True for the spec that this process began with.</param>
internal sealed record SpecRest(string Checksum, DateTimeOffset Ends, bool IsFirst)
{
    private static readonly TimeSpan s_length = TimeSpan.FromSeconds(10);

    /// <param name="last">Of the check before; null for the first check.</param>
    public static SpecRest Follow(SpecRest? last, string checksum, DateTimeOffset now) =>
        last?.Checksum == checksum ? last : new(checksum, now + s_length, IsFirst: last is null);

    /// <summary>A daemon that starts with the spec that has rested under the last leader need not wait again.</summary>
    public bool IsOver(DaemonRecord record, DateTimeOffset now) => now >= Ends || (IsFirst && record.Rested == Checksum);
}
