namespace Slipway.Extension.Checking;

/// <summary>Converts entry names to paths below the root.</summary>
internal static class TarNames
{
    /// <summary>
    /// Normalizes an entry name: <c>./a//b/</c> becomes <c>a/b</c>, and <c>./</c> becomes empty. Returns null for an invalid name, or one
    /// that escapes the root.
    /// </summary>
    public static string? Normalize(string name)
    {
        if (name.StartsWith('/') || name.Contains('\0', StringComparison.Ordinal))
        {
            return null;
        }

        var parts = name.Split('/').Where(part => part is not ("" or ".")).ToList();
        return parts.Contains("..", StringComparer.Ordinal) ? null : string.Join('/', parts);
    }

    /// <summary>Lists the parent folders of a path, outermost first.</summary>
    public static IEnumerable<string> Above(string path)
    {
        for (var slash = path.IndexOf('/', StringComparison.Ordinal); slash > 0; slash = path.IndexOf('/', slash + 1))
        {
            yield return path[..slash];
        }
    }
}
