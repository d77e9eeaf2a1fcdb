namespace Slipway.MachineConfig.Schema;

/// <summary>The v1alpha1 paths that conflict with a newer document. Represents one line of old-forms.txt.</summary>
/// <param name="Name">Limits the conflict to the document with this name; null for any name.</param>
/// <param name="Field">Limits the conflict to documents that have this field; null if it always applies.</param>
internal sealed record LegacyFieldConflict(string Kind, string? Name, string? Field, IReadOnlyList<(string Path, string? Value)> Excluded)
{
    private static readonly Lazy<IReadOnlyList<LegacyFieldConflict>> s_all = new(() =>
        [.. EmbeddedTable.Lines("old-forms.txt").Select(Parse)]
    );

    public static IReadOnlyList<LegacyFieldConflict> All => s_all.Value;

    private static LegacyFieldConflict Parse(string line)
    {
        var words = line.Split(' ');
        var (document, field) = Cut(words[0], '?');
        var (kind, name) = Cut(document, '/');
        return new LegacyFieldConflict(kind, name, field, [.. words.Skip(1).Select(word => Cut(word, '='))]);
    }

    private static (string Head, string? Tail) Cut(string text, char at) =>
        text.IndexOf(at, StringComparison.Ordinal) is >= 0 and var i ? (text[..i], text[(i + 1)..]) : (text, null);
}
