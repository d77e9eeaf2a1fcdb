using System.ComponentModel;
using Slipway.Core.Draining;

namespace Slipway.Core.Ports;

/// <summary>The work that Kubernetes puts on one node, and taking it away.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface INodeWork
{
    /// <summary>
    /// No new pods for the node, and our mark on it, in one change. A node that somebody else has cordoned is left as it is. May be
    /// repeated.
    /// </summary>
    Task<CordonOutcome> CordonAsync(string node, CancellationToken cancellationToken);

    /// <summary>Takes back what <see cref="CordonAsync"/> did. A node without our mark, or none of that name, is left as it is.</summary>
    Task UncordonAsync(string node, CancellationToken cancellationToken);

    /// <summary>Puts these taints in the place of those with their keys, and of those from a former machine config. Others stay.</summary>
    Task SetTaintsAsync(string node, IReadOnlyList<NodeTaint> taints, CancellationToken cancellationToken) =>
        throw new NotSupportedException("this cluster cannot set taints");

    /// <summary>Sets one annotation of the Node. Nothing happens when Kubernetes has no such node.</summary>
    Task AnnotateAsync(string node, string key, string value, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>All pods that are bound to the node.</summary>
    Task<IReadOnlyList<NodePod>> PodsAsync(string node, CancellationToken cancellationToken);

    /// <summary>Asks for the eviction of this very pod, which PodDisruptionBudgets may deny for now.</summary>
    /// <returns>Null when it is granted or the pod is gone; else why not now, in the server's words.</returns>
    Task<string?> EvictAsync(NodePod pod, CancellationToken cancellationToken);
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum CordonOutcome
{
    /// <summary>By us: now, or in a run before.</summary>
    Ours,

    /// <summary>Somebody else had cordoned it.</summary>
    Foreign,

    /// <summary>Kubernetes has no node of that name.</summary>
    NoNode,
}
