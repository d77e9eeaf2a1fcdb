using System.ComponentModel;

namespace Slipway.Core.Support;

/// <summary>Makes a text fit for a bundle: bounded, and without secrets.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SupportText
{
    /// <summary>Characters of one file.</summary>
    private const int Longest = 4 * 1024 * 1024;

    /// <summary>Before the text that stays. Half a secret is none that a pattern knows: one that the cut halves goes with this.</summary>
    private const int Margin = 16 * 1024;

    /// <param name="most">Characters that may stay: of a longer text the end, which tells what happened last.</param>
    public static SupportItem Prepare(string path, string text, long most = Longest)
    {
        ArgumentNullException.ThrowIfNull(text);
        return Prepare(path, text, most, text.Length);
    }

    /// <summary>Characters at the end of a text that decide what stays.</summary>
    internal static int Needed(long most) => Stays(most) + Margin;

    private static int Stays(long most) => (int)Math.Clamp(most, 0, Longest);

    /// <param name="length">Characters of the whole, of which <paramref name="text"/> is the end.</param>
    internal static SupportItem Prepare(string path, string text, long most, long length)
    {
        var longest = Stays(most);
        // Masking takes a second for some megabytes, so only what may stay is masked.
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

/// <summary>One file of a support bundle, as it came out.</summary>
/// <param name="Path">Inside the bundle, such as <c>nodes/w1/cilium-agent.log</c>.</param>
/// <param name="Text">Null when it could not be had.</param>
/// <param name="Problem">Why not, or what was cut off; null when all is there.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SupportItem(string Path, string? Text, string? Problem);
