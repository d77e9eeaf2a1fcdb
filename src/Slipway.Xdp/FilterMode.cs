namespace Slipway.Xdp;

/// <summary>Selects how the filter acts on its verdicts (enum slw_mode in bpf/solana_xdp.h).</summary>
public enum FilterMode : byte
{
    /// <summary>Passes all packets without inspecting them. This is the state of an unconfigured program.</summary>
    Off = 0,

    /// <summary>Counts what it would drop, and drops nothing.</summary>
    Observe = 1,

    /// <summary>Drops the packets that violate a rule or a rate limit.</summary>
    Enforce = 2,

    /// <summary>
    /// Drops floods from unknown senders, but drops packets from peers only after the node has lost packets. The agent implements this mode
    /// by switching the program between <see cref="Observe"/> and <see cref="Enforce"/>.
    /// </summary>
    Guard = 3,
}
