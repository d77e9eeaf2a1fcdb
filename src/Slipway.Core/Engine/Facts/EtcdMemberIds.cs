using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Slipway.Core.Etcd;

/// <summary>
/// Computes the ID of a cluster's first member, from which etcd also derives the cluster ID (etcd: membership/member.go, cluster.go).
/// Bootstrapping again at the same address produces the same IDs. A member that joins later always gets a new ID, because etcd also
/// hashes the time.
/// </summary>
internal static class EtcdMemberIds
{
    public static string ForBootstrap(IEnumerable<string> peerUrls) => Compute(peerUrls, "etcd-cluster");

    /// <summary>
    /// Computes the ID of a member restored from a snapshot. Talos passes no cluster token to a restore (Talos: system/services/etcd.go,
    /// recoverFromSnapshot).
    /// </summary>
    public static string ForRestore(IEnumerable<string> peerUrls) => Compute(peerUrls, "");

    public static string PeerUrl(string address) =>
        address.Contains(':', StringComparison.Ordinal) ? $"https://[{address}]:2380" : $"https://{address}:2380";

    [SuppressMessage("Security", "CA5350", Justification = "etcd defines its member IDs with SHA-1.")]
    private static string Compute(IEnumerable<string> peerUrls, string clusterToken)
    {
        var text = string.Concat(peerUrls.Order(StringComparer.Ordinal)) + clusterToken;
        return Convert.ToHexStringLower(SHA1.HashData(Encoding.UTF8.GetBytes(text)), 0, sizeof(ulong)).TrimStart('0');
    }
}
