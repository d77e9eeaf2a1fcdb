using System.Collections.Concurrent;
using Slipway.Core.Installers;
using Slipway.Core.Layouts;
using Slipway.Core.Reporting;

namespace Slipway.Core.Filter.Effects;

/// <summary>
/// Verifies the packet filter on each node that should run it: the booted image has the extension, the service is running, and the agent
/// reports that the filter is attached to the NICs in the desired mode.
/// </summary>
internal sealed class FilterConditions(ITalosFleet fleet, DesiredState desired, RunClock clock)
{
    /// <summary>
    /// The maximum number of nodes that a message names. With more nodes, the condition's title shows only their count, and its verdict
    /// reports the problems of only this many nodes.
    /// </summary>
    private const int Named = 3;

    public static FilterConditions For(RunContext run) => new(run.Ports.Fleet, run.Wanted, run.Clock);

    /// <summary>Creates the condition that verifies the filter on the nodes; empty if no node should run the filter.</summary>
    public IEnumerable<Condition> Create()
    {
        var guarded = desired.NodesInScope.Where(node => AgentConfigJson.IsWanted(desired.Spec, node)).ToList();
        if (guarded.Count > 0)
        {
            var nodes = guarded.Count > Named ? $"{guarded.Count} nodes" : string.Join(", ", guarded.Select(node => node.Name));
            var mode = desired.Spec.Xdp.Mode.ToString().ToLowerInvariant();
            yield return new Condition($"XDP filter active on {nodes} (mode: {mode})", null, token => CheckAsync(guarded, token));
        }
    }

    private async Task<Verdict> CheckAsync(IReadOnlyList<NodeSpec> guarded, CancellationToken cancellationToken)
    {
        var wrong = new ConcurrentDictionary<string, Verdict>(StringComparer.Ordinal);
        await Parallel.ForEachAsync(guarded, clock.Parallel(cancellationToken), async (node, token) =>
        {
            if (await JudgeAsync(node, token) is { State: not ConditionState.Met } verdict)
            {
                wrong[node.Name] = verdict;
            }
        });
        var told = guarded
            .Where(node => wrong.ContainsKey(node.Name))
            .Select(node => wrong[node.Name])
            .OrderByDescending(verdict => verdict.State == ConditionState.Failed)
            .ThenBy(verdict => verdict.State == ConditionState.Skipped)
            .Take(Named)
            .ToList();
        return told.Count == 0 ? Verdict.Met : told[0] with { Reason = string.Join("; ", told.Select(verdict => verdict.Reason)) };
    }

    private async Task<Verdict> JudgeAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        try
        {
            var port = fleet.Node(node);
            var detail = await port.DetailAsync(cancellationToken);
            if (FilterJudge.ImageProblem(desired.Spec.Xdp.Version, detail.Extensions) is { } missing)
            {
                // Fail immediately: all upgrades are done, so waiting cannot add the extension to the image.
                var image = NodeImage.Select(desired.Spec, node);
                return Verdict.Failed($"{node.Name}: {missing}; it was installed from {image.Name}: {image.Anew}, with the extension") with
                {
                    Node = node.Name,
                };
            }

            var (file, now) = await FilterStatusReading.ReadAsync(port, detail.Clock?.Local, cancellationToken);
            if (
                desired.Spec.Xdp.Mode == FilterMode.Guard
                && file.Text is { } text
                && FilterJudge.AgentTooOld(FilterStatus.Read(text)) is { } tooOld
            )
            {
                return Verdict.Failed($"{node.Name}: {tooOld}") with { Node = node.Name };
            }

            var version = detail.Extensions.First(extension => extension.Name == FilterExtension.Name).Version;
            var problems = FilterJudge.Problems(
                node,
                FilterJudge.ExpectMode(desired.Spec.Xdp, version),
                desired.Spec.Xdp.Version,
                detail.Extensions,
                detail.Services,
                file,
                now ?? clock.Time.GetUtcNow()
            );
            if (problems is [var first, ..])
            {
                return Verdict.Waiting($"{node.Name}: {first}", node.Name) with { Fix = FilterJudge.SuggestRestart(node) };
            }

            // An old agent cannot drop floods unless it has a usable stake table. Report such a node as skipped: the run continues, but
            // does not claim that the desired mode is active. Observe mode drops nothing, so it is not affected.
            var protection = FilterStatus.Read(file.Text!)!.DecideProtection();
            var isHindered = desired.Spec.Xdp.Mode != FilterMode.Observe && protection.NeedsUpgrade;
            return isHindered ? Verdict.Skipped($"{node.Name} is {protection.Label}") : Verdict.Met;
        }
        catch (SlipwayException error)
        {
            return Verdict.Waiting($"{node.Name}: {error.Message}", node.Name, error.Reason);
        }
    }
}
