using Slipway.Core.Daemon;
using Slipway.Core.Journal;
using Slipway.Core.Reporting;

namespace Slipway.Core.Operating;

/// <summary>
/// Records an operator's run in the <see cref="DaemonRecord"/>, which puts the daemon on hold (stops its repairs) so that it does not undo
/// the run. The record is written before the first change, so this works even if the run is killed. Writes nothing if the cluster has no
/// such record, and never fails the run.
/// </summary>
/// <param name="isWholeUp">True for a run that applies the spec to the whole cluster. Such a run clears all holds.</param>
internal sealed class DaemonHoldRecorder(
    OperatorRunInfo work,
    bool isWholeUp,
    ICluster kubernetes,
    DesiredState desired,
    StateFolder folder,
    RunLog log,
    TimeProvider time
)
{
    private static readonly TimeSpan s_emergencyTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();

    private Task? _begun;

    private HoldReason Unfinished => HoldReason.Unfinished(work.Command);

    private HoldReason Ran => HoldReason.Ran(work.Command);

    /// <returns>Null for the daemon's own runs, and for operations that do not affect the daemon.</returns>
    public static DaemonHoldRecorder? For(RunContext run, RunPhases phases)
    {
        var isPartialUp = phases.IsUp && run.Desired.Scope is not null;
        var work = isPartialUp ? new OperatorRunInfo("up --node") { LeavesSpec = true } : phases.Work;
        if (run.Options.Supervisor is not null || work is null)
        {
            return null;
        }

        return new(work, isWholeUp: phases.IsUp && !isPartialUp, run.Kubernetes, run.Desired, run.Folder, run.Log, run.Ports.Time);
    }

    /// <summary>
    /// Puts the daemon on hold for an emergency switch. The timeout is short, because the switch may not need Kubernetes.
    /// </summary>
    /// <returns>
    /// A warning if an active run may undo the switch, or if a daemon that makes repairs could not be put on hold; otherwise null.
    /// </returns>
    public async Task<string?> HoldAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(s_emergencyTimeout, time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var hasDaemon = await UpdateAsync(record => record.With(CreateHold(Ran)), linked.Token);
            if (!hasDaemon)
            {
                return null;
            }

            var lease = await kubernetes.LeaseAsync(linked.Token);
            return lease.Holder is { } holder
                ? $"a run of {holder} is active and may undo this switch on one node; check with 'slipway status' when it has ended"
                : null;
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            return desired.Spec.Daemon.Policy == DaemonPolicy.Observe
                ? null
                : "could not hold the daemon; it leaves this switch alone, but goes on with other repairs until 'slipway pause'";
        }
    }

    /// <summary>Records that the run has started. Call this before each effect; only the first call writes.</summary>
    public Task BeginAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _begun ??= TryUpdateAsync(record => WithSpec(BeginToApply(record)).With(CreateHold(Unfinished)), cancellationToken);
            return _begun;
        }
    }

    /// <summary>Records that the run has finished. Call this while the run still holds the cluster lease.</summary>
    /// <param name="reached">The run's final desired state. The spec does not count as applied to its skipped or deferred nodes.</param>
    public Task EndAsync(bool hasChanged, DesiredState reached, CancellationToken cancellationToken) =>
        TryUpdateAsync(record => RecordEnd(record, hasChanged, reached), cancellationToken);

    private DaemonRecord RecordEnd(DaemonRecord record, bool hasChanged, DesiredState reached)
    {
        if (isWholeUp)
        {
            return WithAppliedParts(WithSpec(record), reached) with { Holds = [], Failures = [], Repairs = [] };
        }

        if (work.LeavesSpec && (hasChanged || Unfinished.IsIn(record)))
        {
            return Unfinished.RemoveFrom(record).With(CreateHold(Ran));
        }

        record = Unfinished.RemoveFrom(WithSpec(record));
        foreach (var command in work.Undoes)
        {
            record = HoldReason.Ran(command).RemoveFrom(record);
        }

        return record;
    }

    private DaemonRecord WithAppliedParts(DaemonRecord record, DesiredState reached)
    {
        var skipped = reached.LeftOut.Select(node => node.Name).Concat(reached.Deferral?.Nodes ?? []).ToHashSet();
        var parts = new Dictionary<string, string>();
        foreach (var (part, checksum) in SpecParts.Hash(desired))
        {
            var applied = skipped.Contains(part) ? record.FindApplied(part) : checksum;
            if (applied is not null)
            {
                parts[part] = applied;
            }
        }

        return record.WithApplied(parts);
    }

    /// <summary>Marks the parts of the spec that this run is about to change.</summary>
    private DaemonRecord BeginToApply(DaemonRecord record)
    {
        if (work.AppliesSpec)
        {
            return record.BeginToApply(SpecParts.Hash(desired));
        }

        if (work.LeavesSpec && desired.Scope is not null)
        {
            // This run changes some nodes in a way that the daemon's spec does not describe, so that spec must stop counting as applied to
            // them.
            return record.BeginToApply(SpecParts.Hash(desired), only: desired.Concerns);
        }

        return record;
    }

    /// <summary>Records the checksum of the operator's spec, which puts the daemon on hold until it has the same spec.</summary>
    private DaemonRecord WithSpec(DaemonRecord record)
    {
        if (!work.AppliesSpec)
        {
            return record;
        }

        var hold = CreateHold(HoldReason.AppliedOtherSpec(work.Command));
        var applied = new AppliedSpec(SpecChecksum.ForAll(desired), folder.Location, hold);
        return record with { Applied = applied, LastApplied = applied };
    }

    private async Task TryUpdateAsync(Func<DaemonRecord, DaemonRecord> change, CancellationToken cancellationToken)
    {
        try
        {
            await UpdateAsync(change, cancellationToken);
        }
        catch (SlipwayException error) when (!cancellationToken.IsCancellationRequested)
        {
            if (desired.Spec.Daemon.Policy != DaemonPolicy.Observe)
            {
                log.Notice(
                    $"could not tell the daemon of this run; 'slipway pause' keeps it from undoing it: {error.Message}",
                    warning: true
                );
            }
        }
    }

    /// <returns>False when there is no record.</returns>
    private async Task<bool> UpdateAsync(Func<DaemonRecord, DaemonRecord> change, CancellationToken cancellationToken)
    {
        var records = new DaemonRecords(kubernetes);
        if (await records.FindAsync(cancellationToken) is null)
        {
            return false;
        }

        await records.UpdateAsync(record => change(SpecChecksum.Migrate(record, desired)), cancellationToken);
        return true;
    }

    private DaemonHold CreateHold(HoldReason reason) => reason.CreateHold(time.GetUtcNow());
}
