using System.ComponentModel;
using System.Text;

namespace Slipway.Core.Files;

/// <summary>Keeps files with secrets out of git, by the <c>.gitignore</c> beside them. That file is the user's: its lines stay.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class GitIgnore
{
    private const string FileName = ".gitignore";

    /// <summary>True when the file lies in a git repository, and the .gitignore beside it does not name it.</summary>
    public static bool IsMissing(string path)
    {
        var folder = PrivateFiles.FolderOf(path);
        var ignore = Path.Combine(folder, FileName);
        try
        {
            // Git does not read a .gitignore that is a link.
            return IsInRepository(folder) && (FileStatus.IsSpecial(ignore) || FindMissing(Read(ignore), Pattern(path)).Count > 0);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    /// <summary>Leaves alone folders like /tmp, and a .gitignore that is a link or somebody else's: see <see cref="IsMissing"/>.</summary>
    /// <param name="isPrefix">For files whose names begin with the path and end at random.</param>
    internal static void Add(string path, bool isPrefix)
    {
        var folder = PrivateFiles.FolderOf(path);
        var (ignore, isShared) = (Path.Combine(folder, FileName), FolderOwner.Problem(folder) is not null);
        if ((isShared && FolderOwner.IsSticky(folder)) || FileStatus.IsSpecial(ignore))
        {
            return;
        }

        try
        {
            var text = Read(ignore);
            if (FindMissing(text, Pattern(path) + (isPrefix ? "*" : "")) is { Count: > 0 } missing)
            {
                Append(ignore, (text.Length == 0 || text.EndsWith('\n') ? "" : "\n") + string.Concat(missing.Select(file => $"/{file}\n")));
            }
        }
        catch (Exception error) when (isShared && error is (IOException or UnauthorizedAccessException))
        {
            // A colleague's .gitignore must not prevent a backup.
        }
    }

    private static bool IsInRepository(string? folder) =>
        folder is not null && (Path.Exists(Path.Combine(folder, ".git")) || IsInRepository(Path.GetDirectoryName(folder)));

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

    /// <summary>Of the file, and of the drafts that a killed process leaves: they hold the same secrets.</summary>
    private static List<string> FindMissing(string text, string name)
    {
        // A line with '!' may take back any line above it.
        var lines = text.Split('\n')
            .Select(line => line.TrimEnd())
            .Reverse()
            .TakeWhile(line => !line.StartsWith('!'))
            .ToHashSet(StringComparer.Ordinal);
        return lines.Contains("*")
            ? []
            : [.. new[] { name, DraftFile.NameOf(name, "*") }.Where(file => !lines.Contains(file) && !lines.Contains("/" + file))];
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
