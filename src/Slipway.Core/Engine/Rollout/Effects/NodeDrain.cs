using System.Globalization;
using Slipway.Core.Etcd;
using Slipway.Core.Guard;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Rollouts;
using Slipway.Core.Timing;

namespace Slipway.Core.Draining.Effects;

/// <summary>
/// Cordons and drains a node before it goes down, and uncordons it afterwards, as kubectl does. Does nothing if the cluster has no
/// Kubernetes yet.
/// </summary>
/// <param name="approved">The approved plan; null if every action is approved.</param>
internal sealed class NodeDrain(
    IValidatorGate validators,
    ICluster kubernetes,
    KubernetesFacts facts,
    CiliumAgentWaiter agents,
    DesiredState desired,
    Plan? approved,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
)
{
    /// <summary>The time for kubelet to kill a pod after its grace period, and to report that.</summary>
    private static readonly TimeSpan s_killTime = TimeSpan.FromMinutes(1);

    public static NodeDrain For(RunContext run, IValidatorGate validators) =>
        new(
            validators,
            run.Kubernetes,
            KubernetesFacts.For(run),
            CiliumAgentWaiter.For(run),
            run.Wanted,
            run.Approved,
            run.Facts,
            run.Effects,
            run.Log,
            run.Clock
        );

    private DrainOptions Options => clock.Options.Drain;

    /// <summary>False if there is no Kubernetes or no workload yet, or if the operator turned drains off.</summary>
    private bool ShouldDrain =>
        !Options.Skip
        && EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == true
        && !EtcdBootstrap.IsCreatedByThisRun(desired.Spec, latest.Local, latest.Blank);

    /// <summary>Throws, before any node is touched, if a pod must not be evicted without the operator's consent.</summary>
    /// <exception cref="SlipwayException">Unsafe: a pod must not be evicted.</exception>
    public async Task CheckAsync(IReadOnlyList<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        foreach (var node in nodes)
        {
            if (await FindNameAsync(node, cancellationToken) is { } name)
            {
                ThrowIfRefused(node, await FindLeavingAsync(name, cancellationToken), "no node was changed");
            }
        }
    }

    /// <summary>
    /// Waits for and uncordons the nodes that an earlier run drained but did not see come back. They must be ready and schedulable before
    /// other nodes go down.
    /// </summary>
    /// <param name="next">The nodes that are to go down.</param>
    /// <exception cref="SlipwayException">Unsafe: a node that an earlier run drained is not ready.</exception>
    public async Task ResumeAsync(IReadOnlyList<NodeSpec> next, CancellationToken cancellationToken)
    {
        if (next.Count == 0 || !ShouldDrain)
        {
            return;
        }

        await facts.ObserveAsync(cancellationToken);
        var others = desired.Spec.Nodes.Except(next).Where(node => desired.Concerns(node.Name));
        foreach (var node in others.Where(node => latest.Cluster.NodeFor(node) is { IsCordoned: true, IsCordonedByUs: true }).ToList())
        {
            // If an earlier run also cordoned some of the next nodes, do not wait for this node. Those nodes are already down and still
            // need the change, so they are finished first.
            var hasInterruptedNext = next.Any(other => latest.Cluster.NodeFor(other) is { IsCordonedByUs: true });
            if (!hasInterruptedNext)
            {
                await AwaitReadyAsync(node, cancellationToken);
            }

            var isReady = latest.Cluster.NodeFor(node) is { Ready: true };
            var isInApprovedPlan = approved is null || approved.Actions.Any(action => action.Target == node.Name);
            if (isReady && isInApprovedPlan && BootLosses.FindHeld(node, latest.Snapshot()) is null)
            {
                await UncordonAsync(node, cancellationToken);
            }
        }
    }

    /// <summary>Waits until the node's validator, if it has one, may be stopped. Used for a node that is not drained.</summary>
    public Task AwaitValidatorAsync(NodeSpec node, CancellationToken cancellationToken) =>
        validators.AwaitTurnAsync(node, cancellationToken);

    /// <summary>
    /// Waits for the validator gate and then drains the node. The gate comes first, so that no pod is evicted if it refuses.
    /// </summary>
    public async Task DrainAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        await validators.AwaitTurnAsync(node, cancellationToken);
        await EmptyAsync(node, cancellationToken);
    }

    /// <summary>
    /// Cordons the node and evicts every pod that can run elsewhere. The validator is evicted last: it cannot run on another node, so it
    /// would stay down for as long as another pod blocks the drain.
    /// </summary>
    /// <exception cref="SlipwayException">
    /// TimedOut: the node stays cordoned, as after kubectl drain. Unsafe: an eviction needs the operator's consent.
    /// </exception>
    public async Task EmptyAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (await FindNameAsync(node, cancellationToken) is not { } name || !await CordonAsync(node, name, cancellationToken))
        {
            return;
        }

        // Evict only the pods that are there now: a pod that tolerates the cordon may be scheduled on the same node again.
        var leaving = await FindLeavingAsync(name, cancellationToken);
        ThrowIfRefused(node, leaving, "the node stays cordoned and was not rebooted");
        var validatorPods = DrainRules.FindValidators(leaving, node, desired.Spec);
        await effects.StepAsync(node.Name, "evict the node's pods", () =>
            EvictAsync(node, name, leaving.Except(validatorPods), block: null, cancellationToken)
        );

        // EvictAsync unblocks identity switches as soon as the eviction is granted. This scope unblocks them in every other case.
        await using var switchBlock = await BlockSwitchesOrUncordonAsync(node, cancellationToken);
        if (validatorPods.Count > 0)
        {
            await effects.StepAsync(node.Name, "evict the node's validator", () =>
                EvictAsync(node, name, validatorPods, switchBlock, cancellationToken)
            );
        }
    }

    /// <summary>Uncordons the node after its reboot, but only if Slipway cordoned it.</summary>
    public Task UncordonAsync(NodeSpec node, CancellationToken cancellationToken) =>
        ShouldDrain
            ? effects.StepAsync(node.Name, "uncordon the node, if Slipway cordoned it", () =>
                CallApiAsync(token => kubernetes.UncordonAsync(latest.Cluster.NodeFor(node)?.Name ?? node.Name, token), cancellationToken)
            )
            : Task.CompletedTask;

    /// <summary>Blocks identity switches until the result is disposed. Uncordons the node if its validator may not be stopped.</summary>
    private async Task<IAsyncDisposable?> BlockSwitchesOrUncordonAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        try
        {
            // Wait again: the gap before the validator's next leader slot may have passed while the other pods were evicted.
            await validators.AwaitTurnAsync(node, cancellationToken);
            return await validators.BlockSwitchesAsync(node, cancellationToken);
        }
        catch (SlipwayException) when (!cancellationToken.IsCancellationRequested)
        {
            await UncordonAsync(node, cancellationToken);
            throw;
        }
    }

    private Task AwaitReadyAsync(NodeSpec node, CancellationToken cancellationToken) =>
        clock.RetryUntilAsync(
            clock.Options.ReadyTimeout,
            async token =>
            {
                IReadOnlyList<ClusterPod> pods = [];
                await CallApiAsync(async asking => pods = await agents.ListAsync(asking), token);

                // Wait for this node or its agent only if another node or agent is ready. If none is, the cluster may lack a CNI, and
                // waiting would not help.
                var reason = latest.Cluster.NodeFor(node) switch
                {
                    { Ready: false } seen when latest.Cluster.Nodes!.Any(other => other.Ready) => seen.NotReadyReason ?? "not ready",
                    { Ready: true } when pods.Any(pod => pod.Ready) => CiliumAgentWaiter.Describe(agents.Select(node, pods)),
                    _ => null,
                };
                if (reason is not null)
                {
                    log.ReportWait(node, "waiting until it is back from an earlier run", clock.Options.ReadyTimeout, reason);
                }

                return reason;
            },
            reason => new SlipwayException(FailureReason.Unsafe, $"no node was taken down: {node.Name} is not back from an earlier run")
            {
                Node = node.Name,
                Expected = $"{node.Name} is ready again",
                Found = reason,
                Step = SuggestAfterEarlierRun(node),
            },
            cancellationToken
        );

    private NextStep SuggestAfterEarlierRun(NodeSpec node)
    {
        var registered = latest.Cluster.NodeFor(node);
        if (registered is { Ready: true })
        {
            return "the same change may break Cilium's agent on the next node; 'slipway doctor network' shows why it fails. If Cilium "
                + "needs another version or other values, first run 'slipway up' with a spec that reboots no node: for an "
                + "upgrade, give each node the talos.version that it runs now";
        }

        var text =
            "check its console: the same change may break the next node. If it is down for another reason, "
            + $"'kubectl uncordon {registered?.Name}' lets the run continue without it";
        return NodeCondition.Decide(desired, node, latest.Snapshot()).Advice?.Step.After(text) ?? text;
    }

    /// <summary>
    /// Finds the node's name in Kubernetes, and gives a kubelet that has just started time to register. Throws for a node that Kubernetes
    /// does not know, because its pods cannot be found and evicted.
    /// </summary>
    /// <returns>Null if no drain is needed, or if this run installed the machine and it has not joined yet.</returns>
    private async Task<string?> FindNameAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (!ShouldDrain || DrainRules.HasOnlyOneNode(desired.Spec, latest.Cluster))
        {
            return null;
        }

        if (latest.Cluster.NodeFor(node) is null)
        {
            await clock.RetryUntilAsync(clock.Options.CheckupTime, ExplainMissingNodeAsync, NotRegistered, cancellationToken);
        }

        DataGuard.ThrowIfRefused(NameRules.FindSecondMachine(node, latest.Snapshot()), "no pod was evicted");
        return latest.Cluster.NodeFor(node)?.Name;

        async Task<string?> ExplainMissingNodeAsync(CancellationToken token)
        {
            await RefreshNodesAsync(token);
            return latest.Cluster.NodeFor(node) is null && !latest.Blank.Contains(node.Name)
                ? $"Kubernetes has no node with the name {node.Name} or the address {node.Address}"
                : null;
        }

        SlipwayException NotRegistered(string reason) =>
            new(FailureReason.Unsafe, $"{node.Name} ({node.Address}) cannot be drained: {reason}")
            {
                Node = node.Name,
                Expected = $"{node.Name} among the nodes of the cluster",
                Found = string.Join(", ", (latest.Cluster.Nodes ?? []).Select(other => other.Name).Take(10)),
                Hint =
                    "the node was not changed; check its kubelet ('slipway doctor') and 'kubectl get nodes -o wide'; --no-drain "
                    + "reboots it without evicting pods",
            };
    }

    /// <returns>False when there is no such node any more.</returns>
    private async Task<bool> CordonAsync(NodeSpec node, string name, CancellationToken cancellationToken)
    {
        var outcome = CordonOutcome.NoNode;
        await effects.StepAsync(node.Name, "cordon the node in Kubernetes", () =>
            CallApiAsync(async token => outcome = await kubernetes.CordonAsync(name, token), cancellationToken)
        );
        if (outcome == CordonOutcome.Foreign)
        {
            log.Notice($"{node.Name}: already cordoned by someone else; it stays cordoned after the reboot");
        }

        return outcome != CordonOutcome.NoNode;
    }

    private async Task<IReadOnlyList<NodePod>> FindLeavingAsync(string name, CancellationToken cancellationToken)
    {
        IReadOnlyList<NodePod> pods = [];
        await CallApiAsync(async token => pods = await kubernetes.PodsAsync(name, token), cancellationToken);
        return DrainRules.Leaving(pods);
    }

    /// <summary>
    /// Requests evictions until all are granted, and then waits for each pod's grace period. An eviction cannot be undone, so giving up
    /// earlier would leave the pod stopped and the node cordoned.
    /// </summary>
    /// <param name="block">The block on identity switches, which is disposed as soon as all evictions are granted.</param>
    private async Task EvictAsync(
        NodeSpec node,
        string name,
        IEnumerable<NodePod> pods,
        IAsyncDisposable? block,
        CancellationToken cancellationToken
    )
    {
        var eviction = new Eviction(this, node, name, pods, log, clock);
        await eviction.RetryUntilAsync(eviction.AreAllGranted, Options.Timeout, cancellationToken);
        if (block is not null)
        {
            await block.DisposeAsync();
        }

        var granted = eviction.Elapsed;
        var terminationLimit = eviction.Remaining.Select(pod => granted + GraceLeft(pod) + s_killTime).Append(Options.Timeout).Max();
        await eviction.RetryUntilAsync(eviction.AreAllGone, terminationLimit, cancellationToken);
    }

    /// <returns>The pods that are still on the node, and the reasons.</returns>
    private async Task<(List<NodePod> Left, string Reason)> RequestEvictionsAsync(
        string name,
        List<NodePod> pods,
        CancellationToken cancellationToken
    )
    {
        var left = new List<NodePod>();
        var reasons = new List<string>();
        foreach (var pod in (await kubernetes.PodsAsync(name, cancellationToken)).IntersectBy(pods.Select(pod => pod.Uid), pod => pod.Uid))
        {
            var denied = pod.IsTerminating ? null : await kubernetes.EvictAsync(pod, cancellationToken);
            left.Add(pod with { IsTerminating = denied is null });
            var problem = pod.Problem is null ? "" : $" ({pod.Problem})";
            reasons.Add(denied is null ? $"{pod}: {DescribeTermination(pod)}" : $"{pod}: {denied}{problem}");
        }

        return (left, ShortList.Sentences([.. reasons.Order(StringComparer.Ordinal)], 5));
    }

    /// <summary>
    /// Returns the pod's remaining grace period. Negative for a pod that has been stuck terminating since before this drain.
    /// </summary>
    private TimeSpan GraceLeft(NodePod pod) =>
        pod.GraceEnds - clock.Time.GetUtcNow() is { } left && left < pod.GracePeriod ? left : pod.GracePeriod;

    private static string DescribeTermination(NodePod pod) =>
        string.Create(CultureInfo.InvariantCulture, $"is ending, with a grace period of {pod.GracePeriod.TotalSeconds:0} s")
        + (pod.Finalizers.Count == 0 ? "" : $" and the finalizers {ShortList.Names(pod.Finalizers, 3)}");

    /// <summary>
    /// Calls the Kubernetes API, and waits while it is down. A timeout suggests --no-drain, because the reboot may be meant to repair the
    /// API.
    /// </summary>
    private async Task CallApiAsync(Func<CancellationToken, Task> ask, CancellationToken cancellationToken)
    {
        try
        {
            await facts.AwaitAsync(ask, cancellationToken);
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut && !latest.Cluster.ApiReady)
        {
            throw new SlipwayException(error.Reason, error.Message, error)
            {
                Expected = error.Expected,
                Found = error.Found,
                Step = error.Step?.After("Slipway needs it to drain nodes before a reboot; --no-drain reboots them without evicting pods"),
            };
        }
    }

    /// <summary>
    /// Updates the Kubernetes nodes in the facts. The callback is empty because CallApiAsync always refreshes them first.
    /// </summary>
    private Task RefreshNodesAsync(CancellationToken cancellationToken) => CallApiAsync(_ => Task.CompletedTask, cancellationToken);

    private void ThrowIfRefused(NodeSpec node, IReadOnlyList<NodePod> leaving, string consequence)
    {
        if (DrainRules.FindRefusal(node, leaving, Options, consequence) is { } refusal)
        {
            throw refusal;
        }
    }

    private static SlipwayException OutOfTime(NodeSpec node, string name, TimeSpan limit, string reason)
    {
        var within = string.Create(CultureInfo.InvariantCulture, $"{limit.TotalMinutes:0.##} min");
        return new SlipwayException(FailureReason.TimedOut, $"{node.Name} ({node.Address}): timed out after {within} draining the node")
        {
            Node = node.Name,
            Expected = $"all pods that can run elsewhere are evicted from {node.Name}",
            Found = reason,
            Hint =
                $"the node stays cordoned and was not rebooted; fix the pods or raise --drain-timeout, then run the same "
                + $"command to continue; to use the node again now: 'kubectl uncordon {name}'",
        };
    }

    /// <summary>The progress of evicting a set of pods from one node.</summary>
    private sealed class Eviction(NodeDrain drain, NodeSpec node, string name, IEnumerable<NodePod> pods, RunLog log, RunClock clock)
    {
        private readonly Moment _started = clock.Now;
        private string _lastReported = "";

        public List<NodePod> Remaining { get; private set; } = [.. pods];

        public TimeSpan Elapsed => _started.Age;

        public bool AreAllGranted() => Remaining.TrueForAll(pod => pod.IsTerminating);

        public bool AreAllGone() => Remaining.Count == 0;

        /// <summary>Requests evictions until the condition holds. The limit counts from the start of the eviction.</summary>
        public Task RetryUntilAsync(Func<bool> isDone, TimeSpan limit, CancellationToken cancellationToken) =>
            clock.RetryUntilAsync(
                limit - Elapsed,
                async token =>
                {
                    if (isDone())
                    {
                        return null;
                    }

                    var reason = await RequestOnceAsync(limit, token);
                    return isDone() ? null : reason;
                },
                reason => OutOfTime(node, name, limit, reason),
                cancellationToken
            );

        private async Task<string> RequestOnceAsync(TimeSpan limit, CancellationToken cancellationToken)
        {
            string reason;
            try
            {
                (Remaining, reason) = await drain.RequestEvictionsAsync(name, Remaining, cancellationToken);
            }
            catch (SlipwayException error) when (TransientFailures.IsTransient(error.Reason))
            {
                reason = error.Message;
            }

            if (reason != _lastReported)
            {
                _lastReported = reason;
                log.ReportWait(node, $"draining, {Remaining.Count} {(Remaining.Count == 1 ? "pod" : "pods")} left", limit, reason);
            }

            return reason;
        }
    }
}
