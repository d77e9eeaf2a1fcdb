using Slipway.Core.Cilium.Effects;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Identity;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Daemon;

/// <summary>Compares a cluster with its spec as far as Talos' role os:reader and the Roles of <see cref="ReaderAccounts"/> allow.</summary>
internal static class KeylessCheck
{
    /// <summary>
    /// Lists what this check skips, for display. Machine configs and the Helm release contain secret keys. The other items require running
    /// a command in a pod or reading a node's file.
    /// </summary>
    public const string LeftOut =
        "machine configs, images, Cilium's values and objects, whether policies are in force, the XDP filter, and the validators' RPC";

    public static IReadOnlyList<ObjectQuery> Watched { get; } =
    [
        new("v1", "Node"),
        new("apps/v1", "StatefulSet"),
        new("apps/v1", "DaemonSet") { Namespace = Cilium.CiliumPlanner.ReleaseNamespace },
        .. PolicySet.Kinds.Select(policies => new ObjectQuery(policies.ApiVersion, policies.Kind)),
    ];

    public static async Task<ClusterStatus> JudgeAsync(RunContext run, CancellationToken cancellationToken)
    {
        var desired = run.Wanted;
        var nodes = NodeFacts.For(run);
        await nodes.ObserveAsync(desired.ActiveNodes, ObservationDepth.Full, cancellationToken);
        await nodes.ObserveEtcdAsync(cancellationToken);
        await KubernetesFacts.For(run).ObserveAsync(cancellationToken);
        await PolicyFacts.For(run).TryObserveAsync(cancellationToken);
        // Set HasSecrets because this daemon has the nodes' CA. Otherwise a node of another cluster would be reported as a missing
        // secrets.yaml.
        var observed = WrongMachines.Exclude(desired, run.Facts.Snapshot() with { Local = new() { HasSecrets = true } });
        var conditions = observed.Cluster.ApiReady ? ListConditions(run, observed).ToList() : [];
        var unmet = await Task.WhenAll(conditions.Select(one => OneShotVerifier.CheckAsync(one.Phase, one.Condition, cancellationToken)));
        var leftovers = Leftovers.Describe(desired.Spec, observed.Cluster).Distinct().ToList();
        var phases = UpPhases.Phases.Where(phase => phase.Id is PhaseIds.Policies or PhaseIds.Agents);
        var pending = new Plan([.. phases.SelectMany(phase => phase.Plan(desired, observed))], [])
        {
            Unknown = [.. UnknownParts.Find(desired, observed).Where(part => !IsUnreadConfig(part))],
            Problems = [.. unmet.OfType<UnmetVerification>()],
            LeftoverAdvice = leftovers,
        };
        return ClusterStatus.From(run, observed, pending) with
        {
            Checked = conditions.Select(one => one.Condition.Description).ToHashSet(),
            NotChecked = LeftOut,
        };

        bool IsUnreadConfig(UnknownPart part) => part.Node is { } name && observed.Nodes[name].Mode == NodeMode.Configured;
    }

    private static IEnumerable<(string Phase, Condition Condition)> ListConditions(RunContext run, ObservedState observed) =>
        [
            .. EtcdPhase.For(run).Verify().Conditions.Select(condition => (PhaseIds.Etcd, condition)),
            .. CiliumStatus.For(run).Verify().Conditions.Select(condition => (PhaseIds.Cilium, condition)),
            .. NodesPhase.For(run).Verify().Conditions.Select(condition => (PhaseIds.Nodes, condition)),
            .. from node in run.Wanted.ActiveNodes
            where observed.Nodes[node.Name].Mode != NodeMode.Unreachable
            select (
                PhaseIds.Verify,
                new Condition($"{node.Name} is ready, with the versions of the spec", node.Name, _ =>
                    Task.FromResult(JudgeNode(run.Wanted.Spec, node, observed))
                )
            ),
            (PhaseIds.Verify, new Condition("the validators' pods are ready", null, token => JudgeValidatorsAsync(run, token))),
        ];

    private static Verdict JudgeNode(ClusterSpec spec, NodeSpec node, ObservedState observed) =>
        (observed.Nodes[node.Name], observed.Cluster.NodeFor(node)?.KubeletVersion) switch
        {
            ({ Mode: NodeMode.Maintenance }, _) => Verdict.Waiting("it is in maintenance mode"),
            ({ Ready: false }, _) => Verdict.Waiting("Talos does not report it ready"),
            ({ Talos: { } talos }, _) when talos != spec.TalosOf(node) => Verdict.Waiting($"Talos {talos}, not {spec.TalosOf(node)}"),
            (_, { } kubelet) when kubelet.TrimStart('v') != $"{spec.Kubernetes}".TrimStart('v') => Verdict.Waiting(
                $"kubelet {kubelet}, not {spec.Kubernetes}"
            ),
            _ => Verdict.Met,
        };

    /// <summary>
    /// Checks that the validators' pods are ready. Such a pod is ready only while its validator keeps up with the Solana cluster.
    /// </summary>
    private static async Task<Verdict> JudgeValidatorsAsync(RunContext run, CancellationToken cancellationToken)
    {
        var sets = await run.Kubernetes.ValidatorsAsync(cancellationToken);
        var behind = run
            .Wanted.ActiveNodes.Where(node => sets.WantedOn(node).Any(set => !set.HasReadyPod))
            .Select(node => node.Name)
            .ToList();
        return behind.Count == 0 ? Verdict.Met : Verdict.Waiting($"not ready on {string.Join(", ", behind)}", behind[0]);
    }
}
