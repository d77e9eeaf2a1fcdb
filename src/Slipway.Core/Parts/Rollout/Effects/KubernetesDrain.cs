using System.Globalization;
using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Core.Draining.Effects;

/// <summary>Cordons and uncordons a node and evicts its pods.</summary>
internal sealed class KubernetesDrain(ICluster kubernetes, DrainingApi api, IFacts latest, RunLog log, RunClock clock)
{
    /// <summary>For kubelet to kill a pod whose grace period is over, and to report that.</summary>
    private static readonly TimeSpan s_killTime = TimeSpan.FromMinutes(1);

    public static KubernetesDrain For(RunContext run) => new(run.Kubernetes, DrainingApi.For(run), run.Facts, run.Log, run.Clock);

    private DrainOptions Options => clock.Options.Drain;

    /// <param name="nodes">With the names that they have in Kubernetes.</param>
    /// <exception cref="SlipwayException">Unsafe: a pod must not be evicted without the operator's word.</exception>
    public Task CheckAsync(IReadOnlyList<(NodeSpec Node, string Name)> nodes, CancellationToken cancellationToken) =>
        api.AwaitAsync(
            async token =>
            {
                foreach (var (node, name) in nodes)
                {
                    Refuse(node, DrainRules.Leaving(await kubernetes.PodsAsync(name, token)), "no node was changed");
                }
            },
            cancellationToken
        );

    /// <returns>False when there is no such node any more.</returns>
    public async Task<bool> CordonAsync(NodeSpec node, string name, CancellationToken cancellationToken)
    {
        var outcome = CordonOutcome.NoNode;
        await api.AwaitAsync(async token => outcome = await kubernetes.CordonAsync(name, token), cancellationToken);
        if (outcome == CordonOutcome.Foreign)
        {
            log.Notice($"{node.Name}: already cordoned by somebody else; it stays cordoned after the reboot");
        }

        return outcome != CordonOutcome.NoNode;
    }

    /// <summary>Only what carries our mark is uncordoned.</summary>
    public Task UncordonAsync(NodeSpec node, CancellationToken cancellationToken) =>
        api.AwaitAsync(token => kubernetes.UncordonAsync(latest.Cluster.NodeFor(node)?.Name ?? node.Name, token), cancellationToken);

    /// <summary>
    /// Returns when every pod that can run elsewhere has left. An eviction cannot be taken back, so a pod that is ending is waited for
    /// until its grace period is over: to give up earlier would leave it stopped, on a cordoned node.
    /// </summary>
    /// <exception cref="SlipwayException">TimedOut: the node stays cordoned, as kubectl drain leaves it. Unsafe: a pod is not evicted
    /// without the operator's word.</exception>
    public async Task EvictAsync(NodeSpec node, string name, CancellationToken cancellationToken)
    {
        var (started, backoff) = (clock.Time.GetTimestamp(), clock.StartBackoff());
        var deadlines = new Dictionary<string, TimeSpan>();
        HashSet<string>? wanted = null;
        var (limit, elapsed, told) = (Options.Timeout, TimeSpan.Zero, "");
        while (true)
        {
            var (left, reason) = await RoundAsync(
                node,
                name,
                wanted,
                evicts: elapsed < Options.Timeout || wanted is null,
                cancellationToken
            );

            // Those that are there now, and no others: a pod that tolerates the cordon may come back to the very node.
            wanted ??= left?.Select(pod => pod.Uid).ToHashSet();
            if (reason != told)
            {
                log.Report(node, left is null ? "draining" : $"draining, {left.Count} {(left.Count == 1 ? "pod" : "pods")} left", reason);
                told = reason;
            }

            if (left is { Count: 0 })
            {
                return;
            }

            elapsed = clock.Time.GetElapsedTime(started);
            if (left is not null)
            {
                var ending = left.Where(pod => pod.IsTerminating).ToList();
                ending.ForEach(pod => deadlines.TryAdd(pod.Uid, elapsed + GraceLeft(pod) + s_killTime));
                limit = ending.Select(pod => deadlines[pod.Uid]).Append(Options.Timeout).Max();
            }

            if (elapsed >= limit)
            {
                throw OutOfTime(node, name, limit, reason);
            }

            await backoff.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Negative for a pod that has been stuck since before this drain.</summary>
    private TimeSpan GraceLeft(NodePod pod) =>
        pod.GraceEnds - clock.Time.GetUtcNow() is { } left && left < pod.GracePeriod ? left : pod.GracePeriod;

    /// <summary>Asks once more for the eviction of every pod that is left.</summary>
    /// <param name="evicts">False after the timeout, when only pods that are ending are still waited for.</param>
    /// <returns>The remaining pods (null when Kubernetes did not answer) and the reason why they remain.</returns>
    private async Task<(IReadOnlyList<NodePod>? Left, string Reason)> RoundAsync(
        NodeSpec node,
        string name,
        HashSet<string>? wanted,
        bool evicts,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var left = DrainRules
                .Leaving(await kubernetes.PodsAsync(name, cancellationToken))
                .Where(pod => wanted?.Contains(pod.Uid) ?? true)
                .ToList();
            Refuse(node, left, "the node stays cordoned and was not rebooted");
            var reasons = new List<string>();
            foreach (var (index, pod) in left.ToList().Index())
            {
                var denied =
                    pod.IsTerminating ? null
                    : evicts ? await kubernetes.EvictAsync(pod, cancellationToken)
                    : "its eviction was denied until the timeout";
                left[index] = pod with { IsTerminating = denied is null };
                reasons.Add($"{pod}: {(denied is null ? Ending(pod) : pod.Problem is null ? denied : $"{denied} ({pod.Problem})")}");
            }

            return (left, ShortList.Sentences([.. reasons.Order(StringComparer.Ordinal)], 5));
        }
        catch (SlipwayException error) when (TransientFailures.IsTransient(error.Reason))
        {
            return (null, error.Message);
        }
    }

    private static string Ending(NodePod pod) =>
        string.Create(CultureInfo.InvariantCulture, $"is ending, with a grace period of {pod.GracePeriod.TotalSeconds:0} s")
        + (pod.Finalizers.Count == 0 ? "" : $" and the finalizers {ShortList.Names(pod.Finalizers, 3)}");

    private void Refuse(NodeSpec node, IReadOnlyList<NodePod> leaving, string consequence)
    {
        var refused = leaving
            .Where(pod => !pod.IsTerminating)
            .Select(pod => DrainRules.Refusal(pod, Options))
            .OfType<DrainRefusal>()
            .ToList();
        if (refused.Count > 0)
        {
            throw new SlipwayException(
                FailureReason.Unsafe,
                $"{node.Name} ({node.Address}) cannot be drained: "
                    + $"{string.Join("; ", refused.Take(5).Select(refusal => $"pod {refusal.Pod}: {refusal.Why}"))}"
            )
            {
                Node = node.Name,
                Expected = "pods that can be evicted without losing data",
                Found = string.Join(", ", refused.Select(refusal => refusal.Pod.ToString()).Take(10)),
                Hint =
                    $"{consequence}; move or delete the pods, or add "
                    + $"{string.Join(" and ", refused.Select(refusal => refusal.Option).Distinct().Order(StringComparer.Ordinal))}; "
                    + $"--no-drain reboots nodes without evicting pods",
            };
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
}
