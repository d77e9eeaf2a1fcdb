namespace Slipway.Xdp;

/// <summary>The verdict on a packet (enum slw_verdict in bpf/solana_xdp.h).</summary>
public enum Verdict : byte
{
    /// <summary>The packet was passed on.</summary>
    Pass = 0,

    /// <summary>The packet was dropped.</summary>
    Drop = 1,

    /// <summary>The packet would have been dropped, but passed because of observe mode or an expired agent heartbeat.</summary>
    WouldDrop = 2,

    /// <summary>The packet was redirected to a quarantine CPU.</summary>
    Quarantine = 3,
}
