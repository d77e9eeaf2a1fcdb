namespace Slipway.Core.Etcd;

/// <summary>The state of the cluster from which a restore is planned.</summary>
internal sealed record RestoreFacts
{
    /// <summary>The spec with all nodes. If etcd has no leader, it includes the dead nodes that only Talos' discovery knows.</summary>
    public required ClusterSpec Spec { get; init; }

    public required ObservedState Observed { get; init; }

    public required EtcdHealth Health { get; init; }

    public required AbsentNodes Absent { get; init; }

    /// <summary>The control planes that have an etcd database, or respond too slowly to rule that out.</summary>
    public required IReadOnlyList<EtcdNode> MembersWithData { get; init; }

    /// <summary>The control plane that starts from the snapshot.</summary>
    public required NodeSpec StartNode { get; init; }

    public RestoreRecord? LastRestore => Observed.Local.Restore;

    /// <summary>True if the last restore has finished, and no etcd members from before the restore have overwritten its data.</summary>
    public bool IsLastRestoreComplete => LastRestore is { Stage: RestoreStage.Finished } last && !last.IsUndoneBy(Health.Nodes);

    /// <summary>True if the request continues a restore that has already finished.</summary>
    public bool IsAlreadyFinished(RestoreRequest request) => request.Resumes && IsLastRestoreComplete;
}

/// <summary>The nodes that are dead or in maintenance mode when a restore begins.</summary>
/// <param name="LeftBlank">Nodes in maintenance mode that the restore skips.</param>
/// <param name="ToInstall">Control planes in maintenance mode that the restore installs, because no other is left.</param>
internal sealed record AbsentNodes(IReadOnlyList<NodeSpec> Dead, IReadOnlyList<NodeSpec> LeftBlank, IReadOnlyList<NodeSpec> ToInstall)
{
    public IEnumerable<NodeSpec> DeadControlPlanes => Dead.Where(node => node.Role == NodeRole.ControlPlane);
}
