using Slipway.Core.Reporting;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>
/// Stores each node's <see cref="UpgradeMark"/>, which tracks its last upgrade, on its Node object and in the state directory.
/// </summary>
internal sealed class UpgradeMarks(ICluster kubernetes, KubernetesFacts api, UpgradeFile file, FactStore latest, RunLog log)
{
    private readonly Lock _gate = new();

    /// <summary>
    /// True once the Kubernetes API has been seen ready. Until then, calls do not wait for the API: a new cluster has none, and the upgrade
    /// may be the fix for a broken API.
    /// </summary>
    private bool _hasApi;

    public static UpgradeMarks For(RunContext run) => new(run.Kubernetes, KubernetesFacts.For(run), new(run.Folder), run.Facts, run.Log);

    /// <summary>Reads the node's last upgrade again, because another run may have marked the Node since the plan was made.</summary>
    public async Task<LastUpgrade?> ReadAsync(NodeObservation seen, CancellationToken cancellationToken)
    {
        await AskAsync(_ => Task.CompletedTask, cancellationToken);
        return LastUpgrade.Find(seen, latest.Local);
    }

    /// <summary>
    /// Saves the <see cref="UpgradeMark"/> before the installer is called. If this fails, the installer must not be called.
    /// </summary>
    public async Task MarkAsync(NodeSpec node, UpgradeMark mark, NodeObservation seen, CancellationToken cancellationToken)
    {
        mark = Number(mark, seen);
        await AskAsync(token => WriteAsync(node, mark, token), cancellationToken);
        Note(mark, seen);
        if (latest.Cluster.NodeFor(node) is null && !latest.Local.IsDayZero)
        {
            log.Notice(
                $"{node.Name}: its upgrade cannot be recorded in Kubernetes; if it is interrupted, continue it from this state directory",
                warning: true
            );
        }
    }

    /// <summary>
    /// Adds the installer's result to the <see cref="UpgradeMark"/>. Updating the Node object is best effort, because other runs can find
    /// the result by rebooting or observing the node.
    /// </summary>
    public async Task UpdateAsync(NodeSpec node, UpgradeMark mark, NodeObservation seen, CancellationToken cancellationToken)
    {
        mark = Number(mark, seen);
        Note(mark, seen);
        try
        {
            await WriteAsync(node, mark, cancellationToken);
        }
        catch (SlipwayException)
        {
            // Ignored: with a single control plane, the Kubernetes API starts later than the node's Talos API.
        }
    }

    /// <summary>
    /// Copies the node's <see cref="UpgradeMark"/> to the state directory, before a wipe or an etcd restore deletes it from the Node
    /// object.
    /// </summary>
    public void Keep(NodeSpec node)
    {
        if (LastUpgrade.Find(latest.Nodes.GetValueOrDefault(node.Name), latest.Local) is { } last)
        {
            Note(last.Mark, last.Seen);
        }
    }

    /// <summary>
    /// Reads each node's current <see cref="UpgradeMark"/> from Kubernetes and copies it to the state directory. Does not wait for the
    /// Kubernetes API.
    /// </summary>
    public async Task KeepAllAsync(IEnumerable<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        await api.ObserveAsync(cancellationToken);
        foreach (var node in nodes)
        {
            Keep(node);
        }
    }

    /// <summary>
    /// Copies the <see cref="UpgradeMark"/> from the state directory back to the Node object after an etcd restore, so that runs from other
    /// state directories see it.
    /// </summary>
    public Task PublishAsync(NodeSpec node, CancellationToken cancellationToken) =>
        LastUpgrade.Find(latest.Nodes.GetValueOrDefault(node.Name), latest.Local) is { } last
        && latest.Cluster.NodeFor(node) is { } known
        && known.Upgrade?.Revision != last.Mark.Revision
            ? UpdateAsync(node, last.Mark, last.Seen, cancellationToken)
            : Task.CompletedTask;

    /// <summary>Writes the <see cref="UpgradeMark"/> to the state directory, without updating the Node object.</summary>
    public void Note(UpgradeMark mark, NodeObservation seen)
    {
        if (mark.Revision == 0)
        {
            mark = Number(mark, seen);
        }

        Note(seen.Name, new LastUpgrade(mark, mark.FindProgress(seen) ?? UpgradeProgress.Unknown, seen).Record with { Mark = mark });
    }

    public void Note(string node, UpgradeRecord record)
    {
        // Workers are upgraded concurrently.
        lock (_gate)
        {
            file.Note(node, record);
            latest.Local = latest.Local with { Upgraded = file.Read() };
        }
    }

    private UpgradeMark Number(UpgradeMark mark, NodeObservation seen) =>
        mark with
        {
            Revision = latest.Local.FindMarks(seen).Select(other => other.Revision).DefaultIfEmpty().Max() + 1,
        };

    private Task WriteAsync(NodeSpec node, UpgradeMark mark, CancellationToken cancellationToken) =>
        latest.Cluster.NodeFor(node) is { } known
            ? kubernetes.AnnotateAsync(known.Name, UpgradeMark.Annotation, UpgradeMarkJson.Write(mark), cancellationToken)
            : Task.CompletedTask;

    private Task AskAsync(Func<CancellationToken, Task> ask, CancellationToken cancellationToken) =>
        (_hasApi |= latest.Cluster.ApiReady) ? api.AwaitAsync(ask, cancellationToken) : Task.CompletedTask;
}
