using Slipway.Core.Draining.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Identity.Effects;

namespace Slipway.Core.Rollouts;

/// <summary>
/// Rolls a change out to nodes: control planes one at a time, then a few workers at a time, then validators one at a time.
/// <see cref="RebootSequence"/> handles each node that must reboot. The first failure stops all nodes whose drain has not started.
/// </summary>
internal sealed class Rollout(
    IValidatorGate validators,
    QuorumGuard quorum,
    EtcdBackup backup,
    NodeDrain drain,
    NodeConnector connector,
    RebootSequence reboots,
    BootCompletionWaiter boot,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunClock clock
)
{
    private const int ValidatorsAtOnce = 1;

    private const int WorkersAtOnce = 4;

    public static Rollout For(RunContext run, IValidatorGate validators) =>
        new(
            validators,
            QuorumGuard.For(run),
            EtcdBackup.For(run),
            NodeDrain.For(run, validators),
            NodeConnector.For(run),
            RebootSequence.For(run, validators),
            BootCompletionWaiter.For(run),
            run.Wanted,
            run.Facts,
            run.Effects,
            run.Clock
        );

    /// <param name="actions">One action per node. An action's cost determines whether its node goes down.</param>
    public async Task RunAsync(IReadOnlyList<PlannedAction> actions, INodeChanger changer, CancellationToken cancellationToken)
    {
        var nodes = desired.Spec.Nodes.ToDictionary(node => node.Name);
        var all = actions.Select(action => new NodeRolloutStep(nodes[action.Target], action)).ToList();
        if (all.TrueForAll(turn => turn.IsUpgrade) && EtcdBootstrap.IsCreatedByThisRun(desired.Spec, latest.Local, latest.Blank))
        {
            // A cluster that this run is still creating has no workloads to protect.
            await ChangeAllAsync(all, clock.Options.Parallelism, guardsEtcd: false);
            return;
        }

        await CheckBeforeRebootsAsync(all.FindAll(turn => turn.GoesDown), cancellationToken);

        var controlPlanes = all.FindAll(turn => turn.Node.Role == NodeRole.ControlPlane);
        if (await controlPlanes.ToAsyncEnumerable().AnyAsync(NeedsSnapshotAsync, cancellationToken))
        {
            await backup.SaveAsync(cancellationToken);
        }

        var (controlPlaneCanary, otherControlPlanes) = SplitOffCanary(controlPlanes);
        await ChangeAllAsync([.. controlPlaneCanary, .. otherControlPlanes.OrderBy(turn => turn.GoesDown)], maxAtOnce: 1);

        var (workerCanary, workers) = SplitOffCanary([.. all.Except(controlPlanes)]);
        await ChangeAllAsync(workerCanary, maxAtOnce: 1);
        await ChangeAllAsync(workers.Where(turn => !turn.GoesDown), clock.Options.Parallelism);
        await ChangeAllAsync(workers.Where(turn => turn.GoesDown && !turn.IsValidator), LimitConcurrency(WorkersAtOnce));

        // Validators go last, after all other nodes have shown that the change works.
        var validatorTurns = await OrderValidatorsAsync(workers.Where(turn => turn.GoesDown && turn.IsValidator), cancellationToken);
        await ChangeAllAsync(validatorTurns, LimitConcurrency(ValidatorsAtOnce));
        using var late = effects.UntilStopped(cancellationToken);
        await validators.AwaitLateAsync(late.Token);

        (List<NodeRolloutStep> Canary, List<NodeRolloutStep> Others) SplitOffCanary(List<NodeRolloutStep> turns) =>
            turns.Find(turn => changer.GoesAhead(turn.Node, turn.Action)) is { } first
                ? ([first], turns.FindAll(turn => turn != first))
                : ([], turns);

        Task ChangeAllAsync(IEnumerable<NodeRolloutStep> turns, int maxAtOnce, bool guardsEtcd = true) =>
            Parallel.ForEachAsync(
                turns,
                new ParallelOptions { MaxDegreeOfParallelism = maxAtOnce, CancellationToken = cancellationToken },
                async (turn, anyFailed) =>
                {
                    using var stop = effects.UntilStopped(anyFailed);
                    await ChangeAsync(turn, changer, guardsEtcd, stop.Token, cancellationToken);
                }
            );
    }

    /// <summary>Waits until a node finishes its current task, such as an upgrade that an earlier run began.</summary>
    public Task<NodeObservation> AwaitSettledAsync(NodeSpec node, CancellationToken cancellationToken) =>
        reboots.AwaitSettledAsync(node, cancellationToken);

    /// <summary>Checks all nodes that will reboot before any is touched, and finishes the nodes that an earlier run took down.</summary>
    private async Task CheckBeforeRebootsAsync(List<NodeRolloutStep> turns, CancellationToken cancellationToken)
    {
        await drain.CheckAsync([.. turns.Where(turn => !turn.DrainsItself(latest)).Select(turn => turn.Node)], cancellationToken);
        var nodes = turns.ConvertAll(turn => turn.Node);
        foreach (var node in nodes)
        {
            await validators.CheckReturnAsync(node, cancellationToken);
        }

        await boot.AwaitEarlierAsync(nodes, cancellationToken);
        await drain.ResumeAsync(nodes, cancellationToken);
    }

    /// <param name="stopBeforeDrain">
    /// Also cancelled when another node fails or the run must stop. It applies only until the drain, so no node is left half drained.
    /// </param>
    private async Task ChangeAsync(
        NodeRolloutStep turn,
        INodeChanger changer,
        bool guardsEtcd,
        CancellationToken stopBeforeDrain,
        CancellationToken cancellationToken
    )
    {
        var (node, action) = turn;

        // Observe the node again, because its machine may have been swapped or changed since the plan.
        var before = await connector.ReachAsync(node, stopBeforeDrain);
        if (turn.GoesDown)
        {
            before = await AwaitSettledAsync(node, stopBeforeDrain);
        }

        if (await changer.BeginAsync(node, action, before, stopBeforeDrain) is not { } change)
        {
            return;
        }

        if (turn.GoesDown)
        {
            await reboots.RunAsync(turn, before, change, guardsEtcd, stopBeforeDrain, cancellationToken);
        }
        else
        {
            await ChangeLiveAsync(action, change, stopBeforeDrain);
        }
    }

    private async Task ChangeLiveAsync(PlannedAction action, NodeChange change, CancellationToken cancellationToken)
    {
        await effects.EffectAsync(action, async () =>
        {
            if (change.Prepare is not null)
            {
                await change.Prepare(cancellationToken);
            }

            await change.Act(cancellationToken);
        });
        if (change.AwaitServing is not null)
        {
            await change.AwaitServing(cancellationToken);
        }
    }

    private async Task<List<NodeRolloutStep>> OrderValidatorsAsync(IEnumerable<NodeRolloutStep> turns, CancellationToken cancellationToken)
    {
        List<(NodeRolloutStep Turn, ValidatorRank Rank)> ranked = [];
        foreach (var turn in turns)
        {
            var isInterrupted = latest.Cluster.NodeFor(turn.Node) is { IsCordonedByUs: true };
            ranked.Add((turn, isInterrupted ? ValidatorRank.Stopped : await validators.RankAsync(turn.Node, cancellationToken)));
        }

        return [.. ranked.OrderBy(one => one.Rank).Select(one => one.Turn)];
    }

    /// <summary>
    /// Returns how many workers may go down at once: at least one, and at most half of all workers, with skipped nodes counted as down.
    /// Evicted pods need somewhere to run, or their disruption budget blocks the next drain forever.
    /// </summary>
    private int LimitConcurrency(int defaultLimit)
    {
        var workers = desired.Spec.Workers.Count();
        var skipped = desired.LeftOut.Count(node => desired.Concerns(node.Name));

        // With a check command, default to one node at a time. Otherwise the check would not run between two nodes, and could not detect
        // that the first one broke something.
        var limit = clock.Options.AtOnce ?? (clock.Options.Check is null ? defaultLimit : 1);
        return Math.Clamp((workers / 2) - skipped, 1, limit);
    }

    /// <summary>
    /// True if etcd must be saved before this action. A plain reboot needs a snapshot only if etcd is running, so that a node with a broken
    /// etcd can still be rebooted.
    /// </summary>
    private async ValueTask<bool> NeedsSnapshotAsync(NodeRolloutStep turn, CancellationToken cancellationToken) =>
        turn.Action.Kind == ActionKind.Execute
            ? await quorum.RunsEtcdAsync(turn.Node, cancellationToken)
            : turn.Action.Cost != ActionCost.Install;
}

/// <summary>One node of a <see cref="Rollout"/>, with its action.</summary>
internal sealed record NodeRolloutStep(NodeSpec Node, PlannedAction Action)
{
    public bool IsUpgrade => Action.Cost == ActionCost.Upgrade;

    public bool GoesDown => IsUpgrade || Action.Cost == ActionCost.Reboot;

    public bool IsValidator => Node.Client != ValidatorClient.None;

    /// <summary>True if Talos drains the node itself, as it does during an upgrade up to version 1.12.</summary>
    public bool DrainsItself(IFacts latest) => IsUpgrade && latest.Nodes[Node.Name].Talos?.IsAtLeast(1, 13) == false;
}
