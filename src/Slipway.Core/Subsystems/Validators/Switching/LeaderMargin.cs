namespace Slipway.Core.Validators;

/// <summary>
/// The distance that an identity switch keeps from the identity's leader slots. A client panics if it takes the identity just before a
/// leader slot. If it takes the identity too soon after a leader slot, it may lack that slot's block, and a client cannot fetch blocks that
/// its current identity produced.
/// </summary>
/// <param name="Before">The minimum number of slots until the next leader slot.</param>
/// <param name="After">The minimum number of slots that the new holder must have replayed since the last leader slot.</param>
internal sealed record LeaderMargin(int Before, int After)
{
    /// <summary>
    /// A delayed command to take the identity is refused if a leader slot is within this many slots (at least 2.2 seconds). The client's
    /// block loop needs up to one second to notice a new identity (Agave: block_creation_loop.rs).
    /// </summary>
    private const int LastChance = 12;

    /// <summary>The number of slots to search for a gap, which is at least 15 minutes. A later gap is not worth waiting for.</summary>
    private const int Horizon = 4500;

    /// <summary>
    /// The full margin, with which no block is lost. It covers the measured 3 seconds that peers may need to find a new holder.
    /// </summary>
    public static LeaderMargin Full { get; } = new(48, 8);

    /// <summary>The shorter margin, for --skip-restart-window and for an identity that currently produces no blocks.</summary>
    public static LeaderMargin Least { get; } = new(24, 4);

    /// <returns>The reason to wait; null if the identity can move now.</returns>
    public string? FindObstacle(long slot, LeaderSchedule schedule) =>
        schedule.Next(slot - After) switch
        {
            null when schedule.End - slot < Before => "the epoch ends, and the next leader schedule is not known",
            { } next when next <= slot => "it is leader now",
            { } next when next - slot < Before => $"it is leader in {next - slot} slots",
            _ => null,
        };

    /// <summary>
    /// Checks whether waiting can help: the known leader slots leave a wide enough gap within the search horizon. Slots beyond the end of
    /// the schedule count as free.
    /// </summary>
    public bool HasGap(long slot, LeaderSchedule schedule)
    {
        List<long> edges = [slot, .. schedule.Slots.Where(own => own > slot && own < slot + Horizon).Order(), slot + Horizon];
        return edges.Zip(edges.Skip(1)).Any(gap => gap.Second - gap.First > Before + After);
    }

    /// <param name="slot">A slot without an obstacle, which the new holder has replayed.</param>
    public SlotWindow WindowAt(long slot, LeaderSchedule schedule) => new(slot - After, (schedule.Next(slot) ?? schedule.End) - LastChance);
}

/// <summary>
/// The slot range in which a step may run. The pod checks the range itself, so a delayed request cannot run outside it unnoticed.
/// </summary>
internal sealed record SlotWindow(long First, long Last)
{
    private const int SlotsToHandOver = 4;

    /// <summary>
    /// Returns the slot range in which the holder may give up the identity. It has no lower bound, because the holder may lag, and it ends
    /// early enough for the target to take over.
    /// </summary>
    public SlotWindow ForRelease() => new(0, Last - SlotsToHandOver);
}
