namespace Slipway.Core.Validators;

/// <summary>
/// Keeps a change of holder away from the identity's leader slots. A client that takes the identity just before one panics, and a client
/// that lacks one of the identity's blocks never gets it.
/// </summary>
/// <param name="Before">Slots until the next leader slot.</param>
/// <param name="After">Slots that the new holder has replayed since the last one.</param>
internal sealed record LeaderMargin(int Before, int After)
{
    /// <summary>
    /// A take that was delayed is refused this many slots before a leader slot, which leaves 2.2 seconds or more. The client's block loop
    /// needs up to one of them to notice a new identity (Agave: block_creation_loop.rs).
    /// </summary>
    private const int LastChance = 12;

    /// <summary>A gap that lies further ahead, 15 minutes or more, is not worth the wait.</summary>
    private const int Horizon = 4500;

    /// <summary>This margin loses no block: peers took up to 3 seconds to find a new holder.</summary>
    public static LeaderMargin Full { get; } = new(48, 8);

    /// <summary>This margin is for --skip-restart-window, and for an identity that makes no blocks now.</summary>
    public static LeaderMargin Least { get; } = new(24, 4);

    /// <returns>Null when the identity can move now.</returns>
    public string? FindObstacle(long slot, LeaderSchedule schedule) =>
        schedule.Next(slot - After) switch
        {
            null when schedule.End - slot < Before => "the epoch ends, and the next leader schedule is not known",
            { } next when next <= slot => "it is leader now",
            { } next when next - slot < Before => $"it is leader in {next - slot} slots",
            _ => null,
        };

    /// <summary>Checks whether waiting can help: the schedule has a gap that is wide enough, or ends soon.</summary>
    public bool HasGap(long slot, LeaderSchedule schedule)
    {
        List<long> edges = [slot, .. schedule.Slots.Where(own => own > slot && own < slot + Horizon).Order(), slot + Horizon];
        return edges.Zip(edges.Skip(1)).Any(gap => gap.Second - gap.First > Before + After);
    }

    /// <param name="slot">A slot without an obstacle, which the new holder has replayed.</param>
    public SlotWindow WindowAt(long slot, LeaderSchedule schedule) => new(slot - After, (schedule.Next(slot) ?? schedule.End) - LastChance);
}

/// <summary>The slots in which a step may run. The pod checks them itself, so a delayed request cannot miss them unnoticed.</summary>
internal sealed record SlotWindow(long First, long Last)
{
    private const int SlotsToHandOver = 4;

    /// <summary>Returns the window for the release. The holder may lag, and must leave its successor time to take over.</summary>
    public SlotWindow ForRelease() => new(0, Last - SlotsToHandOver);
}
