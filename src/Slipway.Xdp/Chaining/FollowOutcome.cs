namespace Slipway.Xdp.Chaining;

/// <summary>
/// The outcome of checking an XDP slot in follow mode, in which the filter is chained in front of the slot owner's program.
/// </summary>
public enum FollowOutcome
{
    /// <summary>The XDP slot is empty. The filter leaves it free for another application and uses the tcx chain meanwhile.</summary>
    Free,

    /// <summary>The filter was already running in front of the other application's XDP program.</summary>
    InPlace,

    /// <summary>This check inserted the filter in front of the other application's XDP program.</summary>
    Joined,

    /// <summary>The other application attached its XDP program by netlink, so there is no bpf_link to insert the filter into.</summary>
    NoLink,

    /// <summary>No variant of the filter is compatible with the other application's XDP program; nothing was changed.</summary>
    Unfit,

    /// <summary>
    /// Another Slipway filter is in the slot. This filter is not inserted, because the two would keep displacing each other.
    /// </summary>
    Contested,

    /// <summary>The other application replaced its XDP program during the check. Check again.</summary>
    Raced,
}
