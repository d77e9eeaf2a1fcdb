using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;
using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.ControlPlane.Effects;

/// <summary>
/// Prevents API servers from being changed at the same time. A control plane is changed only while the API server, controller manager and
/// scheduler of all others run with their current settings, so a bad setting breaks only one control plane.
/// </summary>
internal sealed class ControlPlanePods(ITalosFleet fleet, DesiredState desired, IFacts latest, RunLog log, RunClock clock)
{
    private const int MaxLogLength = 400;

    /// <summary>The age after which a static pod definition is assumed to have reached the kubelet, even with clock skew.</summary>
    private static readonly TimeSpan s_recent = TimeSpan.FromMinutes(5);

    /// <summary>The time that an API server may need to start serving.</summary>
    private static readonly TimeSpan s_serverStartup = TimeSpan.FromMinutes(1);

    public static ControlPlanePods For(RunContext run) => new(run.Ports.Fleet, run.Wanted, run.Facts, run.Log, run.Clock);

    /// <summary>Orders the actions so that broken control planes come first, because a change cannot make them worse.</summary>
    public async Task<IReadOnlyList<PlannedAction>> BrokenFirstAsync(
        IReadOnlyList<PlannedAction> actions,
        CancellationToken cancellationToken
    )
    {
        var broken = new HashSet<string>();
        foreach (
            var node in desired.ActiveControlPlanes.Where(node => IsConfigured(node) && actions.Any(action => action.Target == node.Name))
        )
        {
            if (Problem(await fleet.Node(node).ControlPlanePodsAsync(cancellationToken)) is not null)
            {
                broken.Add(node.Name);
            }
        }

        return [.. actions.OrderByDescending(action => broken.Contains(action.Target))];
    }

    /// <summary>Finds a component that keeps exiting, with the reason and the end of its log; null if none is known.</summary>
    public async Task<(string Pod, string Reason)?> FindFailureAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        try
        {
            var pods = await fleet.Node(node).ControlPlanePodsAsync(cancellationToken);
            var failing = pods.Where(pod => FailsByItself(pod, pods)).OrderByDescending(pod => pod.Name == KubernetesPart.ApiServer.Name);
            return failing.FirstOrDefault() is { } first
                ? (first.Name, await QuoteLogAsync(node, first.Name, first.Problem(redefined: false)!, cancellationToken))
                : null;
        }
        catch (SlipwayException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Waits until every other control plane is healthy. Skips the wait if this control plane is itself unhealthy.</summary>
    /// <returns>This control plane's pods, for <see cref="AwaitNewSettingsAsync"/>.</returns>
    /// <exception cref="SlipwayException">Unsafe: another control plane stays unhealthy.</exception>
    public async Task<IReadOnlyList<ControlPlanePod>> BeginAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var own = await fleet.Node(node).ControlPlanePodsAsync(cancellationToken);
        if (own.Count == 0 || own.Any(pod => pod.Problem(redefined: false) is not null))
        {
            return own;
        }

        foreach (var other in desired.ActiveControlPlanes.Where(other => other != node && IsConfigured(other)))
        {
            await UntilServesAsync(
                other,
                Problem,
                reason => new SlipwayException(
                    FailureReason.Unsafe,
                    $"{node.Name} ({node.Address}) was not changed, because {other.Name} is not working: {reason}"
                )
                {
                    Node = other.Name,
                    Expected = "running API server, controller manager and scheduler on every other control plane",
                    Found = reason,
                    Step = SuggestCorrection(other),
                },
                cancellationToken
            );
        }

        return own;
    }

    /// <summary>Waits until the node's control plane pods run with their new settings.</summary>
    /// <param name="changed">The names of the pods that must be replaced; empty if unknown.</param>
    /// <exception cref="SlipwayException">
    /// TimedOut: the pods do not run with the new settings. No other control plane was changed.
    /// </exception>
    public async Task AwaitNewSettingsAsync(
        NodeSpec node,
        IReadOnlyList<ControlPlanePod> before,
        IReadOnlyCollection<string> changed,
        CancellationToken cancellationToken
    )
    {
        if (before.Count == 0)
        {
            return;
        }

        if (changed.Count == 0)
        {
            // Talos accepts a config immediately, but renders the static pods from it a moment later.
            await Task.Delay(clock.Options.SettleTime, clock.Time, cancellationToken);
        }

        await UntilServesAsync(
            node,
            now =>
                now.Count < before.Count ? new("some of its pods are not defined")
                : now.FirstOrDefault(pod => changed.Contains(pod.Name) && IsAmong(before, pod)) is { } same
                    ? new($"Talos has not changed {same.Name} yet")
                : FindProblem(now, pod => !IsAmong(before, pod)),
            reason => new SlipwayException(
                FailureReason.TimedOut,
                $"{node.Name} ({node.Address}): the Kubernetes control plane does not run with its new settings: {reason}"
            )
            {
                Node = node.Name,
                Expected = "running API server, controller manager and scheduler with the new settings",
                Found = reason,
                Step = SuggestCorrection(node).After("no other control plane was changed"),
            },
            cancellationToken
        );
    }

    public static NextStep SuggestCorrection(NodeSpec node) =>
        NextStep.Do(
            new ManualStep.EditSpec(Node: null, "patches.controlPlane", Value: null),
            $"to see why, find the container's ID with 'talosctl -n {node.Address} containers -k', and run "
                + $"'talosctl -n {node.Address} logs -k ID'; correct the config patches of {node.Name} in the spec, "
                + "or revert your last change, then run",
            AdvisedCommand.Up
        );

