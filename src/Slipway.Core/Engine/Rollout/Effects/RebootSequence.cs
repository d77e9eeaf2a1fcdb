using Slipway.Core.Draining.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Reporting;

namespace Slipway.Core.Rollouts;

/// <summary>
/// Takes one node of a <see cref="Rollout"/> through a change that needs a reboot: pass the gates, drain, reboot, and wait until the node,
/// its Cilium agent, its etcd member and its validator are back.
/// </summary>
internal sealed class RebootSequence(
    IValidatorGate validators,
    CheckGate ownCheck,
    QuorumGuard quorum,
    NodeDrain drain,
    NodeWaiter waiter,
    CiliumAgentWaiter agents,
    BootCompletionWaiter boot,
    ITalosFleet fleet,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunOptions options
)
{
    public static RebootSequence For(RunContext run, IValidatorGate validators) =>
        new(
            validators,
            CheckGate.For(run),
            QuorumGuard.For(run),
            NodeDrain.For(run, validators),
            NodeWaiter.For(run),
            CiliumAgentWaiter.For(run),
            BootCompletionWaiter.For(run),
            run.Ports.Fleet,
            run.Wanted,
            run.Facts,
            run.Effects,
            run.Log,
            run.Options
        );

    /// <inheritdoc cref="Rollout.AwaitSettledAsync"/>
    public Task<NodeObservation> AwaitSettledAsync(NodeSpec node, CancellationToken cancellationToken) =>
        WaitAsync(node, "the node finishes its current task", seen => seen.Mode == NodeMode.Maintenance || IsUp(seen), cancellationToken);

    /// <param name="guardsEtcd">False while the run is still creating the cluster.</param>
    /// <param name="stopBeforeDrain">Cancels only the steps before the drain, so that no node is left half drained.</param>
    public async Task RunAsync(
        NodeRolloutStep turn,
        NodeObservation before,
        NodeChange change,
        bool guardsEtcd,
        CancellationToken stopBeforeDrain,
        CancellationToken cancellationToken
    )
    {
        var node = turn.Node;
        var ranEtcd = await quorum.RunsEtcdAsync(node, stopBeforeDrain);
        var reboot = new Reboot(turn, before, change)
        {
            RanEtcd = ranEtcd,
            // Skip the quorum check for a plain reboot of a control plane whose etcd is already down. The reboot may be what repairs it.
            GuardsEtcd = guardsEtcd && node.Role == NodeRole.ControlPlane && (ranEtcd || turn.IsUpgrade),
            FailedUpgrade = BootLosses.FindHeld(node, latest.Snapshot()),
            Agent = await agents.FindAsync(node, stopBeforeDrain),
            IsResumed = latest.Cluster.NodeFor(node) is { IsCordoned: true, IsCordonedByUs: true },
        };
        await AwaitQuorumAsync(reboot, stopBeforeDrain);

        // Skip the operator's check for a node that an earlier run began to take down. The check passed in that run, and might fail now
        // only because of this node.
        var isUnderWay = reboot.IsResumed || before.Stage is NodeStage.Upgrading or NodeStage.Rebooting;
        var isNewCluster = !guardsEtcd;
        if (!isNewCluster && !isUnderWay)
        {
            await ownCheck.AwaitAsync(node, stopBeforeDrain);
        }

        await effects.EffectAsync(turn.Action, () => RunStepsAsync(reboot, stopBeforeDrain, cancellationToken));
    }

    private async Task RunStepsAsync(Reboot reboot, CancellationToken stopBeforeDrain, CancellationToken cancellationToken)
    {
        var node = reboot.Node;
        var takedown = reboot.Change.Prepare is { } prepare ? await prepare(stopBeforeDrain) : Takedown.Drain;
        var drains = takedown == Takedown.Drain;
        RestartedAgent? restarted = null;
        if (takedown != Takedown.UnderWay)
        {
            await PassGatesAsync(reboot, stopBeforeDrain);
            restarted = drains ? await DrainAndActAsync(reboot, cancellationToken) : await ActAsync(reboot, cancellationToken);
        }

        try
        {
            var booted = await AwaitBootAsync(reboot, cancellationToken);
            await CheckBootAsync(reboot, booted, cancellationToken);
            await AwaitServingAsync(reboot, cancellationToken);
            await AwaitAgentAsync(reboot, booted, restarted, cancellationToken);
        }
        catch (SlipwayException) when (drains)
        {
            log.Notice($"{node.Name}: stays cordoned, so no pods are scheduled on it until it is repaired", warning: true);
            throw;
        }

        if (drains)
        {
            await drain.UncordonAsync(node, cancellationToken);
        }

        if (reboot.GuardsEtcd)
        {
            await quorum.AwaitReturnAsync(node, cancellationToken);
        }

        using var stop = effects.UntilStopped(cancellationToken);
        await validators.AwaitCaughtUpAsync(node, stop.Token);
    }

    /// <summary>
    /// Waits until the validators and etcd can tolerate the node's downtime, and then checks that the run may still continue.
    /// </summary>
    private async Task PassGatesAsync(Reboot reboot, CancellationToken cancellationToken)
    {
        await validators.AwaitTurnAsync(reboot.Node, cancellationToken);
        await validators.CheckReturnAsync(reboot.Node, cancellationToken);
        await AwaitQuorumAsync(reboot, cancellationToken);
        await effects.ThrowIfStoppedAsync();
        cancellationToken.ThrowIfCancellationRequested();
    }

    private Task AwaitQuorumAsync(Reboot reboot, CancellationToken cancellationToken) =>
        reboot.GuardsEtcd ? quorum.AwaitAsync(reboot.Node, cancellationToken) : Task.CompletedTask;

    private async Task<RestartedAgent?> DrainAndActAsync(Reboot reboot, CancellationToken cancellationToken)
    {
        await drain.EmptyAsync(reboot.Node, cancellationToken);
        try
        {
            // Draining and staging each take minutes, during which another etcd member may have gone down.
            await AwaitQuorumAsync(reboot, cancellationToken);
            if (reboot.Change.Stage is { } stage)
            {
                await stage(cancellationToken);
                await AwaitQuorumAsync(reboot, cancellationToken);
            }

            return await ActAsync(reboot, cancellationToken);
        }
        catch (SlipwayException) when (reboot.FailedUpgrade is null && !cancellationToken.IsCancellationRequested)
        {
            await UncordonIfStillUpAsync(reboot, cancellationToken);
            throw;
        }
    }

    /// <summary>Sends the request that takes the node down.</summary>
    /// <returns>The node's Cilium agent, if it has restarted since the sequence began.</returns>
    private async Task<RestartedAgent?> ActAsync(Reboot reboot, CancellationToken cancellationToken)
    {
        var restarted = await FindRestartedAgentAsync(reboot, cancellationToken);

        // A drain blocks identity switches while it evicts the validator. Without that drain, the validator runs until the node goes
        // down, so switches are blocked here.
        var wasNotDrained = options.Drain.Skip || reboot.Turn.DrainsItself(latest);
        await using var block = wasNotDrained ? await validators.BlockSwitchesAsync(reboot.Node, cancellationToken) : null;
        await reboot.Change.Act(cancellationToken);
        return restarted;
    }

    /// <summary>
    /// Returns the node's Cilium agent if it restarted during the waits before the reboot, which can take hours. That agent must not be
    /// mistaken for the agent of the next boot.
    /// </summary>
    private async Task<RestartedAgent?> FindRestartedAgentAsync(Reboot reboot, CancellationToken cancellationToken)
    {
        var current = await agents.FindAsync(reboot.Node, cancellationToken);
        if (current is not { Ready: true })
        {
            return null;
        }

        if (reboot.Agent is { Ready: true } original && original.Started == current.Started)
        {
            return null;
        }

        var seen = await fleet.Node(reboot.Node).ObserveAsync(ObservationDepth.Full, cancellationToken);
        return new(current, seen.BootId);
    }

    private async Task<NodeObservation> AwaitBootAsync(Reboot reboot, CancellationToken cancellationToken)
    {
        try
        {
            return await WaitAsync(reboot.Node, reboot.Change.Expected, reboot.IsUpAgain, cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut && reboot.Change.IfLost is not null)
        {
            throw error.WithStep(reboot.Change.IfLost);
        }
    }

    /// <summary>Checks that the same machine came back, with the change and without losing kernel arguments or extensions.</summary>
    private async Task CheckBootAsync(Reboot reboot, NodeObservation booted, CancellationToken cancellationToken)
    {
        NodeConnector.Identify(reboot.Node, booted);
        if (reboot.Change.Check is { } check)
        {
            await check(booted, cancellationToken);
        }

        if (
            !reboot.Change.BootsAnotherSystem
            && BootLosses.Find(desired.Spec, reboot.Node, reboot.Before, booted, reboot.FailedUpgrade) is { } lost
        )
        {
            throw BootLosses.Refuse(reboot.Node, lost);
        }
    }

    /// <summary>Waits until the node is as healthy as before the reboot, and is back in service with the change.</summary>
    private async Task AwaitServingAsync(Reboot reboot, CancellationToken cancellationToken)
    {
        var mustBeReady = reboot.Before.Ready && CanNodesBecomeReady();
        await WaitAsync(
            reboot.Node,
            mustBeReady ? "ready after the reboot" : "running after the reboot",
            seen => reboot.IsUpAgain(seen) && (!mustBeReady || seen.Ready) && (!reboot.RanEtcd || seen.EtcdMemberId is not null),
            cancellationToken
        );
        if (mustBeReady && reboot.Before.Stage == NodeStage.Running)
        {
            await boot.AwaitAsync(reboot.Node, cancellationToken);
        }

        if (reboot.Change.AwaitServing is { } awaitServing)
        {
            await awaitServing(cancellationToken);
        }
    }

    /// <summary>
    /// False while the cluster lacks etcd or a CNI. No node can become ready then, even if it reported ready during its installation.
    /// </summary>
    private bool CanNodesBecomeReady()
    {
        var awaitsCni = latest.Local.IsDayZero && latest.Cluster.Nodes?.Any(registered => registered.Ready) != true;
        return !awaitsCni
            && EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) != false
            && !EtcdBootstrap.IsCreatedByThisRun(desired.Spec, latest.Local, latest.Blank);
    }

    private async Task AwaitAgentAsync(
        Reboot reboot,
        NodeObservation booted,
        RestartedAgent? restarted,
        CancellationToken cancellationToken
    )
    {
        // Choose the agent that the new agent must replace. An agent that restarted during the current boot is already the new one, because
        // an earlier step may have performed the reboot.
        var previous = restarted is not null && restarted.BootId != booted.BootId ? restarted.Pod : reboot.Agent;

        // Do not wait for an agent that was already broken before any run took its node down. A later phase of this run may be what repairs
        // it.
        if (previous is not null && (previous.Ready || reboot.IsResumed))
        {
            await agents.WaitAsync(reboot.Node, previous, "then run the same command to continue", cancellationToken);
        }
    }

    private async Task UncordonIfStillUpAsync(Reboot reboot, CancellationToken cancellationToken)
    {
        try
        {
            var seen = await fleet.Node(reboot.Node).ObserveAsync(ObservationDepth.Full, cancellationToken);
            if (IsUp(seen) && seen.BootId == reboot.Before.BootId)
            {
                await drain.UncordonAsync(reboot.Node, cancellationToken);
                return;
            }
        }
        catch (SlipwayException)
        {
            // The caller reports the original failure, which is more useful.
        }

        log.Notice($"{reboot.Node.Name}: stays cordoned; 'slipway up' uncordons it once it is back", warning: true);
    }

    private Task<NodeObservation> WaitAsync(
        NodeSpec node,
        string expected,
        Func<NodeObservation, bool> arrived,
        CancellationToken cancellationToken
    ) => waiter.WaitAsync(node, expected, options.UpgradeTimeout, arrived, cancellationToken);

    private static bool IsUp(NodeObservation seen) => seen is { Mode: NodeMode.Configured, Stage: NodeStage.Running or NodeStage.Booting };

    /// <summary>The change, and the state of the node before it.</summary>
    private sealed record Reboot(NodeRolloutStep Turn, NodeObservation Before, NodeChange Change)
    {
        public NodeSpec Node => Turn.Node;

        public required bool RanEtcd { get; init; }

        public required bool GuardsEtcd { get; init; }

        /// <summary>The earlier failed upgrade for which the node is kept cordoned; null if there is none.</summary>
        public required UpgradeRecord? FailedUpgrade { get; init; }

        /// <summary>The node's Cilium agent; null if none was found.</summary>
        public required ClusterPod? Agent { get; init; }

        /// <summary>True if an earlier run cordoned the node.</summary>
        public required bool IsResumed { get; init; }

        public bool IsUpAgain(NodeObservation seen) => IsUp(seen) && seen.BootId != Before.BootId;
    }

    private sealed record RestartedAgent(ClusterPod Pod, string? BootId);
}
