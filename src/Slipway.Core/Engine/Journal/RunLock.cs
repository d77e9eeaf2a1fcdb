using System.ComponentModel;
using Slipway.Core.Files;

namespace Slipway.Core.Journal;

/// <summary>One run at a time for one state folder. The kernel frees the lock when the process dies, however it dies.</summary>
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
        // Kubeconfigs, configs and journals lie in here: none of it belongs into a repository.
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

    /// <summary>Whether a run is at work now.</summary>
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
