using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace Slipway.Core.Validators;

/// <summary>Parses an identity.json, which is a JSON array of 64 bytes: the private key, followed by the public key.</summary>
internal static class IdentityFile
{
    private const int KeyBytes = 32;

    /// <param name="base64">The file's content in base64, as stored in a Secret.</param>
    /// <returns>The public key in base58; null if the file is not a keypair.</returns>
    public static string? ReadPublicKey(string base64)
    {
        if (!Base64.IsValid(base64) || Encoding.UTF8.GetString(Convert.FromBase64String(base64)).Trim() is not ['[', .. var list, ']'])
        {
            return null;
        }

        var numbers = list.Split(',');
        if (numbers.Length != 2 * KeyBytes || !numbers.All(number => byte.TryParse(number, CultureInfo.InvariantCulture, out _)))
        {
            return null;
        }

        byte[] key = [.. numbers[KeyBytes..].Select(number => byte.Parse(number, CultureInfo.InvariantCulture))];
        return SolanaKey.Format(key);
    }
}
