using Slipway.MachineConfig.Documents;

namespace Slipway.MachineConfig.Schema;

/// <summary>
/// Maps a setting of a newer document to its previous path in the v1alpha1 document. Represents one line of earlier-places.txt.
/// </summary>
/// <param name="Field">Null for the whole document.</param>
internal sealed record LegacyFieldMapping(string Kind, string? Field, string Path)
{
    public static IReadOnlyList<LegacyFieldMapping> All => field ??= [.. EmbeddedTable.Lines("earlier-places.txt").Select(Parse)];

    /// <summary>The current location of the setting, such as <c>KubeNodeConfig.labels</c>.</summary>
    public string Now => Field is null ? Kind : $"{Kind}.{Field}";

    /// <summary>
    /// Returns the v1alpha1 paths of the fields that the document sets, or all paths for its kind if it sets none of them.
    /// </summary>
    public static IReadOnlyList<string> FindPaths(ConfigDocument document)
    {
        var places = All.Where(place => place.Kind == document.Kind).ToList();
        var used = places.FindAll(place => place.Field is null || document.Root.Find(place.Field) is not null);
        return [.. (used.Count > 0 ? used : places).Select(place => place.Path)];
    }

    /// <summary>Returns the most specific entry that covers a dotted v1alpha1 path; null if the setting has not moved.</summary>
    public static LegacyFieldMapping? Around(string path) =>
        All.Where(place => $"{path}.".StartsWith($"{place.Path}.", StringComparison.Ordinal)).MaxBy(place => place.Path.Length);

    private static LegacyFieldMapping Parse(string line)
    {
        var words = line.Split(' ');
        var names = words[0].Split('.');
        return new LegacyFieldMapping(names[0], names.ElementAtOrDefault(1), words[1]);
    }
}
