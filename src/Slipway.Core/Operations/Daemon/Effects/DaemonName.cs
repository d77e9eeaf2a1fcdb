using System.Security.Cryptography;
using System.Text;
using Slipway.Core.Files;
using Slipway.Core.Journal;

namespace Slipway.Core.Daemon.Effects;

/// <summary>
/// A daemon's name in Leases, which no other living daemon has. It is derived from a lock on a file in the state folder. The kernel frees
/// that lock when a process dies, but not when it is frozen. So a restarted daemon inherits name and Lease only from a dead one.
/// </summary>
internal sealed class DaemonName : IDisposable
{
    /// <summary>Further daemons of one state folder get random names.</summary>
    private const int MaxLocks = 8;

    private readonly FileStream? _lock;

    /// <param name="folder">The name is random without a folder, and wherever the kernel confirms no lock.</param>
    public DaemonName(StateFolder? folder)
    {
        for (var number = 0; folder is not null && _lock is null && number < MaxLocks; number++)
        {
            _lock = TryLock(folder, number);
        }

        Text = TryDescribeLock() is { } description ? Derive(description) : CreateRandom();
    }

    public string Text { get; }

    public static string CreateRandom() => Derive(Guid.NewGuid().ToString());

    public void Dispose() => _lock?.Dispose();

    private static string Derive(string source) =>
        $"{Environment.MachineName}_{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(source)))[..8]}";

    private static FileStream? TryLock(StateFolder folder, int number)
    {
        try
        {
            RunLock.PrepareFolder(folder);
            return DraftFile.Open(Path.Combine(folder.Path, $"serve-{number}.lock"), FileMode.OpenOrCreate, share: FileShare.None);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or SlipwayException)
        {
            return null;
        }
    }

    /// <summary>Tells this lock from one on a copy of the file, on a file that replaced it, and on another computer.</summary>
    private string? TryDescribeLock()
    {
        if (_lock is null)
        {
            return null;
        }

        try
        {
            // .NET goes on without a lock where it gets none. The line reads "lock: 1: FLOCK ADVISORY WRITE pid device:inode 0 EOF".
            var line = File.ReadLines($"/proc/self/fdinfo/{_lock.SafeFileHandle.DangerousGetHandle()}")
                .FirstOrDefault(one => one.StartsWith("lock:", StringComparison.Ordinal));

            // Subvolumes of Btrfs share their device and repeat inodes, so path and time count too.
            var created = File.GetLastWriteTimeUtc(_lock.SafeFileHandle).Ticks;
            return line?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [.., "WRITE", _, var inode, _, _]
                ? $"{File.ReadAllText("/proc/sys/kernel/random/boot_id")} {inode} {_lock.Name} {created}"
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
