using Slipway.Core.Failures;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Upgrades;

namespace Slipway.Core.Doctor.Effects;

/// <summary>Whether the plan from here is empty and every node reports that it is ready.</summary>
internal sealed class ConvergedCheck(FactGatherer facts, DesiredState desired, IFacts latest)
{
    public static ConvergedCheck For(RunContext run) => new(DayZero.Gatherer(run), run.Wanted, run.Facts);

    public async Task<Verdict> ObserveAsync(CancellationToken cancellationToken)
    {
        await facts.ObserveAllAsync(cancellationToken);
        return Evaluate();
    }

    /// <summary>For somebody who has just observed everything.</summary>
    public Verdict Evaluate()
    {
        var observed = latest.Snapshot();
        foreach (var node in desired.Spec.Nodes)
        {
            if (observed.Nodes.TryGetValue(node.Name, out var seen))
            {
                // A machine that was swapped under the run is no success, though it may look ready.
                NodeConnector.Identify(node, seen);
            }
        }

        var plan = Planner.Plan(desired, observed);
        if (plan.HasBlockingUnknown)
        {
            var reason = $"unknown: {string.Join("; ", plan.Unknown.Take(3))}";
            var silent = plan
                .Unknown.Select(part => part.Node is { } name ? observed.Nodes.GetValueOrDefault(name) : null)
                .FirstOrDefault(node => node is not null);

            // By now every node has its certificate from the cluster's CA: another one does not pass by waiting.
            return silent?.Failure is { Reason: FailureReason.UntrustedPeer or FailureReason.PermissionDenied } failure
                ? Verdict.Failed(reason, silent.Name, failure.Reason)
                : Verdict.Waiting(reason, silent?.Name, silent?.Failure?.Reason);
        }

        if (plan.ChangesCluster)
        {
            return Verdict.Waiting(
                $"pending: {string.Join("; ", plan.Actions.Take(3).Select(action => $"{action.Target}: {action.Summary}"))}"
            );
        }

        var missing = desired
            .NodesInScope.Select(node => KernelArgumentCheck.Describe(desired.Spec, node, observed.Nodes[node.Name]))
            .OfType<string>()
            .ToList();
        if (missing.Count > 0)
        {
            // All else is done: what an operator asked for and did not get must not pass for success.
            return Verdict.Failed(string.Join("; ", missing));
        }

        var waiting = desired
            .NodesInScope.Select(node => observed.Nodes.GetValueOrDefault(node.Name))
            .OfType<NodeObservation>()
            .Where(node => !(node is { Mode: NodeMode.Configured, Stage: NodeStage.Running, Ready: true }))
            .OrderBy(node => node.Name, StringComparer.Ordinal)
            .ToList();
        return waiting.Count == 0
            ? Verdict.Met
            : Verdict.Waiting(
                string.Join("; ", waiting.Take(3).Select(node => $"{node.Name} is {NodeDescription.Describe(node)}")),
                waiting[0].Name,
                waiting[0].Failure?.Reason
            );
    }
}
