using System.ComponentModel;
using Slipway.Core.Filter;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Journal;

namespace Slipway.Core.Operating;

/// <summary>
/// Implements 'slipway xdp mode observe' and 'off', for when the XDP filter drops wanted traffic. Both need only the Talos API: they
/// reapply each node's current config and change only the filter's settings.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ObserveSwitch
{
    internal const string Unchanged = "No changes to the filter's settings; other settings were not checked.";

    private static readonly TimeSpan s_recordTimeout = TimeSpan.FromSeconds(5);

    private readonly OperationRunner _runner;
    private readonly SpecSource? _source;
    private readonly FilterSettingsChange _change;
    private readonly FilterMode _mode;
    private readonly IFacts _seen;

    private ObserveSwitch(OperationRunner runner, SpecSource? source, FilterSettingsChange change, FilterMode mode, IFacts seen)
    {
        _runner = runner;
        _source = source;
        _change = change;
        _mode = mode;
        _seen = seen;
    }

    internal string ModeName => _mode.ToString().ToLowerInvariant();

    /// <summary>False if every node responded and no node has a filter.</summary>
    public bool MayHaveFilters => _change.MayHaveFilters;

    public Proposal Proposal =>
        new(_change.Plan, new RunPhases { Work = MayHaveFilters ? new(FilterModeOperation.FormatCommand(_mode)) : null })
        {
            Unchanged = MayHaveFilters ? Unchanged : "No node has a filter that is on.",
        };

    /// <summary>
    /// Prepares the switch to observe mode for the validator nodes, or for all nodes if the spec has errors and the validator nodes are
    /// unknown.
    /// </summary>
    /// <param name="source">Null if the cluster has no spec.</param>
    public static async Task<ObserveSwitch> PrepareAsync(OperationRunner runner, SpecSource? source, CancellationToken cancellationToken)
    {
        var spec = source is null ? null : SpecReader.Read(source.File, source.Text).Spec;
        var validators = spec?.Nodes.Where(ValidatorNodes.Contains).Select(node => node.Name).ToHashSet();
        var nodes = runner.Desired.Spec.Nodes.Where(node => validators?.Contains(node.Name) != false).ToList();
        var readOnly = runner.ReadOnlyContext();
        var change = await FilterSettingsChange.PrepareAsync(
            readOnly,
            nodes,
            // An agent may keep dropping packets after its settings were removed from the config. There is then no mode to change, so the
            // agent is switched off.
            (node, seen) =>
                FilterSettings.Observing(seen.Config!)
                ?? (seen.FilterAgent is { MayDrop: true } ? FilterSettings.SwitchOff(seen.Config!, node) : null),
            cancellationToken
        );
        return new ObserveSwitch(runner, source, change, FilterMode.Observe, readOnly.Facts);
    }

    /// <summary>Prepares the switch to 'off' for all nodes, because an agent runs on every node whose image has the extension.</summary>
    internal static async Task<ObserveSwitch> PrepareOffAsync(
        OperationRunner runner,
        SpecSource? source,
        CancellationToken cancellationToken
    )
    {
        var readOnly = runner.ReadOnlyContext();
        var change = await FilterSettingsChange.PrepareAsync(
            readOnly,
            runner.Desired.Spec.Nodes,
            (node, seen) =>
                seen.HasFilterExtension || FilterSettings.AreIn(seen.Config!) ? FilterSettings.SwitchOff(seen.Config!, node) : null,
            cancellationToken
        );
        return new ObserveSwitch(runner, source, change, FilterMode.Off, readOnly.Facts);
    }

    /// <summary>Asks for approval and changes the nodes. Afterwards it writes the mode to the spec, if it can.</summary>
    public async Task<ObservingFilters> RunAsync(CancellationToken cancellationToken) => (await SwitchAsync(cancellationToken)).Filters;

    /// <inheritdoc cref="RunAsync"/>
    internal async Task<(ObservingFilters Filters, RunReport Report)> SwitchAsync(CancellationToken cancellationToken)
    {
        var (problems, report) = await _runner.RunUnlockedAsync(Proposal, run => SendAsync(run, cancellationToken), cancellationToken);
        var off = _seen.Nodes.Values.Where(_change.LeavesOff).Select(node => node.Name).Order(StringComparer.Ordinal).ToList();
        if (_mode == FilterMode.Observe && off.Count > 0)
        {
            _runner.Warn($"the filter is off on {string.Join(", ", off)}, and does not observe: 'slipway up' switches it on");
        }

        if (RunLock.IsHeld(_runner.Folder))
        {
            _runner.Warn("another run is active and may restore the old mode; run this command again when that run has ended");
        }

        var filters = new ObservingFilters(
            [.. _change.Plan.Actions.Select(action => action.Target).Where(node => !problems.ContainsKey(node))],
            [.. _change.Plan.Unknown.Select(part => part.ToString()), .. problems.Select(problem => $"{problem.Key}: {problem.Value}")]
        );
        return (filters, report);
    }

    private async Task<(IReadOnlyDictionary<string, string>, RunReport)> SendAsync(RunContext run, CancellationToken cancellationToken)
    {
        var date = run.Clock.Time.GetUtcNow();
        var started = run.Clock.Now;
        IReadOnlyDictionary<string, string> problems;
        try
        {
            problems = await _change.SendAsync(run, cancellationToken);
        }
        finally
        {
            // Write the spec even if the wait for an agent is interrupted. Otherwise the next run would restore the old mode.
            if (MayHaveFilters)
            {
                WriteSpec();
            }
        }

        if (MayHaveFilters)
        {
            await RecordAsync(run, cancellationToken);
        }

        var report = new PhaseRunner(run, Proposal.Phases).Report(date, started.Age);
        return (
            problems,
            report with
            {
                Nodes = [.. run.Wanted.ActiveNodes.Select(node => PhaseRunner.Row(node, _seen.Nodes.GetValueOrDefault(node.Name)))],
            }
        );
    }

    private void WriteSpec()
    {
        if (_source is null)
        {
            _runner.Warn($"your spec or config patches still have the old mode; applying them again ends mode {ModeName}");
            return;
        }

        try
        {
            FilterModeOperation.Edit(_source, _mode).Write();
        }
        catch (Exception error) when (error is SlipwayException or BadInputException)
        {
            _runner.Warn(
                $"the spec still has the old mode, which the next 'slipway up' would restore; write 'mode: {ModeName}' there: "
                    + error.Message
            );
        }
    }

    /// <summary>Records the switch in the cluster, so that an operator whose spec has the old mode gets a warning.</summary>
    private async Task RecordAsync(RunContext run, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(s_recordTimeout, run.Ports.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await SpecHistoryStore.For(run).RecordFilterSwitchAsync(ModeName, linked.Token);
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            _runner.Warn("could not record this switch in Kubernetes; tell the other operators, because their 'slipway up' would undo it");
        }
    }
}

/// <param name="Nodes">Nodes that got the new mode, and whose agents report it.</param>
/// <param name="Problems">Errors of the other nodes.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ObservingFilters(IReadOnlyList<string> Nodes, IReadOnlyList<string> Problems);
