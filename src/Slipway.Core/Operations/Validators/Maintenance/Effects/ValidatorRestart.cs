using System.ComponentModel;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Operating;

/// <summary>
/// Implements 'slipway validator restart': deletes validator pods one at a time, with the same safety checks as a reboot.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ValidatorRestart
{
    public const string Phase = PhaseIds.ValidatorRestart;

    /// <param name="mustHave">True to fail if a node has no validator; false to skip such nodes.</param>
    public static Operation Create(IReadOnlyList<NodeSpec> nodes, bool mustHave) =>
        async (readOnly, cancellationToken) =>
        {
            await KubernetesFacts.For(readOnly).ObserveAsync(cancellationToken);
            if (readOnly.Facts.Cluster.Gaps.Kubernetes is { } gap)
            {
                throw new SlipwayException(FailureReason.Unreachable, "no validator was restarted: the Kubernetes API does not respond")
                {
                    Found = gap,
                    Hint = "'slipway status' shows the control planes",
                };
            }

            var sets = await readOnly.Kubernetes.ValidatorsAsync(cancellationToken);
            List<(NodeSpec Node, StatefulSetView Set)> validators =
            [
                .. nodes.Where(node => mustHave || sets.WantedOn(node).Any()).Select(node => (node, FindSet(node, sets))),
            ];
            var phases = new RunPhases(
                new PhaseDefinition(
                    PhaseIds.ValidatorRestart,
                    "Restart validators",
                    (_, _) => [.. validators.Select(pair => PlanRestart(pair.Node, pair.Set.PodId, readOnly.Options.Drain.RestartWindow))],
                    run => ValidatorRestartPhase.For(run, isAsked: true)
                )
            )
            {
                Work = new("validator restart"),
            };
            var successors = NextPodCheck.For(readOnly);
            var refusals = await InParallel.SelectAsync(
                validators,
                (pair, token) => successors.FindRefusalAsync(pair.Node, StartMoment.Now, token),
                cancellationToken
            );
            var observed = SpareFacts.AddPairs(readOnly.Facts.Snapshot(), readOnly.Wanted.Spec, sets);
            return new Proposal(new Plan(phases.Plan(readOnly.Wanted, observed), []), phases)
            {
                Unchanged = "No validator to restart.",
                Refusal = refusals.FirstOrDefault(refusal => refusal is not null),
            };
        };

    private static StatefulSetView FindSet(NodeSpec node, IReadOnlyList<StatefulSetView> sets)
    {
        var own = sets.WantedOn(node).ToList();
        if (own.Count == 1)
        {
            return own[0];
        }

        throw new SlipwayException(FailureReason.BadInput, $"cannot find the validator of {node.Name}")
        {
            Node = node.Name,
            Expected = "one StatefulSet from 'slipway validator manifest' that is not scaled to 0",
            Found = own.Count == 0 ? "none" : string.Join(", ", own.Select(set => set.Id)),
            Hint = sets.Any(set => set.Node == node.Name && set.IsStoppedOnPurpose)
                ? $"{StopMarks.Reason}; {StopMarks.StartHint(node.Name)}"
                : "'slipway validator status' lists the validators",
        };
    }

    private static PlannedAction PlanRestart(NodeSpec node, ManifestId pod, RestartWindowOptions window) =>
        PlannedAction.Execute(node.Name, $"restart its validator: delete the pod {pod.Namespace}/{pod.Name}") with
        {
            Consequences =
            [
                window.Skip
                    ? "it stops at once, and may miss leader slots"
                    : $"it stops when it has no leader slots for {window.MinIdleTime.TotalMinutes:0.#} min",
                "it restarts with the current settings of its StatefulSet; unless a spare takes over, voting stops until it has caught up",
            ],
        };
}
