namespace Slipway.Xdp.Reference;

internal sealed partial class PacketInspection
{
    /// <summary>
    /// Checks a transaction's length. Its layout is a compact-u16 signature count, 64 bytes per signature, then at least a 3-byte header
    /// and a 32-byte blockhash.
    /// </summary>
    private Reason? Transaction(int at, int length)
    {
        if (!Is(length is >= 1 and <= LongestDatagram, at, "transaction", $"{length} bytes", $"1 to {LongestDatagram}"))
        {
            return Reason.Transaction;
        }

        var signatures = Byte(at);
        if (!Is(signatures != 0, at, "signatures", $"{signatures}", $"at least 1"))
        {
            return Reason.Transaction;
        }

        // A first byte of 128 or more indicates a future transaction format, whose minimum length is unknown.
        var shortest = signatures < 128 ? 36 + 64 * signatures : 1;
        return Is(length >= shortest, at, "transaction", $"{length} bytes", $"at least {shortest} for {signatures} signatures")
            ? null
            : Reason.Transaction;
    }
}
