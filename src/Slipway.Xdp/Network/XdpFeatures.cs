namespace Slipway.Xdp.Network;

/// <summary>Capabilities that a driver advertises, by the netdev family (linux/netdev.h, kernel 6.3 and later).</summary>
[Flags]
public enum XdpFeatures : ulong
{
    None = 0,

    /// <summary>Runs programs in driver mode: pass, drop, abort, transmit.</summary>
    Basic = 1,

    Redirect = 2,
    RedirectTarget = 4,
    ZeroCopySockets = 8,
    HardwareOffload = 16,

    /// <summary>Supports multi-buffer frames, which driver mode needs at MTU 9000 (with a frags program).</summary>
    Fragments = 32,

    FragmentsTarget = 64,
}
