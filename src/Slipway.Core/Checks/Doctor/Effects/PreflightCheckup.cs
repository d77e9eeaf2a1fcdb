using Slipway.Core.Doctor.Checks;
using Slipway.Core.Reporting;

namespace Slipway.Core.Doctor.Effects;

/// <summary>
/// Runs the doctor's checks that apply before a change. Most use facts that the run already has. Nodes whose profile has a CPU layout are
/// also queried for their CPUs, as far as their mode and Talos version allow.
/// </summary>
internal sealed class PreflightCheckup(ITalosFleet fleet, DesiredState desired, FactStore latest, RunLog log) : IPreflightCheck
{
    public static PreflightCheckup For(RunContext run) => new(run.Ports.Fleet, run.Wanted, run.Facts, run.Log);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var nodes = desired
            .ActiveNodes.Select(node => (Node: node, Seen: latest.Nodes.GetValueOrDefault(node.Name)))
            .Where(pair => pair.Seen is { Mode: not NodeMode.Unreachable })
            .Select(pair => (pair.Node, pair.Seen!))
            .ToList();
        latest.Blank.UnionWith(nodes.Where(pair => pair.Item2.Mode == NodeMode.Maintenance).Select(pair => pair.Node.Name));
        var endsRun = NodeChecks.All.ToDictionary(check => check.Id, check => check.EndsRun);
        var failed = new List<(string Node, CheckLine Line)>();
        foreach (var checkup in await Checkup.RunAsync(fleet, desired, nodes, CheckStages.BeforeChange, cancellationToken))
        {
            foreach (
                var line in checkup.Checks.Where(line => line.Outcome is CheckOutcome.Warn or CheckOutcome.Fail or CheckOutcome.Unknown)
            )
            {
                log.Notice($"{checkup.Node}: {line}", warning: true);

                // In a run that is limited to selected steps, such as a repair, ignore a failed XDP driver check unless the run installs
                // that node.
                var isBeside = desired.Steps is not null && line.Check == DriverChecks.Xdp.Id && !latest.IsInstalledNow(checkup.Node);

                // If a node has become unreachable, the phase that needs it reports the failure.
                if (line.Outcome == CheckOutcome.Fail && endsRun.GetValueOrDefault(line.Check) && !isBeside)
                {
                    failed.Add((checkup.Node, line));
                }
            }
        }

        if (failed.Count > 0)
        {
            var first = failed[0];
            var lines = failed
                .GroupBy(found => $"{found.Line}", found => found.Node)
                .Select(same => $"{string.Join(", ", same)}: {same.Key}");
            throw new SlipwayException(
                FailureReason.Preflight,
                $"{failed.Count} preflight {(failed.Count == 1 ? "check" : "checks")} failed: " + string.Join("; ", lines)
            )
            {
                Node = first.Node,
                Expected = first.Line.Expected,
                Found = first.Line.Got,
                Step = first.Line.Step,
            };
        }
    }
}
