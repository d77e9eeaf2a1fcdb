namespace Slipway.Xdp;

/// <summary>The class of a source (enum slw_class in bpf/solana_xdp.h).</summary>
public enum PeerClass : byte
{
    /// <summary>Not listed in any table.</summary>
    Unknown = 0,

    /// <summary>An unstaked sender that appears in gossip or that the operator listed.</summary>
    Known = 1,

    /// <summary>A validator with stake.</summary>
    Staked = 2,

    /// <summary>A sender that the operator has banned.</summary>
    Banned = 3,

    /// <summary>The node's own address, which is spoofed if it appears as a source.</summary>
    Own = 4,

    /// <summary>
    /// An operator's address. Its packets are never dropped, except on the validator's UDP ports, where it is treated as a peer.
    /// </summary>
    Operator = 5,

    /// <summary>
    /// A node of the same cluster. Its packets are never dropped, except on the validator's UDP ports, where it is treated as a peer.
    /// </summary>
    Node = 6,
}
