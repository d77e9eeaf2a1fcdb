namespace Slipway.Xdp.Attaching;

/// <summary>The filter's policy for an interface's single XDP slot.</summary>
public enum SlotPolicy
{
    /// <summary>Uses the XDP slot if it is free, and otherwise the tcx chain.</summary>
    Own,

    /// <summary>
    /// Runs in front of the slot owner's program, inside the owner's link. Uses the tcx chain while the slot has no owner.
    /// </summary>
    Follow,

    /// <summary>Leaves the XDP slot to other programs and attaches at the head of the tcx chain.</summary>
    Tcx,

    /// <summary>Does not attach the filter.</summary>
    Off,
}
