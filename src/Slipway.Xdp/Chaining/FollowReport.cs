namespace Slipway.Xdp.Chaining;

/// <summary>
/// The result of checking an interface's XDP slot (its attachment point for an XDP program) in follow mode. In this mode another
/// application owns the slot, and the filter inserts itself in front of that application's program.
/// </summary>
/// <param name="Outcome">The state found and the action taken.</param>
/// <param name="Program">The name of the owner's program, cut to 15 characters; empty where there is none.</param>
/// <param name="ProgramId">The id of the owner's program; 0 if there is none.</param>
public sealed record FollowReport(FollowOutcome Outcome, string Program, uint ProgramId)
{
    /// <summary>
    /// The reason why the filter does not run in front of another application's XDP program; empty if the filter does run there.
    /// </summary>
    public string Why =>
        Outcome switch
        {
            FollowOutcome.Free => "the XDP slot is free, and is left for its later owner",
            FollowOutcome.NoLink => $"{Name} was attached by netlink, without a link that could be joined",
            FollowOutcome.Unfit => $"no variant of the filter fits {Name}",
            FollowOutcome.Contested => $"another filter, {Name}, is in the slot, and two that follow would fight",
            FollowOutcome.Raced => $"{Name} was changed by its owner each time when it was to be joined",
            _ => "",
        };

    private string Name => Program.Length > 0 ? Program : $"program {ProgramId}";
}
