using System.Numerics;
using System.Text;

namespace Slipway.Core.Spec;

/// <summary>Formats and validates Solana public keys and hashes, which are 32 bytes in base58.</summary>
internal static class SolanaKey
{
    public const string Expected = "32 bytes in base58";

    private const string Letters = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";

    /// <summary>True if the text looks like a key rather than a file name. A truncated key may still pass this check.</summary>
    public static bool LooksLikeOne(string text) => text.Length is >= 32 and <= 44 && text.All(Letters.Contains);

    public static string Format(byte[] key)
    {
        var text = new StringBuilder();
        for (var rest = new BigInteger(key, isUnsigned: true, isBigEndian: true); rest > 0; rest /= Letters.Length)
        {
            text.Insert(0, Letters[(int)(rest % Letters.Length)]);
        }

        return text.Insert(0, "1", key.TakeWhile(value => value == 0).Count()).ToString();
    }

    public static bool IsValid(string text)
    {
        if (!LooksLikeOne(text))
        {
            return false;
        }

        var number = text.Aggregate(BigInteger.Zero, (sum, letter) => (sum * 58) + Letters.IndexOf(letter, StringComparison.Ordinal));
        var leadingZeros = text.Length - text.TrimStart('1').Length;
        return leadingZeros + (number.IsZero ? 0 : number.GetByteCount(isUnsigned: true)) == 32;
    }
}
