using System.ComponentModel;

namespace Slipway.Core.Support;

/// <summary>Prepares a text for a support bundle: truncates it and masks secrets.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SupportText
{
    /// <summary>The maximum number of characters in one file.</summary>
    private const int Longest = 4 * 1024 * 1024;

    /// <summary>
    /// Extra characters that are read before the kept text and then discarded. A secret that truncation cuts in half matches no pattern, so
    /// it is dropped with this margin.
    /// </summary>
    private const int Margin = 16 * 1024;

    /// <param name="most">
    /// The maximum number of characters to keep. Of a longer text, the end is kept, because it shows the latest events.
    /// </param>
    public static SupportItem Prepare(string path, string text, long most = Longest)
    {
        ArgumentNullException.ThrowIfNull(text);
        return Prepare(path, text, most, text.Length);
    }

    /// <summary>Returns how many characters from the end of a text are needed to prepare it.</summary>
    internal static int Needed(long most) => Stays(most) + Margin;

    private static int Stays(long most) => (int)Math.Clamp(most, 0, Longest);

    /// <param name="length">The length of the whole text, of which <paramref name="text"/> is the end.</param>
    internal static SupportItem Prepare(string path, string text, long most, long length)
    {
        var longest = Stays(most);
        // Masking takes about a second for a few megabytes, so mask only the part that may be kept.
        var start = Math.Max(text.Length - Needed(most), 0);
        var isCut = start > 0 || text.Length < length;
        var masked = SecretPatterns.Mask(text[start..]);
        if (!isCut && masked.Length <= longest)
        {
            return new SupportItem(path, masked, null);
        }

        var cut = Math.Min(Math.Max(masked.Length - longest, isCut ? Margin : 0), masked.Length);
        var line = masked.IndexOf('\n', cut);
        var end = masked[(line < 0 ? cut : line + 1)..];
        return new SupportItem(path, end, $"only the last {end.Length:N0} of {length:N0} characters");
    }
}

/// <summary>One file of a support bundle.</summary>
/// <param name="Path">The path inside the bundle, such as <c>nodes/w1/cilium-agent.log</c>.</param>
/// <param name="Text">The content; null if it could not be collected.</param>
/// <param name="Problem">Why the content is missing or truncated; null if it is complete.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SupportItem(string Path, string? Text, string? Problem);
