using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Slipway.FaultInjection.Simulation;

internal sealed class Member(ulong id, Machine machine)
{
    public ulong Id { get; } = id;

    public string Hostname { get; } = machine.Active!.Hostname;

    public Machine Machine { get; } = machine;

    /// <summary>The time at which a learner has caught up; null for a voting member.</summary>
    public TimeSpan? CatchesUpAt { get; set; }

    public bool IsLearner => CatchesUpAt is not null;

    /// <summary>Creates a member whose ID is derived from its peer URL (etcd: membership/member.go).</summary>
    /// <param name="salt">The cluster token for a bootstrap, nothing for a restore, and the time for a member that joins.</param>
    [SuppressMessage("Security", "CA5350", Justification = "etcd uses SHA-1")]
    public static Member Create(Machine machine, string salt)
    {
        var hash = SHA1.HashData(Encoding.UTF8.GetBytes($"https://{machine.Address}:2380{salt}"));
        return new(BinaryPrimitives.ReadUInt64BigEndian(hash), machine);
    }
}

/// <summary>One etcd cluster. A restore begins another.</summary>
internal sealed class Etcd(KubernetesData data, Member first)
{
    /// <summary>The cluster ID depends only on the first member, so two restores on one address produce the same ID.</summary>
    public ulong Id { get; } = first.Id;

    public List<Member> Members { get; } = [first];

    public KubernetesData Data { get; set; } = data;

    /// <summary>The minor version of its data, which moves on once all members run a newer etcd.</summary>
    public int Version { get; set; }

    public IEnumerable<Member> Voters => Members.Where(member => !member.IsLearner);

    public IEnumerable<Member> Running => Members.Where(member => member.Machine.Runs && member.Machine.Etcd == this);

    public bool HasQuorum => Running.Count(member => !member.IsLearner) > Voters.Count() / 2;
}
