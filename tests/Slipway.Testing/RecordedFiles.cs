namespace Slipway.Testing;

/// <summary>This class reads tests/Recordings, which holds what real programs answered.</summary>
internal static class RecordedFiles
{
    public static string Locate(params string[] path) => Path.Combine([SourceTree.Root, "tests", "Recordings", .. path]);

    public static string Read(params string[] path) => File.ReadAllText(Locate(path));

    /// <summary>The result has the paths of all matching files below the folder, and is never empty.</summary>
    public static IReadOnlyList<string> Find(string folder, string pattern)
    {
        var found = Directory.GetFiles(Locate(folder), pattern, SearchOption.AllDirectories).Order(StringComparer.Ordinal).ToList();
        Assert.NotEmpty(found);
        return found;
    }
}
