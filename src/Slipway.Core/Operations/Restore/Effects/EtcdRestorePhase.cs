using Slipway.Core.Guard.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Upgrades.Effects;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// Restores etcd from a snapshot, then restarts the workers' kubelets. All control planes are wiped at the same time, because a single
/// wiped node would rejoin the members that still have the old data.
/// </summary>
internal sealed class EtcdRestorePhase(
    RestoreRequest restore,
    DataGuard guard,
    DesiredState desired,
    LocalFacts local,
    NodeConnector connector,
    NodeWaiter waiter,
    RestoreSource source,
    RestoreProgress progress,
    UpgradeMarks marks,
    IJournal journal,
    NodeShutdownRequest request,
    EtcdStarter starter,
    ClusterLock held,
    ITalosFleet fleet,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
) : Phase
{
    public static EtcdRestorePhase For(RunContext run, RestoreRequest restore, DataGuard guard) =>
        new(
            restore,
            guard,
            run.Wanted,
            LocalFacts.For(run),
            NodeConnector.For(run),
            NodeWaiter.For(run),
            RestoreSource.For(run),
            RestoreProgress.For(run),
            UpgradeMarks.For(run),
            run.Journal,
            NodeShutdownRequest.For(run),
            EtcdStarter.For(run),
            run.Lock,
            run.Ports.Fleet,
            run.Facts,
            run.Effects,
            run.Log,
            run.Clock
        );

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        return connector.ReachAsync(desired.ActiveNodes, cancellationToken);
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        var planned = actions.ToLookup(action => action.Node);
        if (restore.Mode != RestoreMode.FinishOnly)
        {
            if (restore.HadQuorum)
            {
                await marks.KeepAllAsync(desired.ActiveNodes, cancellationToken);
            }

            NodeSpec[] wiped = [.. desired.ActiveControlPlanes.Where(node => planned.Contains(node.Name))];
            var snapshot = await source.PrepareAsync(restore, wiped, cancellationToken);
            await guard.CheckRestoreAsync(
                [.. wiped.Select(node => (node, planned[node.Name].First()))],
                restore.HadQuorum,
                cancellationToken
            );
            await progress.BeginAsync(restore, snapshot, journal.Folder, cancellationToken);
            await ForEachAsync(wiped, WipeAsync);
            await StartAsync(actions.Single(action => action.TargetKind == TargetKind.Etcd), snapshot, cancellationToken);
        }

        await ForEachAsync([.. desired.ActiveWorkers], RestartKubeletAsync);

        Task ForEachAsync(NodeSpec[] nodes, Func<NodeSpec, CancellationToken, Task> effect) =>
            NodeTasks.WhenAllAsync(nodes, node => effects.EffectAsync(planned[node.Name].First(), () => effect(node, cancellationToken)));
    }

    private Task StartAsync(PlannedAction start, EtcdSnapshot snapshot, CancellationToken cancellationToken)
    {
        var first = desired.ActiveControlPlanes.First(node => node.Name == restore.StartNode);
        var hasStartedMeanwhile = restore.Mode == RestoreMode.SkipWipe && IsMember(first);
        if (!hasStartedMeanwhile && desired.ActiveControlPlanes.FirstOrDefault(IsMember) is { } member)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{member.Name} still is a member of etcd, so no other cluster was started")
            {
                Node = member.Name,
                Step = new("it may have joined a control plane that still runs etcd: before any other restore, run", AdvisedCommand.Status),
            };
        }

        progress.MarkWiped();
        held.ExpectFormerData();
        return effects.EffectAsync(start, () => starter.RecoverAsync(first, snapshot.Path, cancellationToken));

        bool IsMember(NodeSpec node) => latest.Nodes[node.Name].EtcdMemberId is not null;
    }

    /// <summary>Deletes etcd's data on one control plane, and waits until it has rebooted.</summary>
    private async Task WipeAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var before = latest.Nodes[node.Name];
        var machine = fleet.Node(node);
        log.Report(node, "deleting etcd's data");
        await request.SendAsync(node, before, () => machine.WipeDataAsync(CancellationToken.None), cancellationToken);
        await waiter.WaitAsync(
            node,
            "the node is back without etcd's data",
            clock.Options.InstallTimeout,
            seen => seen is { Mode: NodeMode.Configured, Stage: NodeStage.Booting or NodeStage.Running } && seen.BootId != before.BootId,
            cancellationToken
        );
    }

    /// <summary>Restarts a kubelet, and retries after a lost response.</summary>
    private Task RestartKubeletAsync(NodeSpec node, CancellationToken cancellationToken) =>
        clock.RetryUntilAsync(
            clock.Options.CheckupTime,
            async token =>
            {
                try
                {
                    await fleet.Node(node).RestartKubeletAsync(token);
                    return null;
                }
                catch (SlipwayException error) when (TransientFailures.IsTransient(error.Reason))
                {
                    return error.Message;
                }
            },
            reason => new SlipwayException(FailureReason.TimedOut, $"{node.Name} ({node.Address}): its kubelet could not be restarted")
            {
                Node = node.Name,
                Found = reason,
                Step = RestorePlanner.Resume.After($"check the console and the network of {node.Name}"),
            },
            cancellationToken
        );
}
