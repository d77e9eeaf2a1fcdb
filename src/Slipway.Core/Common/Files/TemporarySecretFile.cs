using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Slipway.Core.Files;

/// <summary>
/// A temporary file that passes secrets to a child process. It is deleted on disposal, or by the next run if this process is killed. The
/// kernel keeps it locked until both this process and the child have exited, however they exit.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class TemporarySecretFile : IDisposable
{
    private readonly FileStream _file;

    private readonly SafeFileHandle _inherited;

    private TemporarySecretFile(FileStream file)
    {
        _file = file;
        // .NET closes its own descriptors in child processes, but a duplicate is inherited.
        _inherited = new SafeFileHandle(Duplicate((int)file.SafeFileHandle.DangerousGetHandle()), ownsHandle: true);
    }

    public string Path => _file.Name;

    /// <param name="name">The prefix of the file's name.</param>
    /// <exception cref="SlipwayException"><see cref="FailureReason.LocalState"/> when it cannot be written.</exception>
    public static TemporarySecretFile Create(string folder, string name, Sensitive content)
    {
        TemporarySecretFile? created = null;
        PrivateFiles.Guard(folder, () =>
        {
            PrivateFiles.EnsureFolder(folder);
            GitIgnore.Add(System.IO.Path.Combine(folder, name), isPrefix: true);
            created = new TemporarySecretFile(
                PrivateFiles.CreateNew(System.IO.Path.Combine(folder, $"{name}{Guid.NewGuid():N}"), FileShare.None)
            );
            try
            {
                created._file.Write(Encoding.UTF8.GetBytes(content.Reveal()));
            }
            catch
            {
                created.Dispose();
                throw;
            }
        });
        return created!;
    }

    /// <summary>Deletes the files of processes that were killed.</summary>
    public static void DeleteAbandoned(string folder, string name)
    {
        foreach (var file in Directory.Exists(folder) ? new DirectoryInfo(folder).GetFiles($"{name}*") : [])
        {
            try
            {
                // Skip an empty file: it holds no secret, and its creator may be about to lock it.
                if (file.Length > 0)
                {
                    using var free = file.Open(FileMode.Open, FileAccess.ReadWrite, FileShare.None);
                    file.Delete();
                }
            }
            catch (IOException)
            {
                // In use, or deleted just now.
            }
        }
    }

    public void Dispose()
    {
        File.Delete(Path);
        _inherited.Dispose();
        _file.Dispose();
    }

    [LibraryImport("libc", EntryPoint = "dup", SetLastError = true)]
    private static partial int Duplicate(int descriptor);
}
