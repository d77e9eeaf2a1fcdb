using System.Globalization;

namespace Slipway.Core.Validators;

/// <summary>
/// Whether now is a good time to restart a validator (Agave: validator/src/commands/wait_for_restart_window). It does not wait for a new
/// snapshot, as Agave's command can.
/// </summary>
internal static class RestartWindow
{
    /// <summary>Half of Agave's shortest slot (runtime/src/slot_params.rs). A gap that lasts even so needs no measuring.</summary>
    public static readonly TimeSpan ShortestSlot = TimeSpan.FromMilliseconds(100);

    /// <summary>Agave's longest slot. Slots that take longer are late, and the cluster may return to its pace at any moment.</summary>
    public static readonly TimeSpan LongestSlot = TimeSpan.FromMilliseconds(400);

    /// <returns>Null when the validator is idle for long enough.</returns>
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

    /// <summary>This method tells whether a wait for a gap is in vain. Beyond the schedule's end, gaps like its own are expected.</summary>
    /// <returns>The longest gap that begins within the timeout, if that is too short; else null.</returns>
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

    /// <returns>Null when enough other validators vote.</returns>
    public static string? Problem(StakeBalance stake, double maxDelinquent) =>
        stake.Delinquent / stake.Total < maxDelinquent
            ? null
            : string.Create(CultureInfo.InvariantCulture, $"{stake.Delinquent / stake.Total:0.0%} of the cluster's stake is delinquent");
}

/// <summary>The slots in which a validator is leader, counted from the cluster's beginning.</summary>
/// <param name="End">The first slot that the schedule does not cover.</param>
internal sealed record LeaderSchedule(IReadOnlyList<long> Slots, long End)
{
    public long? Next(long from) => Slots.Where(slot => slot >= from).Min(slot => (long?)slot);

    /// <param name="slots">Counted from the beginning of the epoch that follows.</param>
    public LeaderSchedule WithEpoch(IEnumerable<long> slots, long length) =>
        new([.. Slots, .. slots.Where(slot => slot >= 0 && slot < length).Select(slot => End + slot)], End + length);
}

/// <param name="Slot">From the epoch's beginning.</param>
/// <param name="Slots">Slot count of the whole epoch.</param>
/// <param name="First">The epoch's first slot, counted from the cluster's beginning.</param>
internal sealed record EpochPosition(long Slot, long Slots, long First)
{
    public long AbsoluteSlot => First + Slot;
}

/// <summary>In lamports, of all vote accounts.</summary>
internal sealed record StakeBalance(double Delinquent, double Total);
