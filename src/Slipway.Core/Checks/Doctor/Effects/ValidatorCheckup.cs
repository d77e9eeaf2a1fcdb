using Slipway.Core.Doctor.Checks;
using Slipway.Core.Etcd;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Doctor.Effects;

/// <summary>Adds the validator check results to the nodes' results.</summary>
internal static class ValidatorCheckup
{
    public static async Task<DoctorReport> AddAsync(RunContext run, DoctorReport report, CancellationToken cancellationToken)
    {
        if (EtcdBootstrap.HasHappened(run.Desired.Spec, run.Facts.Snapshot()) == false)
        {
            return report;
        }

        // Skip blank machines, which have no validator yet, and unreachable nodes, which already have a result that says so.
        var nodes = await InParallel.SelectAsync(
            [.. run.Desired.Spec.Nodes.Where(node => report.Nodes.Any(checkup => checkup.Node == node.Name && checkup.Talos is not null))],
            async (node, token) =>
                (
                    Node: node,
                    Seen: run.Facts.Nodes.GetValueOrDefault(node.Name)
                        ?? await run.Ports.Fleet.Node(node).ObserveAsync(ObservationDepth.Stage, token)
                ),
            cancellationToken
        );
        if (nodes.Where(pair => pair.Seen.Mode == NodeMode.Configured).Select(pair => pair.Node).ToList() is not { Count: > 0 } running)
        {
            return report;
        }

        return Add(report, await ValidatorSurvey.AskAsync(run, running, cancellationToken), _ => false);
    }

    /// <param name="isExplained">Returns true if the overall verdict already explains why a validator does not work.</param>
    public static DoctorReport Add(DoctorReport report, IEnumerable<ValidatorReport> validators, Func<ValidatorReport, bool> isExplained)
    {
        var lines = (
            from validator in validators
            from line in ValidatorChecks.Evaluate(validator)
            let isState = line
                is { Check: "validator.state" or "validator.identity", Outcome: CheckOutcome.Fail }
                    or { Outcome: CheckOutcome.Unknown }
            select (validator.Node, Line: line with { IsExplained = isState && isExplained(validator) })
        ).ToLookup(one => one.Node, one => one.Line);
        return report with { Nodes = [.. report.Nodes.Select(node => node with { Checks = [.. node.Checks, .. lines[node.Node]] })] };
    }
}
