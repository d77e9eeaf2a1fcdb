using Slipway.Core.Failures;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// Restores etcd from a snapshot, then restarts the workers' kubelets. All control planes lose their data at the same time: one that came
/// back alone would join those that still have theirs.
/// </summary>
/// <param name="hadQuorum">As the plan saw it.</param>
internal sealed class EtcdRestorePhase(string snapshot, bool hadQuorum, DataGuard guard, RunContext run) : Phase
{
    private readonly ClusterSpec _spec = run.Wanted.Spec;

    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        LocalFacts.For(run).Observe();
        return NodeConnector.For(run).ReachAsync(_spec.Nodes, cancellationToken);
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        var planned = actions.ToLookup(action => action.Target);
        NodeSpec[] controlPlanes = [.. _spec.ControlPlanes];
        if ((await EtcdSurvey.AskAsync(run.Ports.Fleet, controlPlanes, cancellationToken)).HasQuorum)
        {
            // This snapshot undoes a restore from the wrong file.
            await EtcdBackup.For(run).SaveAsync(cancellationToken);
        }

        await guard.CheckRestoreAsync([.. controlPlanes.Select(node => (node, planned[node.Name].First()))], hadQuorum, cancellationToken);
        await ForEachAsync(controlPlanes, WipeAsync);
        if (controlPlanes.FirstOrDefault(node => run.Facts.Nodes[node.Name].EtcdMemberId is not null) is { } member)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{member.Name} still is a member of etcd, so no other cluster was started")
            {
                Node = member.Name,
                Hint = "it may have joined a control plane that still runs etcd: check 'slipway etcd status' before any other restore",
            };
        }

        run.Lock.ExpectFormerData();
        var first = EtcdBootstrap.Choose(_spec, run.Facts.Nodes);
        await run.Effects.EffectAsync(planned[RestorePlanner.Target].First(), () =>
            EtcdStarter.For(run).RecoverAsync(first, snapshot, cancellationToken)
        );
        await ForEachAsync([.. _spec.Workers], RestartKubeletAsync);

        Task ForEachAsync(NodeSpec[] nodes, Func<NodeSpec, CancellationToken, Task> effect) =>
            NodeTasks.WhenAllAsync(nodes, node => run.Effects.EffectAsync(planned[node.Name].First(), () => effect(node, cancellationToken)));
    }

    /// <summary>Deletes etcd's data on one control plane, and waits until it has rebooted.</summary>
    private async Task WipeAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var (before, machine, waiter) = (run.Facts.Nodes[node.Name], run.Ports.Fleet.Node(node), NodeWaiter.For(run));
        run.Log.Report(node, "deleting etcd's data");
        await DownRequest.For(run).SendAsync(node, before, () => machine.WipeDataAsync(CancellationToken.None), cancellationToken);
        await waiter.WaitAsync(
            node,
            "the node is back without etcd's data",
            run.Options.InstallTimeout,
            seen => seen is { Mode: NodeMode.Configured, Stage: NodeStage.Booting or NodeStage.Running } && seen.BootId != before.BootId,
            cancellationToken
        );
    }

    /// <summary>A lost answer does not end the run here: the next one would delete the restored data again.</summary>
    private Task RestartKubeletAsync(NodeSpec node, CancellationToken cancellationToken) =>
        run.Clock.RetryUntilAsync(
            run.Options.CheckupTime,
            async token =>
            {
                try
                {
                    await run.Ports.Fleet.Node(node).RestartKubeletAsync(token);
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
                Hint =
                    $"etcd runs with the data of the snapshot; when the node answers, run 'slipway service {node.Name} --restart kubelet'",
            },
            cancellationToken
        );
}
