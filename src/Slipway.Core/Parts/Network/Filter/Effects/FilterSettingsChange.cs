using System.ComponentModel;
using Slipway.Core.Reporting;

namespace Slipway.Core.Filter.Effects;

/// <summary>
/// Sends nodes the filter's settings and nothing else: a node gets its own live config back, in which only the agent's file is another.
/// As the way out of a filter that drops too much, this needs no lock. A run that began before may then still send the former mode.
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

    /// <summary>False when every node answered, and none has a filter.</summary>
    internal bool MayHaveFilters => _nodes.Count > 0 || Plan.Unknown.Count > 0;

    /// <summary>
    /// Looks at the nodes whose filter the spec wants; null when none that answers has one whose settings could be changed.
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

    /// <param name="change">Makes the new config of a node whose live one was read; null when it has no filter.</param>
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

    /// <param name="change">Makes the new config of a node whose live one was read; null when it has no filter.</param>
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

            // On the saved config, the change would bring a staged one into force, or be refused for the reboot that this needs.
            if ((seen.ActiveConfig ?? seen.Config) is not { } live || change(node, seen with { Config = live }) is not { } config)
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

    /// <summary>Sends them to all nodes at once, and waits for their agents. A node that fails keeps none from the others.</summary>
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
