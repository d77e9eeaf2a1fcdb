using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Operating;

/// <summary>The operations 'slipway validator stop', 'start', 'run' and 'empty'.</summary>
internal static class WorkOperations
{
    /// <exception cref="SlipwayException">The work is refused.</exception>
    private delegate Task<IReadOnlyList<WorkStep>> StepPlanner(RunContext run, IReadOnlyList<WorkTarget> targets, CancellationToken token);

    public static Operation Stop(IReadOnlyList<NodeSpec> nodes) =>
        Create(PhaseIds.ValidatorStop, "Stop validators", nodes, (run, targets, token) => ValidatorStop.For(run).PlanAsync(targets, token));

    public static Operation Start(IReadOnlyList<NodeSpec> nodes) =>
        Create(PhaseIds.ValidatorStart, "Start validators", nodes, (run, targets, token) =>
            ValidatorStart.For(run).PlanAsync(targets, token)
        );

    /// <param name="print">Called with each line of the program's output.</param>
    public static Operation Run(NodeSpec node, IReadOnlyList<string> command, Action<string> print) =>
        Create(PhaseIds.ValidatorRun, "Run the program", [node], (run, targets, _) =>
            Task.FromResult<IReadOnlyList<WorkStep>>([DiskWork.For(run).PlanRun(targets[0], command, print)])
        );

    public static Operation Empty(IReadOnlyList<NodeSpec> nodes) =>
        Create(PhaseIds.ValidatorEmpty, "Empty the disks", nodes, (run, targets, _) =>
            Task.FromResult<IReadOnlyList<WorkStep>>([.. targets.Select(DiskWork.For(run).PlanEmpty)])
        );

    /// <summary>Finds the validator of each node. If all nodes of the spec are named, nodes without a validator are skipped.</summary>
    public static async Task<IReadOnlyList<WorkTarget>> FindTargetsAsync(
        RunContext run,
        IReadOnlyList<NodeSpec> nodes,
        CancellationToken cancellationToken
    )
    {
        await KubernetesFacts.For(run).RequireAsync(cancellationToken);
        var sets = (await run.Kubernetes.ValidatorsAsync(cancellationToken)).ToLookup(set => set.Node);
        var isAll = nodes.Count == run.Desired.Spec.Nodes.Count && nodes.Any(node => sets.Contains(node.Name));
        List<WorkTarget> targets = [];
        foreach (var node in nodes.Where(node => !isAll || sets.Contains(node.Name)))
        {
            var set = ChooseSet(node, [.. sets[node.Name]]);
            var pod = await run.Kubernetes.FindPodAsync(set.PodId, cancellationToken);
            var work = await run.Kubernetes.FindPodAsync(WorkPod.IdOf(set), cancellationToken);
            targets.Add(new(node, run.Facts.Cluster.NodeFor(node), set, pod, work));
        }

        return targets;
    }

    private static StatefulSetView ChooseSet(NodeSpec node, List<StatefulSetView> own)
    {
        if (own is [var only])
        {
            return only;
        }

        throw new SlipwayException(FailureReason.BadInput, $"cannot find the validator of {node.Name}")
        {
            Node = node.Name,
            Expected = "one StatefulSet of a validator",
            Found = own.Count == 0 ? "none" : string.Join(", ", own.Select(set => set.Id)),
            Hint = own.Count == 0 ? "'slipway up' creates the validators of the spec" : "delete the one that you do not need",
        };
    }

    private static Operation Create(string phase, string title, IReadOnlyList<NodeSpec> nodes, StepPlanner planner)
    {
        return async (readOnly, cancellationToken) =>
        {
            List<PlannedAction> actions = [.. (await PlanAsync(readOnly, cancellationToken)).Select(step => step.Action)];
            var phases = new RunPhases(
                new PhaseDefinition(
                    phase,
                    title,
                    (_, _) => actions,
                    run => new StepsPhase(KubernetesFacts.For(run), run.Effects, token => PlanAsync(run, token))
                )
            );
            return new Proposal(new Plan(phases.Plan(readOnly.Wanted, readOnly.Facts.Snapshot()), []), phases)
            {
                Unchanged = $"Nothing to do: already {(phase == PhaseIds.ValidatorStop ? "stopped" : "started")}.",
            };
        };

        async Task<IReadOnlyList<WorkStep>> PlanAsync(RunContext run, CancellationToken token) =>
            await planner(run, await FindTargetsAsync(run, nodes, token), token);
    }

    private sealed class StepsPhase(
        KubernetesFacts api,
        EffectRecorder effects,
        Func<CancellationToken, Task<IReadOnlyList<WorkStep>>> plan
    ) : Phase
    {
        public override Task ObserveAsync(CancellationToken cancellationToken) =>
            api.AwaitAsync(_ => Task.CompletedTask, cancellationToken);

        public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
        {
            // Plan again under the cluster's lease. Another operator may have started the validator while the plan awaited approval.
            var steps = await plan(cancellationToken);
            var current = steps.Select(step => (step.Action.Target, step.Action.Intent));
            var approved = actions.Select(action => (action.Target, action.Intent));
            if (!current.SequenceEqual(approved))
            {
                throw new SlipwayException(FailureReason.NotApproved, "the validators have changed since the plan was made")
                {
                    Hint = "run the same command again to see the new plan",
                };
            }

            foreach (var (action, step) in actions.Zip(steps))
            {
                await effects.EffectAsync(action, () => step.Act(cancellationToken));
            }

            foreach (var step in steps)
            {
                await step.AwaitResult(cancellationToken);
            }
        }
    }
}

/// <summary>One action of a plan, with the code that executes it.</summary>
internal sealed record WorkStep(PlannedAction Action, Func<CancellationToken, Task> Act)
{
    /// <summary>Runs after all steps, so that the nodes of a pair stop or start concurrently.</summary>
    public Func<CancellationToken, Task> AwaitResult { get; init; } = _ => Task.CompletedTask;
}

/// <summary>The Kubernetes objects of a node's validator. A missing object is null.</summary>
/// <param name="Work">The validator's <see cref="WorkPod"/>.</param>
internal sealed record WorkTarget(NodeSpec Node, KubernetesNode? Seen, StatefulSetView Set, PodView? Pod, PodView? Work)
{
    public string Name => Node.Name;

    public bool IsStopped => Set.IsStoppedOnPurpose;

    public SlipwayException Refuse(string reason, NextStep step) =>
        new(FailureReason.Unsafe, $"the validator of {Name} was left as it is: {reason}") { Node = Name, Step = step };

    public void ThrowIfWorkedOn()
    {
        if (WorkPod.IsActive(Work))
        {
            throw Refuse(
                "a program still works on its disks",
                $"wait for its end with 'slipway validator logs {Name} --follow', or end it with 'slipway validator stop {Name}'"
            );
        }
    }
}
