using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;

namespace Slipway.Extension.Oci;

/// <summary>SHA-256 digests in OCI format.</summary>
internal static class OciDigest
{
    private const string Prefix = "sha256:";

    public static string Compute(ReadOnlySpan<byte> content) => Text(SHA256.HashData(content));

    public static string Text(ReadOnlySpan<byte> hash) => Prefix + Convert.ToHexStringLower(hash);

    /// <summary>Extracts the 64 hexadecimal digits of a digest. They are validated, so that they are safe in a file path.</summary>
    public static bool TryHex(string? digest, [NotNullWhen(true)] out string? hex)
    {
        hex = digest is not null && digest.StartsWith(Prefix, StringComparison.Ordinal) ? digest[Prefix.Length..] : null;
        if (hex is { Length: 64 } && hex.All(char.IsAsciiHexDigitLower))
        {
            return true;
        }

        hex = null;
        return false;
    }
}
