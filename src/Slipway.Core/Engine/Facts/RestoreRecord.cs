using System.Text.Json.Serialization;

namespace Slipway.Core.Etcd;

internal enum RestoreStage
{
    /// <summary>Some or all control planes may still have the previous data.</summary>
    Wiping,

    /// <summary>The previous data is deleted, and etcd may have started from the snapshot.</summary>
    Wiped,

    Finished,
}

/// <summary>The last etcd restore that was run from this state directory.</summary>
/// <param name="Node">The control plane that starts from the snapshot.</param>
/// <param name="Source">The path of the snapshot, relative to the state directory.</param>
/// <param name="Sha256">The checksum of the snapshot.</param>
internal sealed record RestoreRecord(RestoreStage Stage, DateTimeOffset Started, string Node, string Source, string Sha256)
{
    /// <summary>The nodes that were left out with --dead.</summary>
    public IReadOnlyList<string> Dead
    {
        get => field ?? [];
        init;
    }

    /// <summary>Member IDs that only the clusters from before the restore can have.</summary>
    public IReadOnlyList<string> PreviousMembers
    {
        get => field ?? [];
        init;
    }

    /// <summary>The record of the previous restore. It applies again if this restore is abandoned before etcd's data is deleted.</summary>
    public RestoreRecord? Earlier { get; init; }

    /// <summary>True if the restore is so old that a new outage or a new restore is unlikely to be related to it.</summary>
    [JsonIgnore]
    public bool HasExpired { get; init; }

    /// <summary>The restore that etcd's data comes from: the earlier one, until this one has deleted the previous data.</summary>
    private RestoreRecord? InEffect => Stage == RestoreStage.Wiping ? Earlier : this;

    /// <summary>Returns true if the node's member ID shows that it has the data from before this restore.</summary>
    public bool IsOldMember(EtcdNode? node) => node?.Status is { } status && InEffect?.PreviousMembers.Contains(status.MemberId) == true;

    /// <summary>
    /// Returns a warning that a node which the restore left out may still have the previous data; null for other nodes, and if the node is
    /// an active etcd member.
    /// </summary>
    public string? FindDataWarning(EtcdNode? node) =>
        node is { IsUp: false } && InEffect?.Dead.Contains(node.Node) == true
            ? $"the last restore left out {node.Node}: unless it was reinstalled since, it has the data from before that restore"
            : null;

    /// <summary>Returns true if any node lists a member of a cluster that this restore replaced.</summary>
    public bool IsUndoneBy(IEnumerable<EtcdNode> nodes) =>
        nodes.SelectMany(node => node.Members ?? []).Any(member => InEffect?.PreviousMembers.Contains(member.Id) == true);

    /// <summary>True if this restore has not yet started etcd from the snapshot. Call it only if etcd has no quorum.</summary>
    /// <param name="survivors">The control planes that have etcd data.</param>
    public bool AwaitsStart(IEnumerable<string> survivors) =>
        Stage == RestoreStage.Wiping || (Stage == RestoreStage.Wiped && !HasExpired && !survivors.Except(Dead).Any());
}
