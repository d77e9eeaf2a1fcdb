using System.ComponentModel;

namespace Slipway.Core.Files;

/// <summary>Resolves user-supplied paths. The shell does not expand a <c>~</c> inside a file or in <c>--file=~/x</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class UserPaths
{
    /// <summary>Returns the absolute path, with a leading <c>~</c> as the home folder.</summary>
    /// <param name="folder">The base folder for a relative path.</param>
    /// <param name="home">Null for the home folder of this process.</param>
    /// <exception cref="BadInputException">The meaning of the <c>~</c> is ambiguous.</exception>
    public static string Resolve(string path, string folder, string? home = null)
    {
        var literal = Path.GetFullPath(path, folder);
        if (path is not ['~', ..])
        {
            return literal;
        }

        if (path is not ("~" or ['~', '/', ..]))
        {
            throw Unclear(
                path,
                "only ~/ is expanded, not the home directory of another user",
                $"write the full path, or ./{path} for this very name"
            );
        }

        // Earlier releases created a literal '~' folder, which may hold the only copy of a cluster's secrets.
        if (Path.Exists(literal))
        {
            throw Unclear(
                path,
                $"~ is the home directory, but {literal} exists too",
                $"move that to the home directory, or write ./{path} to use it"
            );
        }

        home ??= Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);
        return Path.IsPathRooted(home)
            ? Path.GetFullPath(home + path[1..])
            : throw Unclear(path, "the home directory is unknown", "set HOME, or write the full path");
    }

    private static BadInputException Unclear(string path, string message, string hint) =>
        new([Diagnostic.ForFile(path, message, hint: hint)]);

    internal static bool IsBelow(string folder, string path) =>
        !Path.GetRelativePath(folder, path).StartsWith("../", StringComparison.Ordinal);
}
