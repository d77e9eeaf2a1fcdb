using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;

namespace Slipway.Rehearsal.Clusters;

/// <summary>
/// Reads and writes etcd snapshots: a bolt database followed by its SHA-256 (etcd: server/etcdserver/api/v3rpc/maintenance.go). One key
/// holds all data of the simulated Kubernetes API. Two more hold the CA and a kubelet's Lease, which identify the snapshot's cluster and
/// age.
/// </summary>
internal static class EtcdSnapshot
{
    private const string StoreKey = "/rehearsal/store";

    /// <param name="ca">The Kubernetes CA; null if no API server has started yet.</param>
    public static byte[] Write(byte[] content, string? ca = null, DateTimeOffset now = default, IEnumerable<EtcdMembership>? members = null)
    {
        (string Key, byte[] Value)[] keys = [(StoreKey, content), .. ca is null ? [] : Marks(ca, now)];
        var database = BoltFile.Write(
            ([.. "key"u8], [.. keys.Select((pair, index) => Revision(index + 2, pair.Key, pair.Value))]),
            ([.. "members"u8], [.. (members ?? []).OrderBy(member => $"{member.Id:x}", StringComparer.Ordinal).Select(Member)]),
            ([.. "meta"u8], [([.. "storageVersion"u8], [.. "3.6.0"u8])])
        );
        return [.. database, .. SHA256.HashData(database)];
    }

    private static (byte[] Key, byte[] Value) Member(EtcdMembership member)
    {
        var json = $$"""{"id":{{member.Id}},"peerURLs":["{{member.PeerUrl}}"],"name":"{{member.Hostname}}"}""";
        return (Encoding.UTF8.GetBytes($"{member.Id:x}"), Encoding.UTF8.GetBytes(json));
    }

    /// <summary>
    /// Encodes a key and value under their revision, as etcd stores them (etcd: api/mvccpb, KeyValue; server/storage/mvcc/revision.go).
    /// </summary>
    private static (byte[] Key, byte[] Value) Revision(long revision, string key, byte[] value)
    {
        var id = new byte[17];
        BinaryPrimitives.WriteInt64BigEndian(id, revision);
        id[8] = (byte)'_';
        return (
            id,
            [
                .. ProtoFields.Text(1, key),
                .. ProtoFields.Bytes(5, value),
                .. ProtoFields.Number(2, revision),
                .. ProtoFields.Number(3, revision),
                .. ProtoFields.Number(4, 1),
            ]
        );
    }

    /// <summary>
    /// Builds the CA ConfigMap and a kubelet Lease in protobuf, as Kubernetes stores them (k8s.io/api: core/v1 ConfigMap, coordination/v1
    /// Lease).
    /// </summary>
    private static (string Key, byte[] Value)[] Marks(string ca, DateTimeOffset now) =>
        [
            (
                "/registry/configmaps/kube-system/kube-root-ca.crt",
                [.. "k8s\0"u8, .. ProtoFields.Text(1, "ca.crt"), .. ProtoFields.Text(2, ca)]
            ),
            (
                "/registry/leases/kube-node-lease/cp1",
                [.. "k8s\0"u8, .. ProtoFields.Bytes(4, Timestamp.FromDateTimeOffset(now).ToByteArray())]
            ),
        ];

    /// <returns>
    /// The error that a node logs when it cannot restore the snapshot (etcd: etcdutl/snapshot/v3_snapshot.go); null if the snapshot is
    /// valid.
    /// </returns>
    public static string? Problem(byte[]? snapshot, bool skipsHash)
    {
        if (snapshot is null)
        {
            return "error verifying snapshot: stat /var/lib/etcd.snapshot: no such file or directory";
        }

        if (
            snapshot.Length < 2 * BoltFile.Page
            || BinaryPrimitives.ReadUInt32LittleEndian(snapshot.AsSpan(BoltFile.MagicAt)) != BoltFile.Magic
        )
        {
            return "error verifying snapshot: invalid database";
        }

        var hasHash = snapshot.Length % 512 == SHA256.HashSizeInBytes;
        return skipsHash ? null
            : !hasHash ? "error recovering from the snapshot: snapshot missing hash but --skip-hash-check=false"
            : SHA256.HashData(snapshot.AsSpan(..^32)).AsSpan().SequenceEqual(snapshot.AsSpan(^32..)) ? null
            : "error recovering from the snapshot: expected sha256 of the data, got another";
    }

    /// <returns>The data of the simulated Kubernetes API; empty for a snapshot of a real etcd.</returns>
    public static byte[] Content(byte[] snapshot)
    {
        var key = ProtoFields.Text(1, StoreKey);
        if (snapshot.AsSpan().IndexOf(key) is not (>= 0 and var at))
        {
            return [];
        }

        using var value = new CodedInputStream(snapshot, at + key.Length, snapshot.Length - at - key.Length);
        value.ReadTag();
        return value.ReadBytes().ToByteArray();
    }
}
