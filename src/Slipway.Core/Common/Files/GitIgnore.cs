using System.ComponentModel;
using System.IO.Enumeration;
using System.Text;

namespace Slipway.Core.Files;

/// <summary>
/// Keeps secrets and images out of git through a <c>.gitignore</c>. The file belongs to the user, so existing lines are preserved.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class GitIgnore
{
    private const string FileName = ".gitignore";

    private const string Installers = "installer-*.tar";

    /// <summary>True if the file is in a git repository, and the .gitignore next to it does not list it.</summary>
    public static bool IsMissing(string path) => IsInRepository(PrivateFiles.FolderOf(path)) && IsUnlisted(path);

    /// <summary>True if the .gitignore next to the file lacks the lines that Slipway writes for it.</summary>
    internal static bool IsUnlisted(string path)
    {
        var ignore = Path.Combine(PrivateFiles.FolderOf(path), FileName);
        try
        {
            // Git does not read a .gitignore that is a link.
            return FileStatus.IsSpecial(ignore) || FindMissing(Read(ignore), WithDrafts(Pattern(path))).Count > 0;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    /// <summary>
    /// Adds a file to the .gitignore next to it. Skips folders like /tmp, and a .gitignore that is a link or belongs to another user;
    /// <see cref="IsMissing"/> detects these cases.
    /// </summary>
    /// <param name="isPrefix">True for files whose names are the path plus a random suffix.</param>
    /// <returns>Whether a line was added.</returns>
    internal static bool Add(string path, bool isPrefix) =>
        Add(PrivateFiles.FolderOf(path), WithDrafts(Pattern(path) + (isPrefix ? "*" : "")));

    /// <summary>
    /// Adds an existing file to the .gitignore next to it. File system errors are ignored, because a read-only folder must not stop a run.
    /// </summary>
    internal static bool TryAdd(string path) => Try(() => Add(path, isPrefix: false));

    /// <summary>Ignores a rebuildable image and the folders in which it is built.</summary>
    /// <param name="specFolder">The spec's folder. Its .gitignore gets the line if the image is below it.</param>
    internal static void TryAddImage(string specFolder, string path)
    {
        var folder = UserPaths.IsBelow(specFolder, path) ? specFolder : PrivateFiles.FolderOf(path);
        // Use a wildcard for installers, because each change produces a new file name and the previous files remain.
        var name = FileSystemName.MatchesSimpleExpression(Installers, Path.GetFileName(path)) ? Installers : Pattern(path);
        var between = Path.GetRelativePath(folder, path).Split('/').SkipLast(1).Select(Pattern);
        if (folder == specFolder || IsInRepository(folder))
        {
            Try(() => Add(Directory.CreateDirectory(folder).FullName, [string.Join('/', between.Append($"{name}*"))]));
        }
    }

    /// <summary>
    /// Removes the two .gitignore lines that Slipway added for a file and its temporary copies. If only one of them is present, the user
    /// wrote it, so it is kept.
    /// </summary>
    /// <returns>True if the lines were present and were removed.</returns>
    internal static bool TryRemove(string path) =>
        Try(() =>
        {
            var ignore = Path.Combine(PrivateFiles.FolderOf(path), FileName);
            var ours = "\n" + ToLines(WithDrafts(Pattern(path)));
            var text = FileStatus.IsSpecial(ignore) ? "" : "\n" + Read(ignore);
            if (!text.Contains(ours, StringComparison.Ordinal))
            {
                return false;
            }

            UserFiles.Rewrite(ignore, text.Replace(ours, "\n", StringComparison.Ordinal)[1..]);
            return true;
        });

    internal static bool IsInRepository(string? folder) =>
        folder is not null
        && (Path.Exists(Path.Combine(folder, ".git")) || IsInRepository(FindLinkTarget(folder) ?? Path.GetDirectoryName(folder)));

    private static string? FindLinkTarget(string folder) =>
        Directory.Exists(folder) ? Directory.ResolveLinkTarget(folder, returnFinalTarget: true)?.FullName : null;

    private static bool Try(Func<bool> change)
    {
        try
        {
            return change();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // For a secret, the caller checks afterwards whether git ignores the file.
            return false;
        }
    }

    private static bool Add(string folder, string[] patterns)
    {
        var ignore = Path.Combine(folder, FileName);
        var isShared = FolderOwner.Problem(folder) is not null;
        if ((isShared && FolderOwner.IsSticky(folder)) || FileStatus.IsSpecial(ignore))
        {
            return false;
        }

        try
        {
            var text = Read(ignore);
            if (FindMissing(text, patterns) is { Count: > 0 } missing)
            {
                Append(ignore, (text.Length == 0 || text.EndsWith('\n') ? "" : "\n") + ToLines(missing));
                return true;
            }
        }
        catch (Exception error) when (isShared && error is (IOException or UnauthorizedAccessException))
        {
            // The file belongs to another user. For a secret, the caller checks afterwards whether git ignores it.
        }

        return false;
    }

    private static string ToLines(IEnumerable<string> patterns) => string.Concat(patterns.Select(pattern => $"/{pattern}\n"));

    private static string Read(string ignore) => File.Exists(ignore) ? RegularFile.ReadText(ignore) : "";

    /// <summary>Escapes a file name as a .gitignore pattern, which cannot contain a line break or end in a space.</summary>
    private static string Pattern(string path) =>
        string.Concat(
            Path.GetFileName(path)
                .Select(c =>
                    c switch
                    {
                        '*' or '?' or '[' or '\\' => $"\\{c}",
                        <= ' ' => "?",
                        _ => $"{c}",
                    }
                )
        );

    /// <summary>
    /// Returns the patterns for a file and for its temporary copies (drafts). A copy left by a killed process holds the same secrets as the
    /// file.
    /// </summary>
    private static string[] WithDrafts(string name) => [name, DraftFile.NameOf(name, "*")];

    private static List<string> FindMissing(string text, string[] patterns)
    {
        // A line with '!' may negate any line above it.
        var lines = text.Split('\n')
            .Select(line => line.TrimEnd())
            .Reverse()
            .TakeWhile(line => !line.StartsWith('!'))
            .ToHashSet(StringComparer.Ordinal);
        return lines.Contains("*") ? [] : [.. patterns.Where(file => !lines.Contains(file) && !lines.Contains("/" + file))];
    }

    /// <summary>
    /// Appends without following symlinks. In a shared folder, another user could create a link to one of this user's files at any time.
    /// </summary>
    private static void Append(string ignore, string lines)
    {
        try
        {
            File.Open(ignore, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite).Dispose();
        }
        catch (IOException) when (Path.Exists(ignore))
        {
            // The file already exists.
        }

        using var file = RegularFile.OpenToAppend(ignore);
        file.Write(Encoding.UTF8.GetBytes(lines));
    }
}
