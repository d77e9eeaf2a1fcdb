namespace Slipway.Xdp.Attaching;

/// <summary>The hook where the filter is attached, ordered from the lowest to the highest cost of dropping a packet.</summary>
public enum AttachPlace
{
    /// <summary>The filter is not attached.</summary>
    None,

    /// <summary>Native XDP in the driver, before a socket buffer is allocated.</summary>
    Driver,

    /// <summary>
    /// Chained in front of another application's XDP program, inside that application's bpf_link (<c>SlotPolicy.Follow</c>).
    /// </summary>
    Followed,

    /// <summary>The head of the tcx ingress chain, which can be shared with other programs. Costs about 90 ns more per packet.</summary>
    Tcx,

    /// <summary>Generic XDP in the network stack.</summary>
    Generic,
}
