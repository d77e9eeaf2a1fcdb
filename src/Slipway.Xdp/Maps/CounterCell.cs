namespace Slipway.Xdp.Maps;

/// <summary>Packet counts for one role, group and reason.</summary>
/// <param name="WouldDrop">True if the packets passed despite a drop reason, because of observe mode or an expired agent heartbeat.</param>
/// <param name="Packets">The packet count since the maps were created.</param>
/// <param name="Bytes">The total size of the frames. For a multi-buffer frame that is not IP, only the first buffer is counted.</param>
public readonly record struct CounterCell(PortRole Role, PeerGroup Group, Reason Reason, bool WouldDrop, ulong Packets, ulong Bytes)
{
    public Verdict Verdict =>
        WouldDrop ? Verdict.WouldDrop
        : Reason.IsQuarantine() ? Verdict.Quarantine
        : Reason.IsDrop() ? Verdict.Drop
        : Verdict.Pass;
}
