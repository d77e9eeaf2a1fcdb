using System.ComponentModel;
using System.Text;

namespace Slipway.Core.Files;

/// <summary>
/// Reads and writes files that hold secrets. They have mode 0600, are listed in a <c>.gitignore</c> next to them, are written atomically,
/// and are overwritten only on request. Folders that Slipway creates for them have mode 0700.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SecretFiles
{
    private const UnixFileMode OthersMayRead = UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>Writes a file that must not exist yet.</summary>
    /// <exception cref="SlipwayException">
    /// <see cref="FailureReason.Unsafe"/> if the file exists, <see cref="FailureReason.LocalState"/> if it cannot be written.
    /// </exception>
    public static void Create(string path, Sensitive content) => PrivateFiles.Guard(path, () =>
        {
            var exists = new SlipwayException(FailureReason.Unsafe, $"{path} already exists and may belong to a running cluster")
            {
                Hint = "move it first, or choose another file",
            };
            if (File.Exists(path))
            {
                throw exists;
            }

            Prepare(path);
            using var draft = new DraftFile(path);
            draft.Stream.Write(Encoding.UTF8.GetBytes(content.Reveal()));
            if (!ExclusiveRename.TryMove(draft.Close(), path))
            {
                throw exists;
            }
        });

    /// <summary>Writes a file that Slipway itself keeps and may replace, such as a kubeconfig in a journal.</summary>
    /// <exception cref="SlipwayException"><see cref="FailureReason.LocalState"/> when it cannot be written.</exception>
    public static void Replace(string path, Sensitive content)
    {
        PrivateFiles.Guard(path, () => Prepare(path));
        PrivateFiles.Write(path, content.Reveal());
    }

    /// <summary>Reads the file, and returns a warning if other users of this machine can read it.</summary>
    /// <exception cref="SlipwayException"><see cref="FailureReason.BadInput"/> when there is no such file,
    /// <see cref="FailureReason.Unsafe"/> when others may have written it,
    /// <see cref="FailureReason.LocalState"/> when it cannot be read.</exception>
    public static (Sensitive Content, IReadOnlyList<Diagnostic> Findings) Read(string path) => Read(path, _ => false);

    /// <inheritdoc cref="Read(string)"/>
    /// <param name="isCiphertext">Returns true for encrypted content, for which any mode and owner is accepted.</param>
    internal static (Sensitive Content, IReadOnlyList<Diagnostic> Findings) Read(string path, Func<string, bool> isCiphertext)
    {
        string text;
        UnixFileMode mode;
        string? problem;
        try
        {
            // A pipe from the shell is private to this user, and has no meaningful owner to check.
            problem = RegularFile.IsInherited(path) ? null : FolderOwner.ProblemOf(path);
            text = RegularFile.ReadText(path);
            mode = File.GetUnixFileMode(path);
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new SlipwayException(FailureReason.BadInput, $"file not found: {path}");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"{path} cannot be read: {error.Message}", error);
        }

        // Skip the checks for encrypted files. Git preserves neither mode nor owner, and whoever can change this file in a checkout can
        // change the spec too.
        if (isCiphertext(text))
        {
            return (new Sensitive(text), []);
        }

        if (problem is not null)
        {
            throw new SlipwayException(
                FailureReason.Unsafe,
                $"other users of this machine may have changed the cluster's " + $"secrets: {problem}"
            )
            {
                Expected = "a file that only you can write to",
                Found = problem,
                Hint =
                    $"whoever wrote this file knows all keys in it. If you are sure that it was you, chown it to yourself "
                    + $"and chmod 600 {ShellText.Quote(path)}",
            };
        }

        return (new Sensitive(text), (mode & OthersMayRead) == 0 || IsForPod(path, mode) ? [] : [WorldReadable(path, mode)]);
    }

    /// <summary>Creates the directory of a file that will hold secrets, and keeps that file out of Git.</summary>
    /// <exception cref="SlipwayException"><see cref="FailureReason.LocalState"/> if Git would stage the file.</exception>
    internal static void Prepare(string path)
    {
        var folder = PrivateFiles.FolderOf(path);
        PrivateFiles.EnsureFolder(folder);
        if (GitFiles.FindStates(path)[path] == GitState.Tracked)
        {
            var name = ShellText.Quote(Path.GetFileName(path));
            throw new SlipwayException(FailureReason.LocalState, $"{path} would hold secrets, and Git tracks it")
            {
                Hint = $"choose another path, or run: git -C {ShellText.Quote(folder)} rm --cached {name}",
            };
        }

        GitIgnore.Add(path, isPrefix: false);
        if (GitFiles.LacksIgnoreRule(path))
        {
            throw new SlipwayException(FailureReason.LocalState, $"{path} would hold secrets, and Slipway cannot keep it out of Git")
            {
                Expected = "a .gitignore next to it that Slipway can add to",
                Found = "a shared directory, or a .gitignore that is a link",
                Hint = "choose a directory that only you can write to, and make its .gitignore a regular file",
            };
        }
    }

    /// <summary>
    /// True for a mounted Kubernetes Secret that is not world-readable. The kubelet mounts a Secret as links into a '..data' folder. The
    /// files belong to root, so a non-root pod reads them through its group, which no other user in the pod has.
    /// </summary>
    private static bool IsForPod(string path, UnixFileMode mode)
    {
        for (var folder = Path.GetDirectoryName(path); folder is not null; folder = Path.GetDirectoryName(folder))
        {
            if (Directory.Exists(Path.Combine(folder, "..data")))
            {
                return (mode & UnixFileMode.OtherRead) == 0;
            }
        }

        return false;
    }

    private static Diagnostic WorldReadable(string path, UnixFileMode mode) =>
        new()
        {
            Severity = Severity.Warning,
            File = path,
            Line = 0,
            Column = 0,
            Message = $"other users of this machine can read this file (mode {Convert.ToString((int)mode, 8).PadLeft(4, '0')})",
            Expected = "mode 0600",
            Hint = $"chmod 600 {ShellText.Quote(path)}",
        };
}
