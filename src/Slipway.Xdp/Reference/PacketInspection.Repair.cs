namespace Slipway.Xdp.Reference;

internal sealed partial class PacketInspection
{
    private const uint RepairPong = 7,
        FirstRepairRequest = 8,
        LastRepairRequest = 14;

    /// <summary>
    /// Checks a packet for the repair client: a shred with a nonce, or a ping with which a server verifies the requester.
    /// </summary>
    private Reason? RepairResponse(int at, int length)
    {
        if (length != PingLength)
        {
            return Shred(at, length);
        }

        return Is(LittleDoubleWord(at) == 0, at, "repair ping", $"tag {LittleDoubleWord(at)}", $"0") ? null : Reason.RepairTag;
    }

    /// <summary>Checks a packet for the repair server. Layout: Agave, core/src/repair/serve_repair.rs.</summary>
    private Reason? RepairRequest(int at, int length)
    {
        if (!Is(length >= 4, at, "repair request", $"{length} bytes", $"at least 4"))
        {
            return Reason.RepairSize;
        }

        var tag = LittleDoubleWord(at);
        if (!Is(tag is >= RepairPong and <= LastRepairRequest, at, "repair tag", $"{tag}", $"{RepairPong} to {LastRepairRequest}"))
        {
            return Reason.RepairTag;
        }

        var (shortest, longest) = tag switch
        {
            RepairPong => (PingLength, PingLength),
            8 or 9 => (160, 160), // WindowIndex, HighestWindowIndex
            10 or 11 => (152, 152), // Orphan, AncestorHashes
            _ => (144, LongestDatagram), // newer request types have at least the common header
        };
        if (!Is(length >= shortest && length <= longest, at, "repair request", $"{length} bytes", $"{shortest} to {longest}"))
        {
            return Reason.RepairSize;
        }

        var isChecked = tag >= FirstRepairRequest && tables.Identity.Span.ContainsAnyExcept((byte)0);
        return
            !isChecked
            || Is(
                Bytes(at + 100, 32).SequenceEqual(tables.Identity.Span),
                at + 100,
                "recipient",
                $"{Convert.ToHexString(Bytes(at + 100, 32))}",
                $"{Convert.ToHexString(tables.Identity.Span)} (own identity)"
            )
            ? null
            : Reason.RepairRecipient;
    }
}
