namespace Slipway.Xdp;

/// <summary>The purpose of a local port (enum slw_role in bpf/solana_xdp.h): a byte per port and protocol in the port table.</summary>
public enum PortRole : byte
{
    /// <summary>An unfiltered port, whose packets always pass.</summary>
    None = 0,

    /// <summary>Gossip over UDP.</summary>
    Gossip = 1,

    /// <summary>Shreds received through Turbine.</summary>
    Tvu = 2,

    /// <summary>Transactions over plain UDP, forwarded ones too.</summary>
    Tpu = 3,

    /// <summary>A QUIC server port that never opens outgoing connections.</summary>
    TpuQuic = 4,

    /// <summary>Votes over plain UDP.</summary>
    Vote = 5,

    /// <summary>The repair client: shreds with a nonce, and pings.</summary>
    Repair = 6,

    /// <summary>The repair server: requests and pongs.</summary>
    ServeRepair = 7,

    /// <summary>JSON-RPC and its WebSocket subscriptions, over TCP.</summary>
    Rpc = 8,

    /// <summary>A QUIC port that also opens outgoing connections.</summary>
    Quic = 9,

    /// <summary>A port with unknown content, to which only rate limits apply.</summary>
    Guarded = 10,

    /// <summary>The role under which non-initial IP fragments are rate limited, because they carry no port.</summary>
    Fragment = 11,
}
