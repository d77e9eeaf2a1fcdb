using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Comparing;

/// <summary>Formats a value for a diff, redacted and on one line.</summary>
internal static class DiffValueFormatter
{
    private const int Longest = 120;

    /// <summary>The number of unchanged characters shown around a difference, for context.</summary>
    private const int Context = 20;

    public static string Write(YamlNode node, FieldRedactionRule field) => Cut(Text(node, field));

    /// <summary>
    /// Formats both sides of a change, shortening long values to the part that differs. If only masked parts differ, the second side is
    /// marked as changed.
    /// </summary>
    public static (string Before, string After) Write(YamlNode before, YamlNode after, FieldRedactionRule field)
    {
        var left = Text(before, field);
        var right = Text(after, field);
        if (left == right)
        {
            return (Cut(left), $"{Cut(right)} (changed)");
        }

        if (Math.Max(left.Length, right.Length) <= Longest)
        {
            return (left, right);
        }

        var start = left.AsSpan().CommonPrefixLength(right);
        var end = 0;
        while (end < Math.Min(left.Length, right.Length) - start && left[^(end + 1)] == right[^(end + 1)])
        {
            end++;
        }

        start = Math.Max(start - Context, 0);
        end = Math.Max(end - Context, 0);
        return (Middle(left), Middle(right));

        string Middle(string text) => $"{(start > 0 ? "…" : "")}{Cut(text[start..^end])}{(end > 0 ? "…" : "")}";
    }

    /// <remarks>The quotes around the mask are removed for readability. YAML needs them only because '*' begins an alias.</remarks>
    private static string Text(YamlNode node, FieldRedactionRule field) =>
        ConfigWriter.WriteFlow(field.Mask(node)).Replace($"\"{Sensitive.Mask}\"", Sensitive.Mask, StringComparison.Ordinal);

    private static string Cut(string text) => text.Length <= Longest ? text : $"{text.AsSpan(0, Longest)}… ({text.Length:N0} characters)";
}
