using System.ComponentModel;
using System.Text;
using System.Text.RegularExpressions;

namespace Slipway.Core.Etcd.Effects;

/// <param name="Sha256">Checksum of the data, hexadecimal.</param>
/// <param name="Age">When the snapshot was taken, as far as that can be determined from the file.</param>
/// <param name="Authorities">The Kubernetes CA certificates found in the snapshot; empty if there are none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EtcdSnapshot(string Path, long Bytes, string Sha256, string Age, IReadOnlyCollection<string> Authorities)
{
    /// <summary>True for a copy of etcd's database: the file does not end with its checksum.</summary>
    internal bool IsCopy { get; init; }

    /// <inheritdoc cref="SnapshotScanner.Newest"/>
    internal DateTimeOffset? Newest { get; init; }

    /// <summary>True if the snapshot belongs to the cluster with this Kubernetes CA; null if the snapshot contains no CA.</summary>
    public bool? IsOf(string caPem) =>
        Authorities.Count == 0 ? null : Authorities.Any(pem => pem.Contains(SnapshotScanner.Normalize(caPem), StringComparison.Ordinal));
}

/// <summary>
/// Finds a snapshot's cluster and time. Kubernetes writes its CA into every namespace as the ConfigMap kube-root-ca.crt, and each kubelet
/// renews its Lease every 10 seconds. Both are found by searching the pages for their keys, because bbolt stores a value contiguously after
/// its key.
/// </summary>
internal sealed partial class SnapshotScanner
{
    /// <summary>
    /// The number of bytes by which consecutive reads overlap. It exceeds the size of a searched key and its value, so an entry that one
    /// read splits is complete in the next.
    /// </summary>
    public const int Overlap = 16 * 1024;

    /// <summary>The Kubernetes CA certificates, in the form that <see cref="Normalize"/> returns.</summary>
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
            if (Newest is null || Newest.Value.ToUnixTimeSeconds() < seconds)
            {
                Newest = DateTimeOffset.FromUnixTimeSeconds(seconds);
            }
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

    /// <summary>Matches the Lease's last timestamp, renewTime, which is stored as Unix seconds in a five-byte varint.</summary>
    [GeneratedRegex(
        @"/registry/leases/kube-node-lease/(?:(?!/registry/).){0,2000}""[\x06-\x10]\x08([\x80-\xFF]{4}[\x05-\x0F])",
        RegexOptions.Singleline
    )]
    private static partial Regex Renewal();
}
