namespace Slipway.Xdp.Attaching;

/// <summary>The filter's policy for an interface's single XDP slot.</summary>
public enum SlotPolicy
{
    /// <summary>Uses the XDP slot if it is free, and otherwise the tcx chain.</summary>
    Own,

    /// <summary>
    /// Chains the filter in front of another application's XDP program, inside that application's link. Uses the tcx chain while the XDP
    /// slot is free.
    /// </summary>
    Follow,

    /// <summary>Leaves the XDP slot to other programs and attaches at the head of the tcx chain.</summary>
    Tcx,

    /// <summary>Does not attach the filter.</summary>
    Off,
}
