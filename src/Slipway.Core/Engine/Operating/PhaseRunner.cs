using System.Text.Json;
using Slipway.Core.Identity;
using Slipway.Core.Journal;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Timing;

namespace Slipway.Core.Operating;

/// <summary>
/// Carries a run through its phases: observe, plan, apply, verify. Actions follow from what is desired and
/// what is seen, so the same call continues a run that was cut off, and does nothing on a cluster that is as wanted.
/// </summary>
internal sealed class PhaseRunner(RunContext run, RunPhases phases)
{
    private readonly List<PhaseReport> _phases = [];

    /// <exception cref="SlipwayException">The run ended before its end; the journal says where, and another run goes on.</exception>
    public async Task<RunReport> RunAsync(CancellationToken cancellationToken)
    {
        var started = run.Ports.Time.GetUtcNow();
        var clock = run.Clock.Now;
        run.Log.Report(new RunStarted(run.Wanted.Spec.Name, run.Wanted.ActiveNodes.Count, run.Journal.Folder) { Time = started });
        try
        {
            if (phases.IsUp)
            {
                // A repair that gave way is no 'up' that an operator has to finish.
                if (run.Options.Supervisor is null)
                {
                    run.Journal.Note(JournalReporter.Up, true);
                }

                FormerFiles.Continue(run);
            }

            var daemon = DaemonNotice.For(run, phases);
            // Without the lease there is no Kubernetes yet, or only files on this machine change.
            run.Effects.BeforeEach = () =>
                daemon is not null && run.Lock.IsHeld ? daemon.BeginAsync(cancellationToken) : Task.CompletedTask;
            phases.Begin?.Invoke(run.Effects);
            for (var i = 0; i < phases.All.Count; i++)
            {
                await PhaseAsync(phases.All[i], i + 1, cancellationToken);
            }

            ForgetWipes();
            await (daemon?.EndAsync(hasChanged: !run.Effects.Done.IsEmpty, run.Wanted, cancellationToken) ?? Task.CompletedTask);
            ThrowIfLeftOut();
        }
        catch (Exception error)
        {
            var ended = Explain(error, cancellationToken);
            run.Log.Report(new RunFinished(false, run.Effects.Done.Count, clock.Age, ended.Message) { Time = run.Ports.Time.GetUtcNow() });
            if (ReferenceEquals(ended, error))
            {
                throw;
            }

            throw ended;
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

    /// <summary>
    /// Nodes that an interrupted run had wiped are back, whichever run did the rest: from now on they can be wiped again.
    /// </summary>
    private void ForgetWipes()
    {
        var wiped = phases.Verifies ? new ResetFile(run.Folder).FindUnfinished(run.Ports.Time.GetUtcNow()) : new HashSet<string>();
        foreach (var name in wiped.Where(name => run.Facts.Nodes.GetValueOrDefault(name) is { Mode: NodeMode.Configured }))
        {
            new ResetFile(run.Folder).Note(name, wiped: null);
        }
    }

    private void ThrowIfLeftOut()
    {
        if (run.Wanted.Deferral is { } deferral)
        {
            throw new SlipwayException(deferral.Reason, $"{deferral}; the other nodes that answer are done")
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

    private async Task PhaseAsync(PhaseDefinition phase, int number, CancellationToken cancellationToken)
    {
        var started = run.Clock.Now;
        var before = run.Effects.Done.Count;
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
            var carrier = phase.Create(run);
            var actions = await PlanAsync(phase, carrier, cancellationToken);
            if (!run.IsRescue && new Plan(actions, []).ChangesCluster && await run.Lock.AcquireAsync(cancellationToken))
            {
                // Another run may have done some of it before it gave the lock back.
                actions = await PlanAsync(phase, carrier, cancellationToken);
            }

            ThrowIfDaemonMustWait(actions);
            foreach (var action in actions)
            {
                // Before the first of them: a phase is not left half done for the sake of one node.
                run.Effects.ThrowIfNotApproved(action);
            }

            await carrier.ApplyAsync(actions, cancellationToken);
            using var waits = run.Effects.UntilStopped(cancellationToken);
            var poller = new ConditionPoller(run.Log, run.Ports.Time, run.Options, run.Services);
            for (var verification = carrier.Verify(); verification is not null; verification = verification.Then)
            {
                await poller.WaitAsync(phase.Id, verification.Conditions, verification.Timeout, waits.Token);
            }

            Finish(phase, actions.Count > 0 ? PhaseOutcome.Changed : PhaseOutcome.Unchanged, actions.Count, started, null);
        }
        catch (Exception error)
        {
            Finish(phase, PhaseOutcome.Failed, run.Effects.Done.Count - before, started, EffectRecorder.Describe(error));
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

    /// <summary>An operator may go on without the lease, to bring the API back. The daemon may not.</summary>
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

    private async Task<IReadOnlyList<PlannedAction>> PlanAsync(PhaseDefinition phase, Phase carrier, CancellationToken cancellationToken)
    {
        await carrier.ObserveAsync(cancellationToken);
        return phase.Plan(run.Wanted, run.Facts.Snapshot());
    }

    private void Finish(PhaseDefinition phase, PhaseOutcome outcome, int effects, Moment started, string? message)
    {
        var elapsed = started.Age;
        _phases.Add(new PhaseReport(phase.Id, phase.Title, outcome, effects, elapsed));
        run.Log.Report(new PhaseFinished(phase.Id, outcome, elapsed, message) { Time = run.Ports.Time.GetUtcNow() });
    }

    private Exception Explain(Exception error, CancellationToken cancellationToken) =>
        // A call that is cut off may throw an error of its own.
        cancellationToken.IsCancellationRequested && error is (OperationCanceledException or SlipwayException)
            ? new SlipwayException(
                FailureReason.Interrupted,
                $"interrupted after {Changes(run.Effects.Done.Count)}; run the same command to continue",
                error
            )
            {
                Phase = _phases.LastOrDefault()?.Phase,
            }
        : error is OperationCanceledException && run.Options.Supervisor?.Reason is { } reason
            ? new SlipwayException(FailureReason.Interrupted, $"stopped after {Changes(run.Effects.Done.Count)}: {reason}", error)
        : error;

    internal RunReport Report(DateTimeOffset started, TimeSpan elapsed)
    {
        var left = phases.Remaining?.Invoke(run.Wanted, run.Facts.Snapshot()) ?? new Plan([], []);
        return new RunReport
        {
            Cluster = run.Wanted.Spec.Name,
            Started = started,
            Elapsed = elapsed,
            Phases = _phases,
            Done = [.. run.Effects.Done],
            Nodes = [.. run.Wanted.ActiveNodes.Select(DescribeNode)],
            Kubeconfig = run.Folder.Kubeconfig,
            Talosconfig = run.Folder.Talosconfig,
            JournalFolder = run.Journal.Folder,
            Simulated = SimulationWatch.IsSimulated,
            Warnings =
            [
                .. left.Warnings,
                .. left.Unknown.Select(part => $"unknown: {part}"),
                .. left.Leftovers,
                .. left.Edits.Select(edit => $"edited outside helm: {edit.Document}").Distinct(),
            ],
        };
    }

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

    private static string Changes(int count) => count == 1 ? "1 change" : $"{count} changes";
}
