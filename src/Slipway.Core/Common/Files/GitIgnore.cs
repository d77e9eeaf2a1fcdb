using System.ComponentModel;
using System.IO.Enumeration;
using System.Text;

namespace Slipway.Core.Files;

/// <summary>Keeps secrets and images out of git, by a <c>.gitignore</c>. That file is the user's: the user's lines stay.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class GitIgnore
{
    private const string FileName = ".gitignore";

    private const string Installers = "installer-*.tar";

    /// <summary>True when the file lies in a git repository, and the .gitignore beside it does not name it.</summary>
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

    /// <summary>Leaves alone folders like /tmp, and a .gitignore that is a link or somebody else's: see <see cref="IsMissing"/>.</summary>
    /// <param name="isPrefix">For files whose names begin with the path and end at random.</param>
    /// <returns>Whether a line was added.</returns>
    internal static bool Add(string path, bool isPrefix) =>
        Add(PrivateFiles.FolderOf(path), WithDrafts(Pattern(path) + (isPrefix ? "*" : "")));

    /// <summary>Adds a file that exists. A read-only folder is no error, because it must not stop a run.</summary>
    internal static bool TryAdd(string path) => Try(() => Add(path, isPrefix: false));

    /// <summary>Adds an image that can be built again, and the folders in which it is built.</summary>
    /// <param name="specFolder">Its .gitignore gets the line for an image below it.</param>
    internal static void TryAddImage(string specFolder, string path)
    {
        var folder = UserPaths.IsBelow(specFolder, path) ? specFolder : PrivateFiles.FolderOf(path);
        // Each change of an installer gives it a new name, and the former files stay.
        var name = FileSystemName.MatchesSimpleExpression(Installers, Path.GetFileName(path)) ? Installers : Pattern(path);
        var between = Path.GetRelativePath(folder, path).Split('/').SkipLast(1).Select(Pattern);
        if (folder == specFolder || IsInRepository(folder))
        {
            Try(() => Add(Directory.CreateDirectory(folder).FullName, [string.Join('/', between.Append($"{name}*"))]));
        }
    }

    /// <summary>Takes back the two lines that were added for a file. A line without its partner is the user's.</summary>
    /// <returns>Whether the lines were there, and are gone.</returns>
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
        folder is not null && (Path.Exists(Path.Combine(folder, ".git")) || IsInRepository(Path.GetDirectoryName(folder)));

    private static bool Try(Func<bool> change)
    {
        try
        {
            return change();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // For a secret, the caller asks afterwards whether git ignores it.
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
            // A colleague's .gitignore must not prevent a backup.
        }

        return false;
    }

    private static string ToLines(IEnumerable<string> patterns) => string.Concat(patterns.Select(pattern => $"/{pattern}\n"));

    private static string Read(string ignore) => File.Exists(ignore) ? RegularFile.ReadText(ignore) : "";

    /// <summary>Lines of .gitignore are patterns, and cannot hold a line break or end in a space.</summary>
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

    /// <summary>The drafts that a killed process leaves hold the same secrets as their file.</summary>
    private static string[] WithDrafts(string name) => [name, DraftFile.NameOf(name, "*")];

    private static List<string> FindMissing(string text, string[] patterns)
    {
        // A line with '!' may take back any line above it.
        var lines = text.Split('\n')
            .Select(line => line.TrimEnd())
            .Reverse()
            .TakeWhile(line => !line.StartsWith('!'))
            .ToHashSet(StringComparer.Ordinal);
        return lines.Contains("*") ? [] : [.. patterns.Where(file => !lines.Contains(file) && !lines.Contains("/" + file))];
    }

    /// <summary>Follows no link: in a shared folder somebody could lay one to a file of ours at any moment.</summary>
    private static void Append(string ignore, string lines)
    {
        try
        {
            File.Open(ignore, FileMode.CreateNew, FileAccess.Write, FileShare.ReadWrite).Dispose();
        }
        catch (IOException) when (Path.Exists(ignore))
        {
            // It is there already.
        }

        using var file = RegularFile.OpenToAppend(ignore);
        file.Write(Encoding.UTF8.GetBytes(lines));
    }
}
