namespace Slipway.Xdp;

/// <summary>
/// Why a packet was passed, dropped or quarantined (enum slw_reason in bpf/solana_xdp.h). The reason determines the verdict; see
/// <see cref="Reasons"/>. The values are counter indexes, and gaps are unused.
/// </summary>
public enum Reason : byte
{
    /// <summary>The frame is neither IPv4 nor IPv6, or is too short for the IP header.</summary>
    NotIp = 0,

    /// <summary>The destination is not one of the node's addresses.</summary>
    NotOurs = 1,

    /// <summary>The packet is not for a TCP or UDP port that has a role.</summary>
    NotGuarded = 2,

    /// <summary>A non-initial IP fragment, which carries no port.</summary>
    FragmentRest = 3,

    /// <summary>The packet passed all checks.</summary>
    Accepted = 4,

    /// <summary>A TCP packet after the first SYN, or a QUIC packet after the Initial.</summary>
    Established = 5,

    /// <summary>From the operator's addresses.</summary>
    FromOperator = 6,

    /// <summary>From a node of the same cluster.</summary>
    FromNode = 7,

    /// <summary>To a port of Talos, Kubernetes, etcd, the kubelet or Cilium.</summary>
    ProtectedPort = 8,

    /// <summary>The IP version, header length or total length is invalid.</summary>
    IpHeader = 10,

    /// <summary>The IPv6 extension headers are too many or extend beyond the packet.</summary>
    Ipv6Chain = 11,

    /// <summary>A martian source address, such as loopback or multicast.</summary>
    Martian = 12,

    /// <summary>Source equals destination.</summary>
    Land = 13,

    /// <summary>One of the node's own addresses as source.</summary>
    OwnSource = 14,

    /// <summary>A source that the operator has banned.</summary>
    Banned = 15,

    /// <summary>A fragment: Solana never fragments.</summary>
    Fragment = 16,

    /// <summary>The UDP or TCP length is invalid.</summary>
    L4Length = 17,

    /// <summary>Port 0.</summary>
    PortZero = 18,

    /// <summary>UDP from a source port below 1024, which indicates a reflection attack.</summary>
    SourcePort = 19,

    /// <summary>A combination of TCP flags that no stack sends.</summary>
    TcpFlags = 20,

    /// <summary>No gossip message has this tag.</summary>
    GossipTag = 22,

    /// <summary>The gossip message cannot have this size.</summary>
    GossipSize = 23,

    /// <summary>The gossip message has more values or prunes than the protocol allows.</summary>
    GossipCount = 24,

    /// <summary>A gossip prune message whose sender differs from its signer.</summary>
    GossipOrigin = 25,

    /// <summary>No shred has this size.</summary>
    ShredSize = 26,

    /// <summary>No shred has this variant.</summary>
    ShredVariant = 27,

    /// <summary>The shred's index exceeds the maximum for a slot.</summary>
    ShredIndex = 28,

    /// <summary>A shred of another cluster or fork.</summary>
    ShredVersion = 29,

    /// <summary>No repair request has this tag.</summary>
    RepairTag = 30,

    /// <summary>The repair request cannot have this size.</summary>
    RepairSize = 31,

    /// <summary>The repair request is addressed to another validator identity.</summary>
    RepairRecipient = 32,

    /// <summary>The QUIC header is not valid for a packet sent to a server.</summary>
    QuicHeader = 33,

    /// <summary>A client's QUIC Initial packet is shorter than RFC 9000 allows.</summary>
    QuicInitialSize = 34,

    /// <summary>The payload's length or signature count is not valid for a Solana transaction.</summary>
    Transaction = 35,

    /// <summary>The packet exceeds its source's rate limit.</summary>
    SourceLimit = 36,

    /// <summary>The packet exceeds the rate limit that its group shares.</summary>
    ClassLimit = 37,

    /// <summary>Like <see cref="SourceLimit"/>, but the packet is redirected to a quarantine CPU.</summary>
    QuarantineSource = 38,

    /// <summary>Like <see cref="ClassLimit"/>, but the packet is redirected to a quarantine CPU.</summary>
    QuarantineClass = 39,
}
