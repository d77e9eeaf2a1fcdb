using Slipway.Core.Filter;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Identity.Effects;

namespace Slipway.Core.Operating;

/// <summary>
/// Sends the spec's filter settings to the given nodes. An unreachable node fails the run, but only after the other nodes are updated.
/// </summary>
internal sealed class FilterModePhase(
    IReadOnlyList<NodeSpec> nodes,
    NodeFacts facts,
    NodeConnector connector,
    FilterSettingsSender sender,
    DesiredState desired,
    IFacts latest,
    Action<SlipwayException> skip
) : Phase
{
    public static FilterModePhase For(RunContext run, IReadOnlyList<NodeSpec> nodes) =>
        new(nodes, NodeFacts.For(run), NodeConnector.For(run), FilterSettingsSender.For(run), run.Wanted, run.Facts, away =>
            run.Skipped = away
        );

    public static FilterSettingsChange Prepare(IReadOnlyList<NodeSpec> nodes, DesiredState desired, ObservedState observed) =>
        FilterSettingsChange.Create(nodes, observed, (node, seen) =>
            seen.HasFilterExtension
                ? FilterSettings.PutOrAdd(seen.Config!, FilterSettings.Complete(desired.Configs[node.Name], node, seen))
                : null
        );

    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        await facts.ObserveAsync(nodes, ObservationDepth.Full, cancellationToken);
        await connector.ThrowIfAnyIsOtherAsync(nodes, cancellationToken);
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        var change = Prepare(nodes, desired, latest.Snapshot());
        var errors = await change.SendAsync(sender, cancellationToken);
        if (nodes.FirstOrDefault(node => errors.ContainsKey(node.Name)) is { } failed)
        {
            throw errors[failed.Name];
        }

        if (change.Plan.Unknown is [_, ..] away)
        {
            skip(
                new(FailureReason.Unreachable, $"the mode was not sent to {string.Join("; ", away)}")
                {
                    Hint = "the other nodes and the spec have it; run the same command again when the node responds",
                }
            );
        }
    }
}
