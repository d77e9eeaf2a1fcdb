using Slipway.Core.Etcd.Effects;

namespace Slipway.Core.Etcd;

/// <summary>The data source of a restore, and the role of each control plane in it.</summary>
/// <param name="File">The snapshot to restore; null to restore the newest data that the control planes have.</param>
/// <param name="Dead">The names of nodes that are permanently gone.</param>
internal sealed record RestoreRequest(EtcdSnapshot? File, IReadOnlyCollection<string> Dead)
{
    /// <summary>Continues the last restore instead of starting a new one.</summary>
    public bool Resumes { get; init; }

    /// <summary>The control plane that starts from the snapshot.</summary>
    public string? StartNode { get; init; }

    public RestoreMode Mode { get; init; }

    /// <summary>The data that an interrupted restore saved from the control planes, if that restore had no snapshot file.</summary>
    public EtcdSnapshot? Unfinished { get; init; }

    /// <summary>The control planes that still have etcd data.</summary>
    public IReadOnlyList<string> Survivors { get; init; } = [];

    /// <summary>The control planes with data from before the last restore, which is saved but not restored.</summary>
    public IReadOnlyList<string> OldMembers { get; init; } = [];

    /// <summary>Blank control planes that the restore installs, because no other is left.</summary>
    public IReadOnlyList<string> Installed { get; init; } = [];

    public bool HadQuorum { get; init; }
}
