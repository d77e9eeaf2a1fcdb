using Slipway.Core.Doctor;

namespace Slipway.Core.Registration.Effects;

/// <summary>
/// Sets the workers' taints with admin credentials. Runs before Cilium is installed, so that in a new cluster no pod is on these nodes yet.
/// </summary>
internal sealed class TaintsPhase(
    KubernetesFacts facts,
    ICluster kubernetes,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunClock clock
) : Phase
{
    private readonly List<NodeSpec> _changed = [];

    public static TaintsPhase For(RunContext run) =>
        new(KubernetesFacts.For(run), run.Kubernetes, run.Wanted, run.Facts, run.Effects, run.Clock);

    /// <summary>Waits until the workers that need taints are registered. From Talos 1.14 on, they register with their taints.</summary>
    public override Task ObserveAsync(CancellationToken cancellationToken)
    {
        var tainted = desired
            .ActiveWorkers.Where(node => desired.Concerns(node.Name) && TaintPlanner.FindWanted(desired, node).Count > 0)
            .ToList();
        return tainted.Count == 0 && latest.Cluster.Nodes is not null
            ? Task.CompletedTask
            : clock.WaitUntilAsync(
                "the workers that get taints are registered in Kubernetes",
                clock.Options.ReadyTimeout,
                async token =>
                {
                    await facts.AwaitAsync(_ => Task.CompletedTask, token);
                    return tainted.Find(node => latest.Cluster.NodeFor(node) is null)?.Name;
                },
                name => new SlipwayException(FailureReason.TimedOut, $"{name} has not registered in Kubernetes")
                {
                    Node = name,
                    Expected = "a Node that can be given its taints",
                    Found = $"none within {DurationText.Format(clock.Options.ReadyTimeout)}",
                    Hint = $"read 'slipway logs kubelet {name}', then run the same command to continue",
                },
                cancellationToken
            );
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            var node = desired.Spec.Nodes.First(node => node.Name == action.Target);
            var name = latest.Cluster.NodeFor(node)?.Name ?? node.Name;
            var taints = TaintPlanner.FindWanted(desired, node);
            await effects.EffectAsync(action, () =>
                facts.AwaitAsync(token => kubernetes.SetTaintsAsync(name, taints, token), cancellationToken)
            );
            _changed.Add(node);
        }
    }

    /// <summary>
    /// Waits until the tainted workers have their labels, because network policies select validators by label. Kubernetes rejects Talos'
    /// label update until the taints are set, and Talos retries about once a minute.
    /// </summary>
    public override Verification Verify() =>
        _changed.Count == 0
            ? Verification.None
            : new([new Condition("Talos has set the labels of the tainted workers", null, CheckLabelsAsync)], clock.Options.ReadyTimeout);

    private async Task<Verdict> CheckLabelsAsync(CancellationToken cancellationToken)
    {
        await facts.ObserveAsync(cancellationToken);
        var missing =
            from node in _changed
            from label in NodeIntentReader.Read(desired.Configs[node.Name].Reveal()).Labels.Keys
            where latest.Cluster.NodeFor(node)?.Labels.ContainsKey(label) != true
            select Verdict.Waiting(latest.Cluster.Gaps.Kubernetes ?? $"{node.Name} lacks the label {label}", node.Name);
        return missing.FirstOrDefault(Verdict.Met);
    }
}
