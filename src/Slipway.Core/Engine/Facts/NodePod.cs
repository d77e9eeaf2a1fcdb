using System.Collections.ObjectModel;
using System.ComponentModel;

namespace Slipway.Core.Draining;

/// <summary>A pod on a node, as far as it matters to whoever wants the node empty.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodePod
{
    public required string Namespace { get; init; }

    public required string Name { get; init; }

    public required string Uid { get; init; }

    /// <summary>Kind of the controller that makes it again elsewhere; null when nobody does.</summary>
    public string? Owner { get; init; }

    /// <summary>Stands for a static pod, which belongs to the node and not to the API.</summary>
    public bool IsMirror { get; init; }

    public bool HasEmptyDir { get; init; }

    public bool HasHostNetwork { get; init; }

    public IReadOnlyDictionary<string, string> Labels { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>True for a pod of the release that Slipway installs, such as hubble-ui: its emptyDirs hold scratch files alone.</summary>
    public bool IsOfCilium { get; init; }

    /// <summary>True for a pod of 'slipway serve': all that its emptyDirs must keep is in the cluster too.</summary>
    internal bool IsOfDaemon => Namespace == DaemonPods.Namespace && Labels.Contains(DaemonPods.Label);

    /// <summary>Succeeded or Failed: it has nothing to lose.</summary>
    public bool IsFinished { get; init; }

    public bool IsTerminating { get; init; }

    /// <summary>How long its containers may take to end before kubelet kills them.</summary>
    public TimeSpan GracePeriod { get; init; }

    /// <summary>When the grace period of a pod that is terminating ends, by the API server's clock.</summary>
    public DateTimeOffset? GraceEnds { get; init; }

    /// <summary>They keep a pod that has ended from being deleted.</summary>
    public IReadOnlyList<string> Finalizers { get; init; } = [];

    /// <inheritdoc cref="Ports.ClusterPod.Problem"/>
    public string? Problem { get; init; }

    public override string ToString() => $"{Namespace}/{Name}";
}
