using Slipway.Core.Observing;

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

    /// <summary>Returns true if the members are those of a cluster that this restore replaced.</summary>
    public bool IsUndoneBy(IEnumerable<EtcdMember>? members) =>
        Stage != RestoreStage.Wiping && members?.Any(member => PreviousMembers.Contains(member.Id)) == true;

    /// <summary>For an etcd without a quorum: returns true if the restore has yet to start it from the snapshot.</summary>
    /// <param name="survivors">The control planes that have etcd data.</param>
    public bool AwaitsStart(IEnumerable<string> survivors) =>
        Stage == RestoreStage.Wiping || (Stage == RestoreStage.Wiped && !survivors.Except(Dead).Any());
}
