namespace Slipway.Xdp;

/// <summary>The four groups of senders that counters and rate limits distinguish (enum slw_group in bpf/solana_xdp.h).</summary>
public enum PeerGroup : byte
{
    /// <summary>Class <see cref="PeerClass.Unknown"/>.</summary>
    Unknown = 0,

    /// <summary>Class <see cref="PeerClass.Known"/>.</summary>
    Known = 1,

    /// <summary>Class <see cref="PeerClass.Staked"/>.</summary>
    Staked = 2,

    /// <summary>All other classes. The counter's reason identifies the class.</summary>
    Special = 3,
}
