namespace Slipway.Xdp.Status;

/// <summary>Packets that the node lost for lack of buffers or CPU, by the place where it lost them.</summary>
public sealed record LossStatus
{
    /// <summary>A UDP socket that the validator reads was full, or UDP had no memory for it.</summary>
    public ulong UdpReceiveErrors { get; init; }

    /// <summary>A CPU's backlog was full: the second column of /proc/net/softnet_stat.</summary>
    public ulong SoftnetDrops { get; init; }

    /// <summary>The ring of a guarded NIC was full.</summary>
    public ulong NicMissed { get; init; }

    /// <summary>Such as "12 UDP receive errors, 3 softnet drops"; null when nothing was lost.</summary>
    public string? Describe()
    {
        string?[] places =
        [
            UdpReceiveErrors > 0 ? $"{UdpReceiveErrors} UDP receive errors" : null,
            SoftnetDrops > 0 ? $"{SoftnetDrops} softnet drops" : null,
            NicMissed > 0 ? $"{NicMissed} packets missed by the NIC" : null,
        ];
        return string.Join(", ", places.OfType<string>()) is { Length: > 0 } text ? text : null;
    }
}
