using System.Text;

namespace Slipway.MachineConfig.Formats;

/// <summary>Decodes base64 as Talos does, and returns null for invalid input.</summary>
internal static class Base64Text
{
    private const string Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    public static byte[]? ToBytes(string text)
    {
        var bytes = new byte[text.Length];
        return Convert.TryFromBase64String(ClearUnusedBits(text), bytes, out var length) ? bytes[..length] : null;
    }

    /// <summary>Like <see cref="ToBytes"/>, but rejects spaces and tabs, as Go does.</summary>
    public static byte[]? ToBytesWithoutBlanks(string text) => text.AsSpan().ContainsAny(' ', '\t') ? null : ToBytes(text);

    public static string? Decode(string text) => ToBytes(text) is { } bytes ? Encoding.UTF8.GetString(bytes) : null;

    /// <summary>
    /// Each '=' leaves two bits of the last digit unused. .NET requires them to be zero, but Go ignores them, so Talos accepts a key that
    /// consists of random digits.
    /// </summary>
    private static string ClearUnusedBits(string text)
    {
        var digits = text.TrimEnd('=', ' ', '\t', '\r', '\n');
        var value = digits is [.., var last] ? Alphabet.IndexOf(last, StringComparison.Ordinal) : -1;
        if (value < 0)
        {
            return text;
        }

        var padding = text[digits.Length..];
        var unusedBits = 2 * padding.Count('=');
        return digits[..^1] + Alphabet[value >> unusedBits << unusedBits] + padding;
    }
}
