using System.ComponentModel;
using Slipway.Core.Draining;

namespace Slipway.Core.Ports;

/// <summary>The Kubernetes operations on one node, such as cordoning it and evicting its pods.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface INodeWork
{
    /// <summary>
    /// Cordons the node and marks it as cordoned by Slipway, in a single update. A node that someone else cordoned is left unchanged. Safe
    /// to repeat.
    /// </summary>
    Task<CordonOutcome> CordonAsync(string node, CancellationToken cancellationToken);

    /// <summary>Undoes <see cref="CordonAsync"/>. Does nothing if the node lacks Slipway's mark or does not exist.</summary>
    Task UncordonAsync(string node, CancellationToken cancellationToken);

    /// <summary>
    /// Sets these taints, replacing taints with the same keys and those from a previous machine config. Other taints are kept.
    /// </summary>
    Task SetTaintsAsync(string node, IReadOnlyList<NodeTaint> taints, CancellationToken cancellationToken) =>
        throw new NotSupportedException("this cluster cannot set taints");

    /// <summary>Sets one annotation of the Node. Nothing happens when Kubernetes has no such node.</summary>
    Task AnnotateAsync(string node, string key, string value, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>All pods that are bound to the node.</summary>
    Task<IReadOnlyList<NodePod>> PodsAsync(string node, CancellationToken cancellationToken);

    /// <summary>Requests the eviction of this specific pod instance. A PodDisruptionBudget may deny it temporarily.</summary>
    /// <returns>Null if the eviction is granted or the pod is gone; otherwise the server's reason for denying it.</returns>
    Task<string?> EvictAsync(NodePod pod, CancellationToken cancellationToken);
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum CordonOutcome
{
    /// <summary>Slipway cordoned the node, in this run or an earlier one.</summary>
    Ours,

    /// <summary>Someone else had already cordoned the node.</summary>
    Foreign,

    /// <summary>Kubernetes has no node of that name.</summary>
    NoNode,
}
