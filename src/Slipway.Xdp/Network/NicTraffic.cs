namespace Slipway.Xdp.Network;

/// <summary>An interface's counters since its creation (rtnl_link_stats64). Not every driver includes packets that XDP dropped.</summary>
public sealed record NicTraffic
{
    public required ulong RxPackets { get; init; }

    public required ulong TxPackets { get; init; }

    public required ulong RxBytes { get; init; }

    public required ulong TxBytes { get; init; }

    public required ulong RxErrors { get; init; }

    public required ulong TxErrors { get; init; }

    public required ulong RxDropped { get; init; }

    public required ulong TxDropped { get; init; }

    /// <summary>Packets lost because the receive ring was full, before any program ran.</summary>
    public required ulong RxMissed { get; init; }
}
