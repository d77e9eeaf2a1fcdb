using System.Globalization;

namespace Slipway.Core.Validators;

/// <summary>
/// Decides whether a validator can restart now (Agave: validator/src/commands/wait_for_restart_window). Unlike Agave's command, it cannot
/// wait for a new snapshot.
/// </summary>
internal static class RestartWindow
{
    /// <summary>
    /// A lower bound for the slot time: half of Agave's shortest (runtime/src/slot_params.rs). If a gap between leader slots is long enough
    /// even at this slot time, the real slot time need not be measured.
    /// </summary>
    public static readonly TimeSpan ShortestSlot = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// An upper bound for the slot time: the longest that Agave defines. A longer measured slot time is reduced to this value. Such a
    /// slowdown is temporary and may end at any moment, so relying on it would overestimate the time until the next leader slot.
    /// </summary>
    public static readonly TimeSpan LongestSlot = TimeSpan.FromMilliseconds(400);

    /// <returns>The reason to wait; null if the gap before the next leader slot is long enough.</returns>
    public static string? Problem(long slot, LeaderSchedule schedule, TimeSpan slotTime, TimeSpan minIdle)
    {
        var next = schedule.Next(slot);
        var idle = slotTime * ((next ?? schedule.End) - slot);
        var minutes = string.Create(CultureInfo.InvariantCulture, $"{idle.TotalMinutes:0.#} min");
        return idle >= minIdle ? null
            : next is null ? $"the epoch ends in {minutes}, and the next leader schedule is not known"
            : next == slot ? "it is leader now"
            : $"it is leader in {minutes}";
    }

    /// <summary>
    /// Checks whether waiting for a gap between leader slots is pointless. Gaps beyond the end of the schedule are assumed to resemble the
    /// known gaps.
    /// </summary>
    /// <returns>
    /// The duration of the longest gap that begins before the timeout, if even that gap is too short for a restart. Null if waiting may
    /// succeed.
    /// </returns>
    public static TimeSpan? FindShortGap(long slot, LeaderSchedule schedule, TimeSpan slotTime, RestartWindowOptions options)
    {
        var last = slot + (long)(options.Timeout / slotTime);
        var isCovered = last + (long)(options.MinIdleTime / slotTime) <= schedule.End;
        if (schedule.Slots.Count == 0 && last >= schedule.End)
        {
            return null;
        }

        var first = isCovered ? slot : schedule.Slots.Append(slot).Min();
        long[] bounds = [first, .. schedule.Slots.Where(own => own > first).Order(), schedule.End];
        var longest = slotTime * bounds.Zip(bounds.Skip(1)).Where(gap => gap.First <= last).Max(gap => gap.Second - gap.First);
        return longest < options.MinIdleTime ? longest : null;
    }

    /// <returns>The reason to wait; null if the cluster's delinquent stake is below the limit.</returns>
    public static string? Problem(StakeBalance stake, double maxDelinquent) =>
        stake.Delinquent / stake.Total < maxDelinquent
            ? null
            : string.Create(CultureInfo.InvariantCulture, $"{stake.Delinquent / stake.Total:0.0%} of the cluster's stake is delinquent");
}

/// <summary>A validator's leader slots, as absolute slot numbers.</summary>
/// <param name="End">The first slot that the schedule does not cover.</param>
internal sealed record LeaderSchedule(IReadOnlyList<long> Slots, long End)
{
    public long? Next(long from) => Slots.Where(slot => slot >= from).Min(slot => (long?)slot);

    /// <param name="slots">The leader slots of the next epoch, relative to its first slot.</param>
    public LeaderSchedule WithEpoch(IEnumerable<long> slots, long length) =>
        new([.. Slots, .. slots.Where(slot => slot >= 0 && slot < length).Select(slot => End + slot)], End + length);
}

/// <param name="Slot">The slot index within the epoch.</param>
/// <param name="Slots">Slot count of the whole epoch.</param>
/// <param name="First">The absolute number of the epoch's first slot.</param>
internal sealed record EpochPosition(long Slot, long Slots, long First)
{
    public long AbsoluteSlot => First + Slot;
}

/// <summary>The delinquent and total stake of all vote accounts, in lamports.</summary>
internal sealed record StakeBalance(double Delinquent, double Total);
