using System.ComponentModel;
using System.Text;
using System.Text.RegularExpressions;

namespace Slipway.Core.Etcd.Effects;

/// <param name="Sha256">Checksum of the data, hexadecimal.</param>
/// <param name="Age">When it was taken, as far as the file tells.</param>
/// <param name="Authorities">Kubernetes CAs of its cluster; empty when it names none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EtcdSnapshot(string Path, long Bytes, string Sha256, string Age, IReadOnlyCollection<string> Authorities)
{
    /// <summary>True for a copy of etcd's database: the file does not end with its checksum.</summary>
    internal bool IsCopy { get; init; }

    /// <inheritdoc cref="SnapshotMarks.Newest"/>
    internal DateTimeOffset? Newest { get; init; }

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

    /// <summary>The last time in the Lease, which is its renewTime: seconds since 1970 as a varint of five bytes.</summary>
    [GeneratedRegex(
        @"/registry/leases/kube-node-lease/(?:(?!/registry/).){0,2000}""[\x06-\x10]\x08([\x80-\xFF]{4}[\x05-\x0F])",
        RegexOptions.Singleline
    )]
    private static partial Regex Renewal();
}
