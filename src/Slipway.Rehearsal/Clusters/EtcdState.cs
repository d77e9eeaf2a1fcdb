using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Clusters;

/// <param name="Id">The member ID, as in the API's EtcdMember.id.</param>
internal sealed record EtcdMembership(ulong Id, string Hostname, string Address, RehearsedNode Node)
{
    public string PeerUrl => FormatPeerUrl(Address);

    /// <summary>Derives the ID as etcd does (etcd: membership/member.go, computeMemberID).</summary>
    /// <param name="suffix">The cluster token for a bootstrap, empty for a restore, and the current time for a join.</param>
    [SuppressMessage("Security", "CA5350", Justification = "etcd defines its member IDs with SHA-1.")]
    public static EtcdMembership Create(RehearsedNode node, string suffix)
    {
        var address = node.Info.Address.ToString();
        var hash = SHA1.HashData(Encoding.UTF8.GetBytes(FormatPeerUrl(address) + suffix));
        return new(BinaryPrimitives.ReadUInt64BigEndian(hash), node.Hostname, address, node);
    }

    private static string FormatPeerUrl(string address) => $"https://{address}:{EtcdState.PeerPort}";
}

/// <summary>
/// One etcd cluster. A second bootstrap creates a second cluster with the same keys but different data, which Slipway must never cause.
/// </summary>
internal sealed class EtcdState
{
    /// <summary>The port for traffic between members.</summary>
    public const int PeerPort = 2380;

    public List<EtcdMembership> Members { get; } = [];

    /// <summary>The nodes on which etcd is running.</summary>
    public HashSet<RehearsedNode> Running { get; } = [];

    /// <summary>Members that have had no quorum since they started. They serve no client (etcd: server/embed/serve.go).</summary>
    public HashSet<RehearsedNode> AwaitingQuorum { get; } = [];

    /// <summary>Control planes that are waiting to join; etcd adds one member at a time.</summary>
    public Queue<RehearsedNode> Joining { get; } = [];

    public bool JoinInProgress { get; set; }

    /// <summary>The member that is catching up. It is listed, but does not vote and is not among <see cref="Members"/>.</summary>
    public EtcdMembership? Learner { get; set; }

    public long RaftIndex { get; set; } = 1000;

    /// <summary>
    /// The Kubernetes objects of this etcd cluster, saved when the simulated API switched to another etcd cluster; otherwise null.
    /// </summary>
    public byte[]? Content { get; set; }

    /// <summary>
    /// Returns etcd's error if a member cannot be removed, or null (etcd: server.go, mayRemoveMember). A stopped member can be removed; a
    /// running member only if the others keep quorum.
    /// </summary>
    public string? RefuseRemoval(EtcdMembership leaving)
    {
        var others = Members.Where(member => member != leaving).ToList();
        return others.Count == 0 ? "etcdserver: re-configuration failed due to not enough started members"
            : Running.Contains(leaving.Node) && others.Count(member => Running.Contains(member.Node)) < (others.Count / 2) + 1
                ? "etcdserver: unhealthy cluster"
            : null;
    }

    public void Remove(EtcdMembership leaving)
    {
        if (Learner == leaving)
        {
            Learner = null;
        }

        Members.Remove(leaving);
        Running.Remove(leaving.Node);
    }

    public bool HasQuorum => Members.Count(member => Running.Contains(member.Node)) > Members.Count / 2;
}
