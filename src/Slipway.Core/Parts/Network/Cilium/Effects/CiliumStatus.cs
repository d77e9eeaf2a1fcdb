namespace Slipway.Core.Cilium.Effects;

/// <summary>Whether Cilium runs.</summary>
internal sealed class CiliumStatus(ICluster kubernetes, RegisteredNodes nodes, DesiredState desired, IFacts latest, RunOptions options)
{
    /// <summary>For one agent to restart: 12 s were measured, without the pull of a new image.</summary>
    private static readonly TimeSpan s_restart = TimeSpan.FromSeconds(30);

    /// <summary>Parts of kubelet's reasons, such as ImagePullBackOff, ErrImagePull and RunContainerError.</summary>
    private static readonly string[] s_failures = ["BackOff", "Err", "exit code"];

    public static CiliumStatus For(RunContext run) => new(run.Kubernetes, RegisteredNodes.For(run), run.Wanted, run.Facts, run.Options);

    public Verification Verify() => CreateVerification(CheckReadyAsync);

    /// <summary>Leaves out Hubble's relay and UI, which may have started on the previous pod network.</summary>
    public Verification VerifyAgents() => CreateVerification(token => CheckReadyAsync(withHubble: false, token));

    public Task<Verdict> CheckReadyAsync(CancellationToken cancellationToken) =>
        CheckReadyAsync(withHubble: TakesOrdinaryPods(desired), cancellationToken);

    private Verification CreateVerification(Func<CancellationToken, Task<Verdict>> check) =>
        new(
            [new Condition("Cilium's agents and operator are ready", null, check)],
            // They restart one after the other.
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
            // Relay and UI may be on a dead node, and no later change needs them.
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

        // A silent node does not explain a pod that fails on another node.
        var blamed = silent is null ? null : unready.Find(pod => HasFailed(pod) && pod.Node.Length > 0)?.Node ?? silent.Value.Name;
        return Verdict.Waiting(string.Join("; ", reasons.Where(reason => reason is { Length: > 0 })), blamed);
    }

    /// <summary>Waiting does not end a stalled rollout. The plan has an action for it, unless Cilium has another owner.</summary>
    private static bool IsReady(Workload workload, IReadOnlyList<ClusterPod> pods, IReadOnlyList<string> dead) =>
        workload.Current
            ? workload.Ready >= Math.Max(workload.Desired - dead.Count, Math.Min(workload.Desired, 1))
            : new AgentRollout(workload, pods, dead) is { IsReady: true } and ({ IsDone: true } or { IsStalled: true });

    /// <summary>By the facts of the run, without a request.</summary>
    public bool HasDead => ListDead(latest.Cluster.Nodes ?? []).Count > 0;

    /// <summary>Finds the nodes outside this run that are down. Kubernetes still wants an agent on each, and maybe an operator.</summary>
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

    /// <summary>Each reason once. Containers that have failed come first: the other pods often only wait for them.</summary>
    private static string Describe(List<ClusterPod> pods)
    {
        var reasons = pods.OrderByDescending(HasFailed)
            .ThenBy(pod => pod.Name, StringComparer.Ordinal)
            .GroupBy(pod => pod.Problem, pod => pod.Node.Length > 0 ? $"{pod.Name} on {pod.Node}" : pod.Name)
            .Select(same => $"pod {ShortList.Names([.. same], 1)}: {same.Key}");
        return ShortList.Sentences([.. reasons], 3);
    }

    /// <summary>
    /// Relay and UI tolerate no taint, so in a cluster of control planes and tainted workers alone they wait for a node that is yet
    /// to come, and the run must not wait with them.
    /// </summary>
    public static bool TakesOrdinaryPods(DesiredState desired) => desired.ActiveWorkers.Any(node => node.Taints.Count == 0);
}
