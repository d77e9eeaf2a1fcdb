using System.Collections.ObjectModel;
using System.ComponentModel;

namespace Slipway.Core.Draining;

/// <summary>The facts about a pod that matter for draining its node.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodePod
{
    public required string Namespace { get; init; }

    public required string Name { get; init; }

    public required string Uid { get; init; }

    /// <summary>The kind of the controller that recreates the pod; null if it has no controller.</summary>
    public string? Owner { get; init; }

    /// <summary>True for the mirror of a static pod, which the kubelet manages rather than the API.</summary>
    public bool IsMirror { get; init; }

    public bool HasEmptyDir { get; init; }

    public bool HasHostNetwork { get; init; }

    /// <summary>True if a container requests huge pages, or if its image or command names a Solana client.</summary>
    internal bool ResemblesValidator { get; init; }

    /// <summary>True if the kubelet reports that none of the pod's containers is running.</summary>
    internal bool IsIdle { get; init; }

    public IReadOnlyDictionary<string, string> Labels { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>
    /// True for a pod of the Cilium release that Slipway installs, such as hubble-ui. Its emptyDirs hold only scratch files.
    /// </summary>
    public bool IsOfCilium { get; init; }

    /// <summary>True for a pod of 'slipway serve'. Any lasting data in its emptyDirs is also stored in the cluster.</summary>
    internal bool IsOfDaemon => Namespace == DaemonPods.Namespace && Labels.Contains(DaemonPods.Label);

    /// <summary>True in the phase Succeeded or Failed, in which deleting the pod loses nothing.</summary>
    public bool IsFinished { get; init; }

    public bool IsTerminating { get; init; }

    /// <summary>How long its containers may take to end before kubelet kills them.</summary>
    public TimeSpan GracePeriod { get; init; }

    /// <summary>When the grace period of a pod that is terminating ends, by the API server's clock.</summary>
    public DateTimeOffset? GraceEnds { get; init; }

    /// <summary>The finalizers, which block the deletion of a terminated pod.</summary>
    public IReadOnlyList<string> Finalizers { get; init; } = [];

    /// <inheritdoc cref="Ports.ClusterPod.Problem"/>
    public string? Problem { get; init; }

    public override string ToString() => $"{Namespace}/{Name}";
}
