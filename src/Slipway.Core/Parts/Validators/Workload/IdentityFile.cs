using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace Slipway.Core.Validators;

/// <summary>An identity.json is a JSON list of 64 bytes: the private key, and then the public one.</summary>
internal static class IdentityFile
{
    private const int KeyBytes = 32;

    /// <param name="base64">The file as a Secret holds it.</param>
    /// <returns>The public key in base58; null for a file of another form.</returns>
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