    private Task UntilServesAsync(
        NodeSpec node,
        Func<IReadOnlyList<ControlPlanePod>, PodProblem?> judge,
        Func<string, SlipwayException> giveUp,
        CancellationToken cancellationToken
    )
    {
        var last = "";
        var steady = new CrashLoopDetector();
        var failing = new Streak(clock.Options.ControlPlaneFailureTime);
        return clock.RetryUntilAsync(
            clock.Options.ControlPlaneTimeout,
            async token =>
            {
                var (problem, asked) = await clock.AskAsync(() => CheckPodsAsync(node, judge, steady, token));
                if (problem is not { Reason: var reason })
                {
                    return null;
                }

                if (reason != last)
                {
                    log.ReportWait(node, "waiting for Kubernetes' control plane", clock.Options.ControlPlaneTimeout, last = reason);
                }

                // The failure timer is not reset while the pod runs, because a crash-looping container runs briefly between restarts.
                if (problem.FailingPod is { } pod && failing.HasHeld(asked))
                {
                    throw giveUp(await QuoteLogAsync(node, pod, reason, token));
                }

                return reason;
            },
            giveUp,
            cancellationToken
        );
    }

    /// <summary>Adds the last message of the failing pod. kubelet reports only an exit code.</summary>
    private async Task<string> QuoteLogAsync(NodeSpec node, string pod, string reason, CancellationToken cancellationToken)
    {
        var message = await PodLogs.ReadLastMessageAsync(fleet.Node(node), pod, cancellationToken);
        return message is null ? reason : $"{reason}; its log ends with: {Excerpt.Clean(SecretText.Mask(message), MaxLogLength)}";
    }

    private async Task<PodProblem?> CheckPodsAsync(
        NodeSpec node,
        Func<IReadOnlyList<ControlPlanePod>, PodProblem?> judge,
        CrashLoopDetector steady,
        CancellationToken cancellationToken
    )
    {
        try
        {
            // Read the node's clock first. Otherwise a slow response would count as time that the pods have been running.
            var nodeTime = await fleet.Node(node).ClockAsync(cancellationToken);
            var (pods, asked) = await clock.AskAsync(() => fleet.Node(node).ControlPlanePodsAsync(cancellationToken));
            if (judge(pods) is { } problem)
            {
                return problem;
            }

            return steady.Problem(pods, asked, nodeTime?.Earliest) is { } notYetStable ? new(notYetStable) : null;
        }
        catch (SlipwayException error) when (TransientFailures.IsTransient(error.Reason))
        {
            return new(error.Message);
        }
    }

    private PodProblem? Problem(IReadOnlyList<ControlPlanePod> pods) =>
        pods.Count == 0
            ? new("etcd is not running, so Talos does not start the API server")
            : FindProblem(pods, pod => clock.Time.GetUtcNow() - pod.Defined < s_recent);

    /// <summary>Finds the first unhealthy pod, preferring a failing pod over one that is only slow to start.</summary>
    private static PodProblem? FindProblem(IReadOnlyList<ControlPlanePod> pods, Func<ControlPlanePod, bool> isRedefined)
    {
        var problems =
            from pod in pods
            let reason = pod.Problem(isRedefined(pod))
            where reason is not null
            let fails = FailsByItself(pod, pods)
            orderby fails descending
            select new PodProblem(reason, fails ? pod.Name : null);
        return problems.FirstOrDefault();
    }

    /// <summary>
    /// True if the pod is failing, and not merely because the API server was down. The controller manager and the scheduler exit while the
    /// API server is down, and the kubelet delays their restart by up to five minutes. Their exits therefore count only after the API
    /// server has started.
    /// </summary>
    private static bool FailsByItself(ControlPlanePod pod, IReadOnlyList<ControlPlanePod> pods)
    {
        var server = pods.FirstOrDefault(other => other.Name == KubernetesPart.ApiServer.Name);
        if (!pod.Fails || server is null || server == pod)
        {
            return pod.Fails;
        }

        return server.Started is { } started && (pod.Exited is null || pod.Exited > started + s_serverStartup);
    }

    private static bool IsAmong(IReadOnlyList<ControlPlanePod> before, ControlPlanePod pod) =>
        before.Any(old => (old.Name, old.Revision) == (pod.Name, pod.Revision));

    private bool IsConfigured(NodeSpec node) => latest.Nodes.GetValueOrDefault(node.Name) is { Mode: NodeMode.Configured };

    /// <param name="FailingPod">The pod that keeps exiting; null if the control plane may only be slow to start.</param>
    private sealed record PodProblem(string Reason, string? FailingPod = null);
}

/// <summary>
/// Distinguishes stable containers from crash-looping ones, which briefly look the same. Up to Talos 1.13, kube-apiserver has no readiness
/// probe, so "Ready" only means that it has started.
/// </summary>
internal sealed class CrashLoopDetector
{
    /// <summary>
    /// How long a pod must stay up. Talos polls the kubelet every 15 seconds (KubeletStaticPodController), so this covers three polls.
    /// </summary>
    private static readonly TimeSpan s_needed = TimeSpan.FromSeconds(45);

    private readonly Streak _running = new(s_needed);

    /// <summary>
    /// Returns why the running pods do not count as stable yet. Returns null once they have run long enough, by the node's clock or by this
    /// detector's own observation.
    /// </summary>
    /// <param name="now">A lower bound for the node's current time; null if the node does not report it.</param>
    public string? Problem(IReadOnlyList<ControlPlanePod> pods, RequestTime asked, DateTimeOffset? now)
    {
        var young = pods.Where(pod => now is null || now - pod.Started < s_needed).ToList();
        var seen = string.Join(", ", young.Select(pod => $"{pod.Name} {pod.Started:O}"));
        return _running.HasStayed(asked, seen) || young.Count == 0
            ? null
            : $"{string.Join(", ", young.Select(pod => pod.Name))} just started; checking that it stays up";
    }
}
