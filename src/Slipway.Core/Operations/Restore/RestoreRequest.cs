using Slipway.Core.Etcd.Effects;

namespace Slipway.Core.Etcd;

/// <summary>What a restore starts from, and which control planes take part in which way.</summary>
/// <param name="File">Null restores the newest data that the control planes have.</param>
/// <param name="Dead">Names of nodes that are gone for good.</param>
internal sealed record RestoreRequest(EtcdSnapshot? File, IReadOnlyCollection<string> Dead)
{
    /// <summary>Continues the last restore instead of starting a new one.</summary>
    public bool Resumes { get; init; }

    /// <summary>The control plane that starts from the snapshot.</summary>
    public string? StartNode { get; init; }

    public RestoreMode Mode { get; init; }

    /// <summary>The data that an interrupted restore without a file has saved.</summary>
    public EtcdSnapshot? Unfinished { get; init; }

    /// <summary>The control planes that have data of etcd.</summary>
    public IReadOnlyList<string> Survivors { get; init; } = [];

    /// <summary>The control planes with data from before the last restore, which is saved but not restored.</summary>
    public IReadOnlyList<string> OldMembers { get; init; } = [];

    /// <summary>Blank control planes that the restore installs, because no other is left.</summary>
    public IReadOnlyList<string> Installed { get; init; } = [];

    public bool HadQuorum { get; init; }
}
