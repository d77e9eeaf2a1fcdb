using System.Text;

namespace Slipway.MachineConfig.Formats;

/// <summary>Decodes base64, and returns null for invalid input.</summary>
internal static class Base64Text
{
    public static byte[]? ToBytes(string text)
    {
        var bytes = new byte[text.Length];
        return Convert.TryFromBase64String(text, bytes, out var length) ? bytes[..length] : null;
    }

    public static string? Decode(string text) => ToBytes(text) is { } bytes ? Encoding.UTF8.GetString(bytes) : null;
}
