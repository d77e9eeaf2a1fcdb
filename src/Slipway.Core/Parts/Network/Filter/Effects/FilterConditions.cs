using System.Collections.Concurrent;
using Slipway.Core.Installers;
using Slipway.Core.Layouts;
using Slipway.Core.Reporting;

namespace Slipway.Core.Filter.Effects;

/// <summary>
/// Verifies that the filter runs where it should: its extension in the image that the node booted, its service up, and by the agent's own
/// report attached to the NICs and in the wanted mode.
/// </summary>
internal sealed class FilterConditions(ITalosFleet fleet, DesiredState desired, RunClock clock)
{
    /// <summary>Nodes that are told by name; beyond that, how many there are.</summary>
    private const int Named = 3;

    public static FilterConditions For(RunContext run) => new(run.Ports.Fleet, run.Wanted, run.Clock);

    /// <summary>Empty when no node shall have the filter.</summary>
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
                // All upgrades are done: waiting brings nothing into an image.
                var image = NodeImage.Select(desired.Spec, node);
                return Verdict.Failed($"{node.Name}: {missing}; it was installed from {image.Name}: {image.Anew}, with the extension") with
                {
                    Node = node.Name,
                };
            }

            var (file, now) = await TimedStatus.ReadAsync(port, detail.Clock?.Local, cancellationToken);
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

            // An old agent without a stake table does all that it can. The run goes on, but does not call the mode active.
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
