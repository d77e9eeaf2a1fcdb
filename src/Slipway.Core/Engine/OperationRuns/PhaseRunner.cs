using System.Text.Json;
using Slipway.Core.Filter;
using Slipway.Core.Identity;
using Slipway.Core.Journal;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Timing;

namespace Slipway.Core.Operating;

/// <summary>
/// Executes the phases of a run. Each phase observes, plans, applies and verifies. Actions are derived from the desired and the observed
/// state, so running again resumes an interrupted run, and changes nothing in a cluster that matches its spec.
/// </summary>
internal sealed class PhaseRunner(RunContext run, RunPhases phases)
{
    private readonly List<PhaseReport> _reports = [];

    /// <exception cref="SlipwayException">The run failed or was interrupted. The journal records where; run again to resume.</exception>
    public async Task<RunReport> RunAsync(CancellationToken cancellationToken)
    {
        var started = run.Ports.Time.GetUtcNow();
        var clock = run.Clock.Now;
        run.Log.Report(new RunStarted(run.Wanted.Spec.Name, run.Wanted.ActiveNodes.Count, run.Journal.Folder) { Time = started });
        try
        {
            await RunAllPhasesAsync(cancellationToken);
        }
        catch (Exception error)
        {
            var explained = ExplainInterruption(error, cancellationToken);
            run.Log.Report(
                new RunFinished(false, run.Effects.Done.Count, clock.Age, explained.Message) { Time = run.Ports.Time.GetUtcNow() }
            );
            if (ReferenceEquals(explained, error))
            {
                throw;
            }

            throw explained;
        }
        finally
        {
            await run.Installs.StopAsync();
            await run.Lock.DisposeAsync();
        }

        var report = Report(started, clock.Age);
        run.Journal.Keep(JournalReader.ReportFile, JsonSerializer.Serialize(report, RunJson.Default.RunReport));
        run.Log.Report(new RunFinished(true, run.Effects.Done.Count, report.Elapsed) { Time = run.Ports.Time.GetUtcNow() });
        return report;
    }

    /// <summary>Runs the phases in order, and records the start and end of an operator's run for the daemon.</summary>
    private async Task RunAllPhasesAsync(CancellationToken cancellationToken)
    {
        if (phases.IsUp)
        {
            // Do not mark the daemon's repairs as runs of 'up', so that an interrupted repair is not reported as an unfinished 'up'.
            if (run.Options.Supervisor is null)
            {
                run.Journal.Note(JournalReporter.Up, true);
            }

            FormerFiles.Continue(run);
        }

        var daemon = DaemonHoldRecorder.For(run, phases);
        var history = phases.IsUp || phases.Work?.AppliesSpec == true ? SpecHistoryStore.For(run) : null;
        var appliesAll = phases.IsUp && (run.Desired.Scope is null || run.Options.Supervisor is not null);
        run.Effects.BeforeEach = async () =>
        {
            // Record the run in the cluster only while it holds the lease. Without the lease, it either cannot reach Kubernetes or changes
            // only local files.
            if (run.Lock.IsHeld)
            {
                await (daemon?.BeginAsync(cancellationToken) ?? Task.CompletedTask);
                await (history?.RecordAsync(changesCluster: true, appliesAll, cancellationToken) ?? Task.CompletedTask);
            }
        };
        phases.Begin?.Invoke(run.Effects);
        for (var i = 0; i < phases.All.Count; i++)
        {
            await RunPhaseAsync(phases.All[i], i + 1, cancellationToken);
        }

        if (phases.Verifies)
        {
            ClearCompletedWipes();
        }

        if (daemon is not null)
        {
            await daemon.EndAsync(hasChanged: !run.Effects.Done.IsEmpty, run.Wanted, cancellationToken);
        }

        if (history is not null && run.Facts.Cluster.ApiReady)
        {
            var hasChangedCluster = run.Effects.Done.Any(action => action.TargetKind != TargetKind.File);
            await history.RecordAsync(hasChangedCluster, appliesAll, cancellationToken);
        }

        ThrowIfNodesWereSkipped();
    }

