using Slipway.Core.Etcd.Effects;

namespace Slipway.Core.Etcd;

/// <summary>What a restore starts from, and which control planes take part in which way.</summary>
/// <param name="File">Null restores the newest data that the control planes have.</param>
/// <param name="Dead">Names of nodes that are gone for good.</param>
internal sealed record RestoreRequest(EtcdSnapshot? File, IReadOnlyCollection<string> Dead)
{
    /// <summary>Continues the last restore instead of starting a new one.</summary>
    public bool Resumes { get; init; }

    /// <summary>The control plane that starts from the snapshot; null if etcd runs already, so that only the restarts are left.</summary>
    public string? StartNode { get; init; }

    /// <summary>An interrupted run has deleted the previous data already.</summary>
    public bool SkipsWipe { get; init; }

    /// <summary>The data that an interrupted restore without a file has saved.</summary>
    public EtcdSnapshot? Unfinished { get; init; }

    /// <summary>The control planes that have data of etcd.</summary>
    public IReadOnlyList<string> Survivors { get; init; } = [];

    /// <summary>Blank control planes that the restore installs, because no other is left.</summary>
    public IReadOnlyList<string> Installed { get; init; } = [];

    public bool HadQuorum { get; init; }
}
