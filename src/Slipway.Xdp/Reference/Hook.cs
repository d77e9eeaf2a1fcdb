namespace Slipway.Xdp.Reference;

/// <summary>The kernel hook that the program is attached to. bpf/README.md lists the few differences between the hooks.</summary>
public enum Hook
{
    /// <summary>In the driver, or in front of another owner's program there.</summary>
    Xdp,

    /// <summary>
    /// At the head of the tcx ingress chain, after the kernel has allocated a socket buffer. Quarantine is not available there.
    /// </summary>
    Tcx,
}