    /// <summary>
    /// Clears the wipe record of each node that an earlier run wiped or powered off, and that has since been reinstalled. A later command
    /// can then wipe the node again.
    /// </summary>
    private void ClearCompletedWipes()
    {
        var resets = new ResetFile(run.Folder);
        foreach (var name in resets.FindUnfinished(run.Ports.Time.GetUtcNow()).Union(resets.FindPoweredOff().Keys))
        {
            if (run.Facts.Nodes.GetValueOrDefault(name) is { Mode: NodeMode.Configured })
            {
                resets.Note(name, wiped: null);
            }
        }
    }

    private void ThrowIfNodesWereSkipped()
    {
        if (run.Wanted.Deferral is { } deferral)
        {
            throw new SlipwayException(deferral.Reason, $"{deferral}; the other reachable nodes are done")
            {
                Phase = PhaseIds.Connect,
                Step = deferral.Step,
            };
        }

        if (run.Skipped is { } skipped)
        {
            throw skipped;
        }
    }

    private async Task RunPhaseAsync(PhaseDefinition phase, int number, CancellationToken cancellationToken)
    {
        var started = run.Clock.Now;
        var effectsBefore = run.Effects.Done.Count;
        run.Log.Report(
            new PhaseStarted(phase.Id, phase.Title, number, phases.All.Count)
            {
                Time = run.Ports.Time.GetUtcNow(),
                OnlyWaits = phase.Planner is null,
            }
        );
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            run.Log.Phase = phase.Id;
            var executor = phase.Create(run);
            var actions = await PlanAndAuthorizeAsync(phase, executor, cancellationToken);
            await executor.ApplyAsync(actions, cancellationToken);
            await VerifyAsync(phase, executor, cancellationToken);
            ReportPhaseEnd(phase, actions.Count > 0 ? PhaseOutcome.Changed : PhaseOutcome.Unchanged, actions.Count, started, error: null);
        }
        catch (Exception error)
        {
            ReportPhaseEnd(phase, PhaseOutcome.Failed, run.Effects.Done.Count - effectsBefore, started, error);
            if (error is SlipwayException failure)
            {
                failure.Phase ??= phase.Id;
                if (failure.Reason == FailureReason.TimedOut && !cancellationToken.IsCancellationRequested)
                {
                    throw await run.Services.ExplainAsync(failure, cancellationToken);
                }
            }

            throw;
        }
    }

    /// <summary>Plans a phase, acquires the cluster lease if needed, and throws unless every action may run now.</summary>
    private async Task<IReadOnlyList<PlannedAction>> PlanAndAuthorizeAsync(
        PhaseDefinition phase,
        Phase executor,
        CancellationToken cancellationToken
    )
    {
        var actions = await PlanAsync(phase, executor, cancellationToken);
        if (!run.IsRescue && new Plan(actions, []).ChangesCluster && await run.Lock.AcquireAsync(cancellationToken))
        {
            // Plan again: the previous holder of the lease may have made some of these changes.
            actions = await PlanAsync(phase, executor, cancellationToken);
        }

        ThrowIfDaemonMustWait(actions);
        foreach (var action in actions)
        {
            // Check all actions before the first one starts, so that one refused action does not leave the phase half done.
            run.Effects.ThrowIfNotApproved(action);
        }

        return actions;
    }

    private async Task VerifyAsync(PhaseDefinition phase, Phase executor, CancellationToken cancellationToken)
    {
        using var waits = run.Effects.UntilStopped(cancellationToken);
        var poller = new ConditionPoller(run.Log, run.Ports.Time, run.Options, run.Services);
        for (var verification = executor.Verify(); verification is not null; verification = verification.Then)
        {
            await poller.WaitAsync(phase.Id, verification.Conditions, verification.Timeout, waits.Token);
        }
    }

    /// <summary>
    /// Throws if a daemon's run was asked to stop or does not hold the cluster lease. An operator's run may proceed without the lease,
    /// because its change may be what restores the Kubernetes API.
    /// </summary>
    private void ThrowIfDaemonMustWait(IReadOnlyList<PlannedAction> actions)
    {
        if (run.Options.Supervisor is not { } supervisor || !new Plan(actions, []).ChangesCluster)
        {
            return;
        }

        supervisor.Stopping.ThrowIfCancellationRequested();
        if (!run.Lock.IsHeld)
        {
            throw new SlipwayException(FailureReason.Unsafe, "could not take the lease slipway in kube-system") { IsBusy = true };
        }
    }

    private async Task<IReadOnlyList<PlannedAction>> PlanAsync(PhaseDefinition phase, Phase executor, CancellationToken cancellationToken)
    {
        await executor.ObserveAsync(cancellationToken);
        return phase.Plan(run.Wanted, run.Facts.Snapshot());
    }

    private void ReportPhaseEnd(PhaseDefinition phase, PhaseOutcome outcome, int effects, Moment started, Exception? error)
    {
        var elapsed = started.Age;
        _reports.Add(new PhaseReport(phase.Id, phase.Title, outcome, effects, elapsed));
        run.Log.Report(
            new PhaseFinished(phase.Id, outcome, elapsed, error is null ? null : EffectRecorder.Describe(error))
            {
                Time = run.Ports.Time.GetUtcNow(),
                IsPlannedStop = error is SlipwayException { IsPlannedStop: true },
            }
        );
    }

    /// <summary>Converts a cancellation into an error that says how far the run got. Returns any other error unchanged.</summary>
    private Exception ExplainInterruption(Exception error, CancellationToken cancellationToken)
    {
        var changes = run.Effects.Done.Count == 1 ? "1 change" : $"{run.Effects.Done.Count} changes";
        if (run.Effects.Unfinished.LastOrDefault() is { } unfinished)
        {
            changes += $" and during another ({unfinished.Target}: {unfinished.Summary})";
        }

        // A cancelled call may throw its own error instead of OperationCanceledException.
        if (cancellationToken.IsCancellationRequested && error is (OperationCanceledException or SlipwayException))
        {
            return new SlipwayException(FailureReason.Interrupted, $"interrupted after {changes}; run the same command to continue", error)
            {
                Phase = _reports.LastOrDefault()?.Phase,
            };
        }

        if (error is OperationCanceledException && run.Options.Supervisor?.Reason is { } reason)
        {
            return new SlipwayException(FailureReason.Interrupted, $"stopped after {changes}: {reason}", error);
        }

        return error;
    }

    internal RunReport Report(DateTimeOffset started, TimeSpan elapsed)
    {
        var remaining = phases.Remaining?.Invoke(run.Wanted, run.Facts.Snapshot()) ?? new Plan([], []);
        return new RunReport
        {
            Cluster = run.Wanted.Spec.Name,
            Started = started,
            Elapsed = elapsed,
            Phases = _reports,
            Done = [.. run.Effects.Done],
            Nodes = [.. run.Wanted.ActiveNodes.Select(DescribeNode)],
            Kubeconfig = run.Folder.Kubeconfig,
            Talosconfig = run.Folder.Talosconfig,
            JournalFolder = run.Journal.Folder,
            Simulated = SimulationWatch.IsSimulated,
            Warnings = ListWarnings(remaining),
            Filters = FilterProtection.DecideAll(run.Wanted.Spec, run.Wanted.NodesInScope, run.Facts.Nodes),
        };
    }

    private static List<string> ListWarnings(Plan plan) =>
        [
            .. plan.Warnings,
            .. plan.Unknown.Select(part => $"unknown: {part}"),
            .. plan.Leftovers,
            .. plan.Edits.Select(edit => $"edited outside helm: {edit.Document}").Distinct(),
        ];

    internal static NodeReport Row(NodeSpec node, NodeObservation? seen) =>
        new(
            node.Name,
            node.Address,
            NodeIdentityCheck.TalosName(node.Role),
            seen?.Talos?.ToString(),
            seen is null ? "not contacted" : NodeDescription.Brief(seen)
        );

    private NodeReport DescribeNode(NodeSpec node)
    {
        var seen = run.Facts.Nodes.GetValueOrDefault(node.Name);
        var row = Row(node, seen);
        var isStale = seen?.Mode == NodeMode.Configured && run.Facts.Cluster.StaleMembers.Contains(node.Name);
        return isStale ? row with { State = NodeDescription.StaleMember } : row;
    }
}
