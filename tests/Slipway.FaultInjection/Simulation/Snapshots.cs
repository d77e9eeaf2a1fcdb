using System.Security.Cryptography;
using System.Text;
using Slipway.Rehearsal.Clusters;

namespace Slipway.FaultInjection.Simulation;

/// <summary>Writes snapshots as bolt files that list etcd's members. A file's last byte identifies its data, which stays here.</summary>
internal sealed class Snapshots
{
    private readonly List<KubernetesData> _data = [];

    public byte[] WriteDatabase(Etcd etcd)
    {
        var members =
            from member in etcd.Members
            orderby member.Id
            let json = $$"""{"id":{{member.Id}},"peerURLs":["https://{{member.Machine.Address}}:2380"],"name":"{{member.Hostname}}"}"""
            select (Encoding.UTF8.GetBytes($"{member.Id:x16}"), Encoding.UTF8.GetBytes(json));
        var database = BoltFile.Write(([.. "key"u8], []), ([.. "members"u8], [.. members]));
        database[^1] = checked((byte)_data.Count);
        _data.Add(etcd.Data);
        return database;
    }

    public byte[] Write(Etcd etcd)
    {
        var database = WriteDatabase(etcd);
        return [.. database, .. SHA256.HashData(database)];
    }

    public KubernetesData Read(Stream snapshot)
    {
        using var copy = new MemoryStream();
        snapshot.CopyTo(copy);
        var database = copy.ToArray()[..^SHA256.HashSizeInBytes];
        return _data[database[^1]];
    }
}
