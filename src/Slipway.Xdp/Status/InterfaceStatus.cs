namespace Slipway.Xdp.Status;

/// <summary>A network interface and how the filter is attached to it.</summary>
public sealed record InterfaceStatus
{
    public required string Name { get; init; }

    public required int Index { get; init; }

    public required string Mac { get; init; }

    public required string Driver { get; init; }

    public required int Mtu { get; init; }

    public required bool Up { get; init; }

    /// <summary>Requested mode: own, follow, tcx or off.</summary>
    public required string Slot { get; init; }

    /// <summary>Actual mode: driver-frags, driver, tcx, generic, follow or none.</summary>
    public required string Attach { get; init; }

    /// <summary>The XDP slot's owner, as text; empty when it is free.</summary>
    public required string Owner { get; init; }

    /// <summary>Why the filter uses this attach mode rather than a better one, as text.</summary>
    public required string Why { get; init; }

    public required ulong RxPackets { get; init; }

    public required ulong RxBytes { get; init; }

    public required ulong TxPackets { get; init; }

    public required ulong TxBytes { get; init; }

    /// <summary>The sum of receive errors, drops and frames lost to a full ring.</summary>
    public required ulong RxErrors { get; init; }

    public required ulong TxErrors { get; init; }

    /// <summary>The receive rate in bits per second since the previous status; 0 in the first status.</summary>
    public double RxBitsPerSecond { get; init; }

    public double TxBitsPerSecond { get; init; }
}
