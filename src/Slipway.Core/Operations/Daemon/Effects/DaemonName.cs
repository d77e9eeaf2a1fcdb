using System.Security.Cryptography;
using System.Text;
using Slipway.Core.Files;
using Slipway.Core.Journal;

namespace Slipway.Core.Daemon.Effects;

/// <summary>
/// A daemon's name in Leases, which is unique among running daemons. The name is derived from a file lock in the state directory, which the
/// kernel releases when a process dies but not when it is frozen. A restarted daemon therefore gets its previous name, and with it its
/// Lease, only if the previous process is dead.
/// </summary>
internal sealed class DaemonName : IDisposable
{
    /// <summary>The number of lock files per state directory. Any further daemons get random names.</summary>
    private const int MaxLocks = 8;

    private readonly FileStream? _lock;

    /// <param name="folder">The state directory. The name is random if this is null, or if the kernel does not confirm a lock.</param>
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

    /// <summary>
    /// Returns a string that distinguishes this lock from a lock on a copy of the file, on a replacement file, or on another computer.
    /// </summary>
    private string? TryDescribeLock()
    {
        if (_lock is null)
        {
            return null;
        }

        try
        {
            // .NET silently continues if it cannot lock a file, so confirm the lock. The line reads "lock: 1: FLOCK ADVISORY WRITE pid
            // device:inode 0 EOF".
            var line = File.ReadLines($"/proc/self/fdinfo/{_lock.SafeFileHandle.DangerousGetHandle()}")
                .FirstOrDefault(one => one.StartsWith("lock:", StringComparison.Ordinal));

            // Btrfs subvolumes share a device and reuse inode numbers, so the path and the modification time are included too.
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
