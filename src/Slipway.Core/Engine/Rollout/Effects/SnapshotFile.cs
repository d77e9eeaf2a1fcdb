using System.ComponentModel;
using System.Globalization;
using System.Security.Cryptography;
using Slipway.Core.Files;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// Saves and checks local etcd snapshots. They contain every Kubernetes Secret, and are written atomically with mode 0600.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SnapshotFile
{
    /// <summary>
    /// The smallest possible page size of an etcd database, in bytes. It is used to detect a snapshot's checksum, which follows the last
    /// page (etcd: client/v3/snapshot).
    /// </summary>
    private const int Sector = 512;

    /// <summary>Downloads a snapshot of a node's etcd, and saves it after verifying its checksum.</summary>
    /// <exception cref="SlipwayException">Unsafe: the file exists; Rejected: the node sent an incomplete snapshot.</exception>
    public static Task<EtcdSnapshot> SaveAsync(ITalosNode node, string path, bool replace, CancellationToken cancellationToken) =>
        SaveAsync(target => node.EtcdSnapshotAsync(target, cancellationToken), isCopy: false, path, replace, cancellationToken);

    /// <param name="isCopy">True for a copy of etcd's database. A checksum is appended to it, as in a snapshot.</param>
    /// <inheritdoc cref="SaveAsync(ITalosNode, string, bool, CancellationToken)"/>
    internal static async Task<EtcdSnapshot> SaveAsync(
        Func<Stream, Task> write,
        bool isCopy,
        string path,
        bool replace,
        CancellationToken cancellationToken
    )
    {
        try
        {
            SecretFiles.Prepare(path);
            using var draft = new DraftFile(path);
            await write(draft.Stream);
            var snapshot = await CheckAsync(draft.Close(), isCopy, cancellationToken);
            if (snapshot.IsCopy)
            {
                await using var file = new FileStream(draft.Close(), FileMode.Append);
                await file.WriteAsync(Convert.FromHexString(snapshot.Sha256), cancellationToken);
                file.Flush(flushToDisk: true);
                snapshot = snapshot with { Bytes = file.Length, IsCopy = false };
            }

            if (replace)
            {
                draft.Commit();
            }
            else if (!ExclusiveRename.TryMove(draft.Close(), path))
            {
                throw new SlipwayException(FailureReason.Unsafe, $"{path} already exists")
                {
                    Hint = "choose another name, or add --force to replace it",
                };
            }

            return snapshot with
            {
                Path = path,
            };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"{path} cannot be written: {error.Message}", error)
            {
                Hint = "check free space and permissions",
            };
        }
    }

    /// <exception cref="SlipwayException">Rejected: the file is not a complete snapshot. BadInput: the file cannot be read.</exception>
    public static Task<EtcdSnapshot> CheckAsync(string path, CancellationToken cancellationToken) =>
        CheckAsync(path, mayBeCopy: false, cancellationToken);

    /// <param name="mayBeCopy">For a restore: also accepts a copy of etcd's database without a checksum, and checks the pages.</param>
    /// <inheritdoc cref="CheckAsync(string, CancellationToken)"/>
    internal static async Task<EtcdSnapshot> CheckAsync(string path, bool mayBeCopy, CancellationToken cancellationToken)
    {
        try
        {
            await using var file = RegularFile.Open(path);
            var written = File.GetLastWriteTimeUtc(path);
            var isCopy = mayBeCopy && file.Length % Sector == 0;
            var data = file.Length - (isCopy ? 0 : SHA256.HashSizeInBytes);
            var start = new byte[BoltPages.MagicOffset + sizeof(uint)];
            if (data % Sector != 0 || data < Sector)
            {
                throw Damaged(path, $"{file.Length:N0} bytes, which end without a checksum");
            }

            await file.ReadExactlyAsync(start, cancellationToken);
            if (BitConverter.ToUInt32(start, BoltPages.MagicOffset) != BoltPages.Magic)
            {
                throw Damaged(path, "another kind of file");
            }

            if (isCopy && !BoltPages.AreWhole(file))
            {
                throw Damaged(path, $"{file.Length:N0} bytes without a checksum, in which pages of the database are missing or damaged");
            }

            var (found, marks) = await ScanAsync(file, path, data, cancellationToken);
            var stored = new byte[file.Length - data];
            await file.ReadExactlyAsync(stored, cancellationToken);
            if (!isCopy && !found.AsSpan().SequenceEqual(stored))
            {
                throw Damaged(path, "a checksum that does not match its data");
            }

            // A valid checksum does not rule out damage, because etcd computes it from whatever is on its disk.
            if (mayBeCopy && !isCopy && !BoltPages.AreWhole(file))
            {
                throw Damaged(path, "a correct checksum, but pages of the database were damaged before the snapshot was taken");
            }

            return new EtcdSnapshot(path, file.Length, Convert.ToHexStringLower(found), Age(marks, written), marks.Authorities)
            {
                IsCopy = isCopy,
                Newest = marks.Newest,
            };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.BadInput, $"{path} cannot be read: {error.Message}", error);
        }
    }

    /// <summary>Reads the database once to compute its checksum, and to find which cluster it belongs to and when it was taken.</summary>
    private static async Task<(byte[] Sha256, SnapshotScanner Marks)> ScanAsync(
        FileStream file,
        string path,
        long length,
        CancellationToken cancellationToken
    )
    {
        file.Position = 0;
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[1 << 20];
        var overlap = 0;
        var marks = new SnapshotScanner();
        for (var left = length; left > 0; )
        {
            var read = await file.ReadAsync(buffer.AsMemory(overlap, (int)Math.Min(left, buffer.Length - overlap)), cancellationToken);
            if (read == 0)
            {
                throw Damaged(path, "it became shorter while it was read");
            }

            hash.AppendData(buffer.AsSpan(overlap, read));
            left -= read;
            var pages = buffer.AsSpan(0, overlap + read);
            marks.Read(pages);
            overlap = Math.Min(SnapshotScanner.Overlap, pages.Length);
            pages[^overlap..].CopyTo(buffer);
        }

        return (hash.GetHashAndReset(), marks);
    }

    /// <summary>Formats the snapshot's time. Prefers the time in the data, because copying a file changes its modification time.</summary>
    private static string Age(SnapshotScanner marks, DateTime written) =>
        marks.Newest is { } newest
            ? newest.ToString("yyyy-MM-dd HH:mm'Z'", CultureInfo.InvariantCulture)
            : written.ToString("'a file written' yyyy-MM-dd HH:mm'Z, or copied then'", CultureInfo.InvariantCulture);

    private static SlipwayException Damaged(string path, string found) =>
        new(FailureReason.Rejected, $"{path} is no complete etcd snapshot")
        {
            Expected = "a file of 'slipway etcd snapshot' or 'talosctl etcd snapshot'",
            Found = found,
        };
}
