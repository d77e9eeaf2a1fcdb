using System.Collections.Concurrent;

namespace Slipway.Core.Running;

/// <summary>
/// The approved updates of validators' StatefulSets that a run makes only when it stops the node's validator. They are not stored, because
/// the next run plans them again.
/// </summary>
internal sealed class PostponedUpdates
{
    private readonly ConcurrentDictionary<string, (Manifest Wanted, Func<CancellationToken, Task> Apply)> _byNode = [];

    public IReadOnlyList<string> Nodes => [.. _byNode.Keys.Order(StringComparer.Ordinal)];

    public void Set(string node, Manifest wanted, Func<CancellationToken, Task> apply) => _byNode[node] = (wanted, apply);

    /// <returns>The StatefulSet as it will be after the update; null if the node has no postponed update.</returns>
    public Manifest? Find(string node) => _byNode.TryGetValue(node, out var update) ? update.Wanted : null;

    /// <summary>Makes the node's update, if it has one.</summary>
    public Task ApplyAsync(string node, CancellationToken cancellationToken) =>
        _byNode.TryRemove(node, out var update) ? update.Apply(cancellationToken) : Task.CompletedTask;
}
