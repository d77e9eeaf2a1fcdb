using Slipway.Core.Reporting;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Keeps each node's <see cref="UpgradeMark"/> on its Node and in the state folder.</summary>
internal sealed class UpgradeMarks(ICluster kubernetes, KubernetesFacts api, UpgradeFile file, FactStore latest, RunLog log)
{
    private readonly Lock _gate = new();

    /// <summary>An API that was there is waited for. A new cluster has none, and an upgrade may be what mends a dead one.</summary>
    private bool _hasApi;

    public static UpgradeMarks For(RunContext run) => new(run.Kubernetes, KubernetesFacts.For(run), new(run.Folder), run.Facts, run.Log);

    /// <summary>Reads the Node again: somebody else may have marked it since the plan.</summary>
    public async Task<LastUpgrade?> ReadAsync(NodeObservation seen, CancellationToken cancellationToken)
    {
        await AskAsync(_ => Task.CompletedTask, cancellationToken);
        return LastUpgrade.Find(seen, latest.Local);
    }

    /// <summary>Before the installer is called. It must not be called when this fails.</summary>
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

    /// <summary>Adds what became of the call. Others can do without that: they reboot, or look at the node.</summary>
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
            // The API of a single control plane starts later than its node answers.
        }
    }

    /// <summary>Copies the node's mark to the state folder, before a wipe or an etcd restore deletes it from the Node.</summary>
    public void Keep(NodeSpec node)
    {
        if (LastUpgrade.Find(latest.Nodes.GetValueOrDefault(node.Name), latest.Local) is { } last)
        {
            Note(last.Mark, last.Seen);
        }
    }

    /// <summary>Like <see cref="Keep"/>, with the marks that the Nodes have now. Does not wait for the Kubernetes API.</summary>
    public async Task KeepAllAsync(IEnumerable<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        await api.ObserveAsync(cancellationToken);
        foreach (var node in nodes)
        {
            Keep(node);
        }
    }

    /// <summary>Writes the state folder's mark to a Node that an etcd restore has set back, so that other checkouts see it.</summary>
    public Task PublishAsync(NodeSpec node, CancellationToken cancellationToken) =>
        LastUpgrade.Find(latest.Nodes.GetValueOrDefault(node.Name), latest.Local) is { } last
        && latest.Cluster.NodeFor(node) is { } known
        && known.Upgrade?.Revision != last.Mark.Revision
            ? UpdateAsync(node, last.Mark, last.Seen, cancellationToken)
            : Task.CompletedTask;

    /// <summary>Writes the mark to the state folder alone.</summary>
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
        // Workers come back side by side.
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
