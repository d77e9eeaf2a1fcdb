using Slipway.Core.Draining.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Reporting;

namespace Slipway.Core.Rollouts;

/// <summary>
/// Brings a change to nodes: control planes one at a time, then a few workers at a time, then validators one by one. For each node:
/// gate, drain, act, and wait until it is back with all that was wanted. The first node that fails stops those that have not begun
/// their drain.
/// </summary>
internal sealed class Rollout(
    IValidatorGate validators,
    QuorumGuard quorum,
    EtcdBackup backup,
    NodeDrain drain,
    NodeConnector connector,
    NodeWaiter waiter,
    AgentReturn agents,
    BootEnd boot,
    ITalosFleet fleet,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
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
            NodeWaiter.For(run),
            AgentReturn.For(run),
            BootEnd.For(run),
            run.Ports.Fleet,
            run.Wanted,
            run.Facts,
            run.Effects,
            run.Log,
            run.Clock
        );

    /// <param name="actions">One for each node. Its cost says whether the node goes down.</param>
    public async Task RunAsync(IReadOnlyList<PlannedAction> actions, INodeChanger changer, CancellationToken cancellationToken)
    {
        var nodes = desired.Spec.Nodes.ToDictionary(node => node.Name);
        var all = actions.Select(action => new Turn(nodes[action.Target], action)).ToList();
        if (all.TrueForAll(turn => turn.IsUpgrade) && EtcdBootstrap.IsCreatedByThisRun(desired.Spec, latest.Local, latest.Blank))
        {
            await TogetherAsync(all, clock.Options.Parallelism, guardsEtcd: false);
            return;
        }

        var down = all.FindAll(turn => turn.GoesDown);
        await drain.CheckAsync([.. down.Where(turn => !DrainsItself(turn)).Select(turn => turn.Node)], cancellationToken);
        foreach (var turn in down)
        {
            await validators.CheckReturnAsync(turn.Node, cancellationToken);
        }

        await boot.AwaitEarlierAsync([.. down.Select(turn => turn.Node)], cancellationToken);
        await drain.ResumeAsync([.. down.Select(turn => turn.Node)], cancellationToken);

        var controlPlanes = all.FindAll(turn => turn.Node.Role == NodeRole.ControlPlane);
        if (await controlPlanes.ToAsyncEnumerable().AnyAsync(NeedsSnapshotAsync, cancellationToken))
        {
            await backup.SaveAsync(cancellationToken);
        }

        var (ahead, rest) = SplitOffAhead(controlPlanes);
        await TogetherAsync([.. ahead, .. rest.OrderBy(turn => turn.GoesDown)], 1);

        (ahead, rest) = SplitOffAhead([.. all.Except(controlPlanes)]);
        await TogetherAsync(ahead, 1);
        await TogetherAsync(rest.Where(turn => !turn.GoesDown), clock.Options.Parallelism);

        // Validators go after all others have shown that the change works.
        var workers = rest.Where(turn => turn.GoesDown).ToLookup(turn => turn.Node.Client != ValidatorClient.None);
        await TogetherAsync(workers[false], AtMost(WorkersAtOnce));
        await TogetherAsync(await OrderValidatorsAsync(workers[true], cancellationToken), AtMost(ValidatorsAtOnce));
        using var late = effects.UntilStopped(cancellationToken);
        await validators.AwaitLateAsync(late.Token);

        (List<Turn> Ahead, List<Turn> Others) SplitOffAhead(List<Turn> turns) =>
            turns.Find(turn => changer.GoesAhead(turn.Node, turn.Action)) is { } first
                ? ([first], turns.FindAll(turn => turn != first))
                : ([], turns);

        Task TogetherAsync(IEnumerable<Turn> turns, int most, bool guardsEtcd = true) =>
            Parallel.ForEachAsync(
                turns,
                new ParallelOptions { MaxDegreeOfParallelism = most, CancellationToken = cancellationToken },
                async (turn, anyFailed) =>
                {
                    using var stop = effects.UntilStopped(anyFailed);
                    await ChangeAsync(turn, changer, guardsEtcd, stop.Token, cancellationToken);
                }
            );
    }

    /// <summary>Waits until a node finishes its current task, such as an upgrade that an earlier run began.</summary>
    public Task<NodeObservation> AwaitSettledAsync(NodeSpec node, CancellationToken cancellationToken) =>
        WaitAsync(node, "the node finishes its current task", seen => seen.Mode == NodeMode.Maintenance || IsUp(seen), cancellationToken);

    /// <param name="anyFailed">
    /// Also cancelled when another node fails, or the run is to stop. It holds until the drain: no node is left half drained.
    /// </param>
    private async Task ChangeAsync(
        Turn turn,
        INodeChanger changer,
        bool guardsEtcd,
        CancellationToken anyFailed,
        CancellationToken cancellationToken
    )
    {
        var (node, action) = turn;

        // Asked again right before the effect: a machine may have been swapped, or changed by someone, since the plan.
        var before = await connector.ReachAsync(node, anyFailed);
        if (turn.GoesDown)
        {
            before = await AwaitSettledAsync(node, anyFailed);
        }

        if (await changer.BeginAsync(node, action, before, anyFailed) is not { } change)
        {
            return;
        }

        if (!turn.GoesDown)
        {
            await effects.EffectAsync(action, async () =>
            {
                await (change.Prepare?.Invoke(anyFailed) ?? Task.CompletedTask);
                await change.Act(anyFailed);
            });
            await (change.AwaitServing?.Invoke(anyFailed) ?? Task.CompletedTask);
            return;
        }

        // A control plane whose etcd does not run may need a reboot to mend it, whatever the others do.
        var ranEtcd = await quorum.RunsEtcdAsync(node, anyFailed);
        guardsEtcd &= node.Role == NodeRole.ControlPlane && (ranEtcd || turn.IsUpgrade);
        var held = BootLosses.FindHeld(node, latest.Snapshot());
        var agent = await agents.FindAsync(node, anyFailed);
        (ClusterPod Pod, string? BootId)? restarted = null;
        var isResumed = latest.Cluster.NodeFor(node) is { IsCordoned: true, IsCordonedByUs: true };
        await AwaitQuorumAsync(anyFailed);
        await effects.EffectAsync(action, async () =>
        {
            var takedown = change.Prepare is null ? Takedown.Drain : await change.Prepare(anyFailed);
            if (takedown != Takedown.UnderWay)
            {
                await validators.AwaitTurnAsync(node, anyFailed);
                await validators.CheckReturnAsync(node, anyFailed);
                await AwaitQuorumAsync(anyFailed);
                await effects.ThrowIfStoppedAsync();
                anyFailed.ThrowIfCancellationRequested();
                await (takedown == Takedown.Drain ? DrainAndActAsync() : ActAsync(cancellationToken));
            }

            try
            {
                var booted = await AwaitBackAsync(node, before, change, ranEtcd, held, cancellationToken);
                if (restarted is var (pod, bootId) && bootId != booted.BootId)
                {
                    agent = pod;
                }

                // An agent that was broken before any run took its node down may need a later phase of this very run.
                if (agent is not null && (agent.Ready || isResumed))
                {
                    await agents.WaitAsync(node, agent, "then run the same command to continue", cancellationToken);
                }
            }
            catch (SlipwayException) when (takedown == Takedown.Drain)
            {
                log.Notice($"{node.Name}: stays cordoned, so its pods stay away until it is mended", warning: true);
                throw;
            }

            if (takedown == Takedown.Drain)
            {
                await drain.UncordonAsync(node, cancellationToken);
            }

            if (guardsEtcd)
            {
                await quorum.AwaitReturnAsync(node, cancellationToken);
            }

            using var stop = effects.UntilStopped(cancellationToken);
            await validators.AwaitCaughtUpAsync(node, stop.Token);
        });

        Task AwaitQuorumAsync(CancellationToken token) => guardsEtcd ? quorum.AwaitAsync(node, token) : Task.CompletedTask;

        async Task ActAsync(CancellationToken token)
        {
            // The agent may have restarted during the hours that a gate can take, and would then pass for one of the next boot. An earlier
            // step may also have rebooted the node for the last time, which the boot's ID tells.
            if (
                await agents.FindAsync(node, token) is { Ready: true } now
                && (agent is not { Ready: true } || now.Started != agent.Started)
            )
            {
                restarted = (now, (await fleet.Node(node).ObserveAsync(ObservationDepth.Full, token)).BootId);
            }

            var hasPods = clock.Options.Drain.Skip || DrainsItself(turn);
            await using var block = hasPods ? await validators.BlockSwitchesAsync(node, token) : null;
            await change.Act(token);
        }

        async Task DrainAndActAsync()
        {
            await drain.EmptyAsync(node, cancellationToken);
            try
            {
                foreach (var step in new[] { change.Stage, ActAsync }.OfType<Func<CancellationToken, Task>>())
                {
                    // The step before took minutes, in which another member may have gone away.
                    await AwaitQuorumAsync(cancellationToken);
                    await step(cancellationToken);
                }
            }
            catch (SlipwayException) when (held is null && !cancellationToken.IsCancellationRequested)
            {
                await GiveBackAsync(node, before, cancellationToken);
                throw;
            }
        }
    }

    private async Task<NodeObservation> AwaitBackAsync(
        NodeSpec node,
        NodeObservation before,
        NodeChange change,
        bool ranEtcd,
        UpgradeRecord? held,
        CancellationToken cancellationToken
    )
    {
        NodeObservation booted;
        try
        {
            booted = await WaitAsync(node, change.Expected, HasRebooted, cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut && change.IfLost is not null)
        {
            throw error.WithStep(change.IfLost);
        }

        NodeConnector.Identify(node, booted);
        await (change.Check?.Invoke(booted, cancellationToken) ?? Task.CompletedTask);
        if (!change.BootsAnotherSystem && BootLosses.Find(desired.Spec, node, before, booted, held) is { } lost)
        {
            throw BootLosses.Refuse(node, lost);
        }

        // Without etcd and a CNI no node gets ready, whatever it said while it was installed.
        var awaitsCni = latest.Local.IsDayZero && latest.Cluster.Nodes?.Any(registered => registered.Ready) != true;
        var wasReady =
            before.Ready
            && !awaitsCni
            && EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) != false
            && !EtcdBootstrap.IsCreatedByThisRun(desired.Spec, latest.Local, latest.Blank);
        await WaitAsync(
            node,
            wasReady ? "ready after the reboot" : "running after the reboot",
            seen => HasRebooted(seen) && (seen.Ready || !wasReady) && (!ranEtcd || seen.EtcdMemberId is not null),
            cancellationToken
        );
        if (wasReady && before.Stage == NodeStage.Running)
        {
            await boot.AwaitAsync(node, cancellationToken);
        }

        await (change.AwaitServing?.Invoke(cancellationToken) ?? Task.CompletedTask);
        return booted;

        bool HasRebooted(NodeObservation seen) => IsUp(seen) && seen.BootId != before.BootId;
    }

    /// <summary>A drained node that stays up after all takes pods again.</summary>
    private async Task GiveBackAsync(NodeSpec node, NodeObservation before, CancellationToken cancellationToken)
    {
        try
        {
            var seen = await fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
            if (IsUp(seen) && seen.BootId == before.BootId)
            {
                await drain.UncordonAsync(node, cancellationToken);
                return;
            }
        }
        catch (SlipwayException)
        {
            // The failure before this one says more.
        }

        log.Notice($"{node.Name}: stays cordoned; 'slipway up' uncordons it once it is back", warning: true);
    }

    private async Task<List<Turn>> OrderValidatorsAsync(IEnumerable<Turn> turns, CancellationToken cancellationToken)
    {
        List<(Turn Turn, ValidatorRank Rank)> ranked = [];
        foreach (var turn in turns)
        {
            var isInterrupted = latest.Cluster.NodeFor(turn.Node) is { IsCordonedByUs: true };
            ranked.Add((turn, isInterrupted ? ValidatorRank.Stopped : await validators.RankAsync(turn.Node, cancellationToken)));
        }

        return [.. ranked.OrderBy(one => one.Rank).Select(one => one.Turn)];
    }

    /// <summary>
    /// At most half of the workers, with those that do not answer: what is drained from one must have somewhere to go, or its budget
    /// holds up the next for ever.
    /// </summary>
    private int AtMost(int usual)
    {
        var workers = desired.Spec.Workers.Count();
        var silent = desired.LeftOut.Count(node => desired.Concerns(node.Name));
        return Math.Clamp((workers / 2) - silent, 1, clock.Options.AtOnce ?? usual);
    }

    /// <summary>A plain reboot must stay possible where etcd does not run and so cannot be saved.</summary>
    private async ValueTask<bool> NeedsSnapshotAsync(Turn turn, CancellationToken cancellationToken) =>
        turn.Action.Kind == ActionKind.Execute
            ? await quorum.RunsEtcdAsync(turn.Node, cancellationToken)
            : turn.Action.Cost != ActionCost.Install;

    private bool DrainsItself(Turn turn) => turn.IsUpgrade && latest.Nodes[turn.Node.Name].Talos?.IsAtLeast(1, 13) == false;

    private Task<NodeObservation> WaitAsync(
        NodeSpec node,
        string expected,
        Func<NodeObservation, bool> arrived,
        CancellationToken cancellationToken
    ) => waiter.WaitAsync(node, expected, clock.Options.UpgradeTimeout, arrived, cancellationToken);

    private static bool IsUp(NodeObservation seen) => seen is { Mode: NodeMode.Configured, Stage: NodeStage.Running or NodeStage.Booting };

    private sealed record Turn(NodeSpec Node, PlannedAction Action)
    {
        public bool IsUpgrade => Action.Cost == ActionCost.Upgrade;

        public bool GoesDown => IsUpgrade || Action.Cost == ActionCost.Reboot;
    }
}
