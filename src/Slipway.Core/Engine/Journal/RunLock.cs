using System.ComponentModel;
using Slipway.Core.Files;

namespace Slipway.Core.Journal;

/// <summary>
/// A file lock that allows only one run at a time per state directory. The kernel releases the lock when the process exits for any reason.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RunLock : IDisposable
{
    private readonly FileStream _file;

    private RunLock(FileStream file) => _file = file;

    public static RunLock Acquire(StateFolder folder)
    {
        PrepareFolder(folder);
        try
        {
            return new RunLock(new FileStream(folder.Lock, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));
        }
        catch (IOException error)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"another run holds {folder.Lock}", error)
            {
                Hint = "wait until it ends, or stop it with Ctrl-C (the daemon's run with 'slipway pause'); it can be continued later",
                IsBusy = true,
            };
        }
    }

    internal static void PrepareFolder(StateFolder folder)
    {
        PrivateFiles.EnsureFolder(folder.Path);
        // The directory contains kubeconfigs, machine configs and journals, which must not be committed.
        PrivateFiles.Write(Path.Combine(folder.Path, ".gitignore"), "*\n");
    }

    /// <returns>Null when another run has the lock.</returns>
    internal static RunLock? TryAcquire(StateFolder folder)
    {
        try
        {
            return Acquire(folder);
        }
        catch (SlipwayException error) when (error.IsBusy)
        {
            return null;
        }
    }

    /// <summary>True if a run currently holds the lock.</summary>
    public static bool IsHeld(StateFolder folder)
    {
        try
        {
            using var free = File.Exists(folder.Lock) ? new FileStream(folder.Lock, FileMode.Open, FileAccess.Read, FileShare.None) : null;
            return false;
        }
        catch (IOException)
        {
            return true;
        }
        catch (UnauthorizedAccessException)
        {
            // No run of this user can hold a lock that it cannot open.
            return false;
        }
    }

    public void Dispose() => _file.Dispose();
}
