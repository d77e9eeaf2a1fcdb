namespace Slipway.Core.Tests.Subsystems.Network.Values;

/// <summary>Files of the repository that tests read, and vectors beside it.</summary>
internal static class Repository
{
    public static string Golden(string name) =>
        Path.Combine(SourceTree.Root, "tests", "Slipway.Core.Tests", "Subsystems", "Network", "Values", "Golden", name);

    /// <summary>This method gives a vector's path to a test that has the need 'vectors'.</summary>
    public static string Vector(string path)
    {
        var full = Path.GetFullPath(Path.Combine(SourceTree.Root, "..", "shared", "vectors", path));
        Assert.True(File.Exists(full), $"the vector {path} is not at hand");
        return full;
    }
}
