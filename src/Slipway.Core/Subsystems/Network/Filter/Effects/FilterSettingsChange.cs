using System.ComponentModel;
using Slipway.Core.Reporting;

namespace Slipway.Core.Filter.Effects;

/// <summary>
/// Changes only the packet filter's settings: each node is sent its live config, with only the agent's file replaced. This does not take
/// the cluster's lock, because it is the emergency fix for a filter that drops too much. A run that started earlier may therefore still
/// apply the previous mode.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class FilterSettingsChange
{
    private readonly Dictionary<string, (NodeObservation Before, Sensitive Config)> _nodes;

    private FilterSettingsChange(Plan plan, Dictionary<string, (NodeObservation Before, Sensitive Config)> nodes)
    {
        Plan = plan;
        _nodes = nodes;
    }

    public Plan Plan { get; }

    /// <summary>False if every node responded and none has a filter.</summary>
    internal bool MayHaveFilters => _nodes.Count > 0 || Plan.Unknown.Count > 0;

    /// <summary>
    /// Prepares the change for the nodes that have a filter in the spec. Returns null if no reachable node has filter settings to change.
    /// </summary>
    public static async Task<FilterSettingsChange?> PrepareAsync(RunContext run, CancellationToken cancellationToken)
    {
        var configs = run.Desired.Configs;
        var guarded = run.Desired.Spec.Nodes.Where(node => FilterSettings.AreIn(configs[node.Name])).ToList();
        var change = await PrepareAsync(
            run,
            guarded,
            (node, seen) => FilterSettings.PutInto(seen.Config!, configs[node.Name]),
            cancellationToken
        );
        return change._nodes.Count == 0 ? null : change;
    }

    /// <param name="change">Builds a node's new config from its live config; returns null if the node has no filter.</param>
    internal static async Task<FilterSettingsChange> PrepareAsync(
        RunContext run,
        IReadOnlyList<NodeSpec> guarded,
        Func<NodeSpec, NodeObservation, Sensitive?> change,
        CancellationToken cancellationToken
    )
    {
        await NodeFacts.For(run).ObserveAsync(guarded, ObservationDepth.Full, cancellationToken);
        return Create(guarded, run.Facts.Snapshot(), change);
    }

    /// <param name="change">Builds a node's new config from its live config; returns null if the node has no filter.</param>
    internal static FilterSettingsChange Create(
        IEnumerable<NodeSpec> guarded,
        ObservedState observed,
        Func<NodeSpec, NodeObservation, Sensitive?> change
    )
    {
        var nodes = new Dictionary<string, (NodeObservation, Sensitive)>(StringComparer.Ordinal);
        var actions = new List<PlannedAction>();
        var unknown = new List<UnknownPart>();
        foreach (var node in guarded)
        {
            var seen = observed.Nodes[node.Name];
            if (seen.Config is null && !seen.IsBlank)
            {
                unknown.Add(new UnknownPart(node.Name, seen.Failure?.Message ?? "cannot read the filter settings from its machine config"));
            }

            // Start from the active config. Starting from the saved config would activate staged changes, or be rejected because they need
            // a reboot.
            if (seen.RunningConfig is not { } live || change(node, seen with { Config = live }) is not { } config)
            {
                continue;
            }

            nodes[node.Name] = (seen, config);
            var start = FilterSettings.FindStart(config, seen);
            if (ConfigDiff.Between(live.Reveal(), config.Reveal()) is { Count: > 0 } changes)
            {
                var unsettled = seen.ActiveConfig is null
                    ? null
                    : "saves the active config: a staged one is discarded, and one on trial stays";
                var consequences = FilterSettings.DescribeSlotChange(config, seen).Concat([start, unsettled]).OfType<string>();
                actions.Add(Action(node, changes) with { Consequences = [.. consequences] });
            }
            else if (start is not null)
            {
                actions.Add(Action(node, []) with { Kind = ActionKind.Execute, Summary = start });
            }
        }

        return new FilterSettingsChange(new Plan(actions, []) { Unknown = unknown }, nodes);
    }

    /// <summary>
    /// Applies the settings to all nodes in parallel and waits for their agents. A failure on one node does not stop the others.
    /// </summary>
    /// <returns>The errors, by node.</returns>
    public async Task<IReadOnlyDictionary<string, string>> SendAsync(RunContext run, CancellationToken cancellationToken)
    {
        var started = run.Clock.Now;
        var errors = await SendAsync(FilterSettingsSender.For(run), cancellationToken);
        run.Log.Report(new RunFinished(errors.Count == 0, run.Effects.Done.Count, started.Age) { Time = run.Clock.Time.GetUtcNow() });
        return errors.ToDictionary(
            error => error.Key,
            error => string.Join("; ", new[] { error.Value.Message, error.Value.Found, error.Value.Hint }.OfType<string>())
        );
    }

    internal Task<IReadOnlyDictionary<string, SlipwayException>> SendAsync(
        FilterSettingsSender sender,
        CancellationToken cancellationToken
    ) => sender.SendAsync(Plan, _nodes, cancellationToken);

    /// <summary>True when the node's filter is in mode off after this change.</summary>
    internal bool LeavesOff(NodeObservation seen) =>
        (_nodes.TryGetValue(seen.Name, out var changed) ? changed.Config : seen.Config) is { } config
        && FilterSettings.ReadMode(config) == FilterMode.Off;

    private static PlannedAction Action(NodeSpec node, IReadOnlyList<ConfigChange> changes) =>
        new()
        {
            Phase = PhaseIds.ForRole(node.Role),
            Target = node.Name,
            Kind = ActionKind.Update,
            Cost = ActionCost.Live,
            Summary = "change the filter's settings",
            Changes = changes,
        };
}
