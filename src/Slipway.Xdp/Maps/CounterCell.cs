namespace Slipway.Xdp.Maps;

/// <summary>Packet counts for one role, group and reason.</summary>
/// <param name="WouldDrop">Passed, though the reason is to drop: observe mode, or an agent that is silent.</param>
/// <param name="Packets">Since the maps were made.</param>
/// <param name="Bytes">Bytes of whole frames; of a frame in several buffers that is not IP, the first.</param>
public readonly record struct CounterCell(PortRole Role, PeerGroup Group, Reason Reason, bool WouldDrop, ulong Packets, ulong Bytes)
{
    public Verdict Verdict =>
        WouldDrop ? Verdict.WouldDrop
        : Reason.IsQuarantine() ? Verdict.Quarantine
        : Reason.IsDrop() ? Verdict.Drop
        : Verdict.Pass;
}
