namespace Slipway.Xdp.Chaining;

/// <summary>
/// The outcome of checking an XDP slot in follow mode, in which the filter is chained in front of the slot owner's program.
/// </summary>
public enum FollowOutcome
{
    /// <summary>The slot is empty. It stays free for its future owner, and the filter uses the tcx chain meanwhile.</summary>
    Free,

    /// <summary>The filter was already running in front of the owner's program.</summary>
    InPlace,

    /// <summary>This check put the filter in front of the owner's program.</summary>
    Joined,

    /// <summary>The slot's owner attached its program by netlink, so there is no bpf_link to insert the filter into.</summary>
    NoLink,

    /// <summary>No variant of the filter fits the owner's program; nothing was changed.</summary>
    Unfit,

    /// <summary>
    /// Another Slipway filter is in the slot. This filter is not inserted, because the two would keep displacing each other.
    /// </summary>
    Contested,

    /// <summary>The owner changed its program during the check. Check again.</summary>
    Raced,
}
