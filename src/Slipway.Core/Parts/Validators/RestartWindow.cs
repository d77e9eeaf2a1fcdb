using System.Globalization;

namespace Slipway.Core.Validators;

/// <summary>
/// Whether now is a good time to restart a validator (Agave: validator/src/commands/wait_for_restart_window). It does not wait for a new
/// snapshot, as Agave's command can.
/// </summary>
internal static class RestartWindow
{
    /// <summary>Agave: DEFAULT_S_PER_SLOT.</summary>
    private const double SecondsPerSlot = 0.4;

    /// <param name="leaderSlots">In which the validator is leader, counted from the epoch's beginning.</param>
    /// <returns>Null when the validator is idle for long enough.</returns>
    public static string? Problem(EpochPosition now, IEnumerable<long> leaderSlots, TimeSpan minIdle)
    {
        var needed = (long)(minIdle.TotalSeconds / SecondsPerSlot);
        if (now.Slot + needed > now.Slots)
        {
            return $"the epoch ends in {Minutes(now.Slots - now.Slot)}, and the next leader schedule is not known";
        }

        var next = leaderSlots.Where(slot => slot >= now.Slot).DefaultIfEmpty(long.MaxValue).Min();
        return next == long.MaxValue || next - now.Slot >= needed ? null
            : next == now.Slot ? "it is leader now"
            : $"it is leader in {Minutes(next - now.Slot)}";
    }

    /// <returns>Null when enough other validators vote.</returns>
    public static string? Problem(StakeBalance stake, double maxDelinquent) =>
        stake.Delinquent / stake.Total < maxDelinquent
            ? null
            : string.Create(CultureInfo.InvariantCulture, $"{stake.Delinquent / stake.Total:0.0%} of the cluster's stake is delinquent");

    private static string Minutes(long slots) => string.Create(CultureInfo.InvariantCulture, $"{slots * SecondsPerSlot / 60:0.#} min");
}

/// <param name="Slot">From the epoch's beginning.</param>
/// <param name="Slots">Slot count of the whole epoch.</param>
/// <param name="First">The epoch's first slot, counted from the cluster's beginning.</param>
internal sealed record EpochPosition(long Slot, long Slots, long First);

/// <summary>In lamports, of all vote accounts.</summary>
internal sealed record StakeBalance(double Delinquent, double Total);
