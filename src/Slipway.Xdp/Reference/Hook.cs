namespace Slipway.Xdp.Reference;

/// <summary>The kernel hook that the program is attached to. bpf/README.md lists the few differences between the hooks.</summary>
public enum Hook
{
    /// <summary>XDP in the driver, either alone or chained in front of another application's program.</summary>
    Xdp,

    /// <summary>
    /// At the head of the tcx ingress chain, after the kernel has allocated a socket buffer. Quarantine is not available there.
    /// </summary>
    Tcx,
}
