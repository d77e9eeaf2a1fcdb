namespace Slipway.Core.Cilium.Effects;

/// <summary>Checks whether Cilium's workloads are ready.</summary>
internal sealed class CiliumStatus(ICluster kubernetes, RegisteredNodes nodes, DesiredState desired, IFacts latest, RunOptions options)
{
    /// <summary>The time allowed for one agent to restart. Measured: 12 s, without an image pull.</summary>
    private static readonly TimeSpan s_restart = TimeSpan.FromSeconds(30);

    /// <summary>Substrings of the kubelet's failure reasons, such as ImagePullBackOff, ErrImagePull and RunContainerError.</summary>
    private static readonly string[] s_failures = ["BackOff", "Err", "exit code"];

    public static CiliumStatus For(RunContext run) => new(run.Kubernetes, RegisteredNodes.For(run), run.Wanted, run.Facts, run.Options);

    public Verification Verify() => CreateVerification(CheckReadyAsync);

    /// <summary>Verifies Cilium without Hubble Relay and Hubble UI, which may have started on the previous pod network.</summary>
    public Verification VerifyAgents() => CreateVerification(token => CheckReadyAsync(withHubble: false, token));

    public Task<Verdict> CheckReadyAsync(CancellationToken cancellationToken) =>
        CheckReadyAsync(withHubble: TakesOrdinaryPods(desired), cancellationToken);

    private Verification CreateVerification(Func<CancellationToken, Task<Verdict>> check) =>
        new(
            [new Condition("Cilium's agents and operator are ready", null, check)],
            // The agents restart one at a time.
            options.CiliumTimeout + (s_restart * desired.ActiveNodes.Count)
        );

    private async Task<Verdict> CheckReadyAsync(bool withHubble, CancellationToken cancellationToken)
    {
        var workloads = (await kubernetes.WorkloadsAsync(CiliumPlanner.ReleaseNamespace, cancellationToken))
            .Where(workload =>
                workload.Name is "cilium" or "cilium-operator" or "cilium-envoy"
                || (workload.Name is "hubble-relay" or "hubble-ui" && withHubble)
            )
            .ToList();

        var dead = workloads.Exists(workload => workload.Ready < workload.Desired) ? await FindDeadAsync(cancellationToken) : [];
        var pods = dead.Count == 0 ? [] : await kubernetes.FindPodsAsync(CiliumPlanner.ReleaseNamespace, "", cancellationToken);
        var waiting = workloads
            // Hubble Relay and Hubble UI may be on a node that is down, and no later change needs them.
            .Where(workload => dead.Count == 0 || workload.Name is not ("hubble-relay" or "hubble-ui"))
            .Where(workload => !IsReady(workload, pods, dead))
            .ToList();
        if (workloads.All(workload => workload.Name != "cilium"))
        {
            return Verdict.Waiting("the DaemonSet cilium does not exist yet");
        }

        if (waiting.Count == 0)
        {
            return Verdict.Met;
        }

        var silent = await nodes.FindSilentAsync(cancellationToken);
        var counts = waiting.Select(workload =>
            $"{workload.Name} {workload.Ready}/{workload.Desired}{(workload.Current ? "" : " (rolling out)")}"
        );
        var unready = await FindUnreadyPodsAsync(waiting, dead, cancellationToken);
        string?[] reasons = [string.Join(", ", counts), silent?.Reason, Describe(unready)];

        // An unreachable node does not explain a pod that fails on another node, so prefer the failing pod's node.
        var blamed = silent is null ? null : unready.Find(pod => HasFailed(pod) && pod.Node.Length > 0)?.Node ?? silent.Value.Name;
        return Verdict.Waiting(string.Join("; ", reasons.Where(reason => reason is { Length: > 0 })), blamed);
    }

    /// <summary>
    /// True if the workload is ready. A rollout that is stalled by nodes that are down counts as ready, because waiting would not finish
    /// it. A separate action finishes such a rollout, unless another tool manages Cilium.
    /// </summary>
    private static bool IsReady(Workload workload, IReadOnlyList<ClusterPod> pods, IReadOnlyList<string> dead) =>
        workload.Current
            ? workload.Ready >= Math.Max(workload.Desired - dead.Count, Math.Min(workload.Desired, 1))
            : new AgentRollout(workload, pods, dead) is { IsReady: true } and ({ IsDone: true } or { IsStalled: true });

    /// <summary>True if a node outside this run is down, according to the cached facts.</summary>
    public bool HasDead => ListDead(latest.Cluster.Nodes ?? []).Count > 0;

    /// <summary>
    /// Finds the nodes outside this run that are down. Kubernetes still expects an agent, and possibly an operator pod, on each.
    /// </summary>
    public async Task<IReadOnlyList<string>> FindDeadAsync(CancellationToken cancellationToken) =>
        ListDead(await kubernetes.NodesAsync(cancellationToken));

    private List<string> ListDead(IReadOnlyList<KubernetesNode> registered)
    {
        var cluster = latest.Cluster with { Nodes = registered };
        var own = desired.ActiveNodes.Select(node => cluster.NodeFor(node)?.Name ?? node.Name).ToHashSet();
        return [.. cluster.LostNodes.Except(own)];
    }

    private async Task<List<ClusterPod>> FindUnreadyPodsAsync(
        IReadOnlyList<Workload> workloads,
        IReadOnlyList<string> dead,
        CancellationToken cancellationToken
    )
    {
        var pods = await kubernetes.FindPodsAsync(CiliumPlanner.ReleaseNamespace, "", cancellationToken);
        return
        [
            .. pods.Where(pod => pod is { Ready: false, Problem: not null } && !dead.Contains(pod.Node))
                .Where(pod => workloads.Any(workload => pod.Name.StartsWith($"{workload.Name}-", StringComparison.Ordinal))),
        ];
    }

    private static bool HasFailed(ClusterPod pod) => s_failures.Any(failure => pod.Problem!.Contains(failure, StringComparison.Ordinal));

    /// <summary>
    /// Describes the unready pods, grouped by reason. Failed containers come first, because the other pods often just wait for them.
    /// </summary>
    private static string Describe(List<ClusterPod> pods)
    {
        var reasons = pods.OrderByDescending(HasFailed)
            .ThenBy(pod => pod.Name, StringComparer.Ordinal)
            .GroupBy(pod => pod.Problem, pod => pod.Node.Length > 0 ? $"{pod.Name} on {pod.Node}" : pod.Name)
            .Select(same => $"pod {ShortList.Names([.. same], 1)}: {same.Key}");
        return ShortList.Sentences([.. reasons], 3);
    }

    /// <summary>
    /// True if the cluster has an untainted worker. Hubble Relay and Hubble UI tolerate no taints, so without such a worker they stay
    /// pending, and the run must not wait for them.
    /// </summary>
    public static bool TakesOrdinaryPods(DesiredState desired) => desired.ActiveWorkers.Any(node => node.Taints.Count == 0);
}
