using System.ComponentModel;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Ports;

namespace Slipway.Core.Etcd.Effects;

/// <summary>etcd snapshots on this machine: mode 0600, and whole or not there at all. They hold every secret of Kubernetes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SnapshotFile
{
    /// <summary>In a database's first page (etcd: bbolt, magic and its place in the meta page).</summary>
    private const uint Magic = 0xED0CDAED;

    private const int MagicAt = 16;

    /// <summary>A database has pages of at least this size, and the checksum follows them (etcd: client/v3/snapshot).</summary>
    private const int Sector = 512;

    /// <summary>Saves a snapshot of a node's etcd, once its checksum is proven.</summary>
    /// <exception cref="SlipwayException">Unsafe: the file is there; Rejected: what came is no whole snapshot.</exception>
    public static async Task<EtcdSnapshot> SaveAsync(ITalosNode node, string path, bool replace, CancellationToken cancellationToken)
    {
        try
        {
            SecretFiles.Prepare(path);
            using var draft = new DraftFile(path);
            await node.EtcdSnapshotAsync(draft.Stream, cancellationToken);
            var snapshot = await CheckAsync(draft.Close(), cancellationToken);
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

    /// <exception cref="SlipwayException">Rejected: the file is no whole snapshot; BadInput: it cannot be read.</exception>
    public static async Task<EtcdSnapshot> CheckAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            await using var file = RegularFile.Open(path);
            var written = File.GetLastWriteTimeUtc(path);
            var (data, start) = (file.Length - SHA256.HashSizeInBytes, new byte[MagicAt + sizeof(uint)]);
            if (file.Length % Sector != SHA256.HashSizeInBytes || data < Sector)
            {
                throw Damaged(path, $"{file.Length:N0} bytes, which end without a checksum");
            }

            await file.ReadExactlyAsync(start, cancellationToken);
            if (BitConverter.ToUInt32(start, MagicAt) != Magic)
            {
                throw Damaged(path, "another kind of file");
            }

            file.Position = 0;
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            var (buffer, kept, marks) = (new byte[1 << 20], 0, new SnapshotMarks());
            for (var left = data; left > 0; )
            {
                var read = await file.ReadAsync(buffer.AsMemory(kept, (int)Math.Min(left, buffer.Length - kept)), cancellationToken);
                if (read == 0)
                {
                    throw Damaged(path, "it became shorter while it was read");
                }

                hash.AppendData(buffer.AsSpan(kept, read));
                left -= read;
                var pages = buffer.AsSpan(0, kept + read);
                marks.Read(pages);
                kept = Math.Min(SnapshotMarks.Overlap, pages.Length);
                pages[^kept..].CopyTo(buffer);
            }

            var expected = new byte[SHA256.HashSizeInBytes];
            await file.ReadExactlyAsync(expected, cancellationToken);
            return hash.GetHashAndReset().AsSpan().SequenceEqual(expected)
                ? new EtcdSnapshot(path, file.Length, Convert.ToHexStringLower(expected), Age(marks, written), marks.Authorities)
                : throw Damaged(path, "a checksum that does not match its data");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.BadInput, $"{path} cannot be read: {error.Message}", error);
        }
    }

    /// <summary>A copied file has the time of the copy, so the data themselves are asked first.</summary>
    private static string Age(SnapshotMarks marks, DateTime written) =>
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

/// <param name="Sha256">Checksum of the data, hexadecimal.</param>
/// <param name="Age">When it was taken, as far as the file tells.</param>
/// <param name="Authorities">Kubernetes CAs of its cluster; empty when it names none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EtcdSnapshot(string Path, long Bytes, string Sha256, string Age, IReadOnlyCollection<string> Authorities)
{
    /// <summary>Whether it is of the cluster with this Kubernetes CA; null when the file does not tell.</summary>
    public bool? IsOf(string caPem) =>
        Authorities.Count == 0 ? null : Authorities.Any(pem => pem.Contains(SnapshotMarks.Normalize(caPem), StringComparison.Ordinal));
}

/// <summary>
/// Identifies the cluster that a snapshot belongs to. Kubernetes writes its CA into every namespace, as the ConfigMap kube-root-ca.crt, and
/// each kubelet renews its Lease every 10 seconds. Both are found by their keys in the pages: bbolt keeps a value in one piece behind its
/// key.
/// </summary>
internal sealed partial class SnapshotMarks
{
    /// <summary>More than a key with such a value has: what two reads would cut apart is whole in the second one.</summary>
    public const int Overlap = 16 * 1024;

    /// <summary>Certificates of Kubernetes CAs, as <see cref="Normalize"/> leaves them.</summary>
    public HashSet<string> Authorities { get; } = [];

    /// <summary>When a kubelet last renewed its Lease; null when none did.</summary>
    public DateTimeOffset? Newest { get; private set; }

    public void Read(ReadOnlySpan<byte> pages)
    {
        var text = Encoding.Latin1.GetString(pages);
        foreach (Match found in RootCa().Matches(text))
        {
            Authorities.Add(Normalize(found.Groups[1].Value));
        }

        foreach (Match found in Renewal().Matches(text))
        {
            var seconds = found.Groups[1].Value.Select((digit, index) => (digit & 0x7FL) << (7 * index)).Sum();
            Newest = Newest?.ToUnixTimeSeconds() >= seconds ? Newest : DateTimeOffset.FromUnixTimeSeconds(seconds);
        }
    }

    public static string Normalize(string pem) => string.Concat(pem.Where(letter => !char.IsWhiteSpace(letter)));

    /// <summary>The entry "ca.crt" of the ConfigMap's data, in protobuf.</summary>
    [GeneratedRegex(
        @"/registry/configmaps/[^/]{1,63}/kube-root-ca\.crt(?:(?!/registry/).){0,4000}?\n\x06ca\.crt\x12.."
            + @"((?:-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\s*)+)",
        RegexOptions.Singleline
    )]
    private static partial Regex RootCa();

    /// <summary>The last time in the Lease, which is its renewTime: seconds since 1970 as a varint of five bytes.</summary>
    [GeneratedRegex(
        @"/registry/leases/kube-node-lease/(?:(?!/registry/).){0,2000}""[\x06-\x10]\x08([\x80-\xFF]{4}[\x05-\x0F])",
        RegexOptions.Singleline
    )]
    private static partial Regex Renewal();
}
