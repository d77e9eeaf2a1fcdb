using Slipway.Core.Daemon;
using Slipway.Core.Journal;
using Slipway.Core.Reporting;

namespace Slipway.Core.Operating;

/// <summary>
/// Tells the daemon of an operator's run: before its first change, so that a killed run holds the daemon too, and at its end. It writes
/// nothing in a cluster without the daemon's record, and never fails the run.
/// </summary>
/// <param name="isWholeUp">True for a run that takes the whole cluster to its spec, and so ends all holds.</param>
internal sealed class DaemonNotice(
    OperatorWork work,
    bool isWholeUp,
    ICluster kubernetes,
    DesiredState desired,
    StateFolder folder,
    RunLog log,
    TimeProvider time
)
{
    private static readonly TimeSpan s_emergencyTimeout = TimeSpan.FromSeconds(5);

    private readonly Lock _once = new();

    private Task? _begun;

    private string Unfinished => $"'slipway {work.Command}' has not finished";

    private string Ran => RanBy(work.Command);

    /// <returns>Null for the daemon's own runs, and for those that it need not know of.</returns>
    public static DaemonNotice? For(RunContext run, RunPhases phases)
    {
        var isPartialUp = phases.IsUp && run.Desired.Scope is not null;
        return run.Options.Supervisor is null && (isPartialUp ? new("up --node") { LeavesSpec = true } : phases.Work) is { } work
            ? new(work, phases.IsUp && !isPartialUp, run.Kubernetes, run.Desired, run.Folder, run.Log, run.Ports.Time)
            : null;
    }

    /// <summary>For a switch, which must not wait for a Kubernetes API that it may not need.</summary>
    /// <returns>A warning for the operator; null when there is no daemon, or it is held.</returns>
    public async Task<string?> HoldAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(s_emergencyTimeout, time);
        using var brief = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return
                await UpdateAsync(record => record.With(Hold(Ran)), brief.Token)
                && (await kubernetes.LeaseAsync(brief.Token)).Holder is { } holder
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

    /// <summary>Call it before each effect.</summary>
    public Task BeginAsync(CancellationToken cancellationToken)
    {
        lock (_once)
        {
            return _begun ??= TryUpdateAsync(record => WithSpec(BeginToApply(record)).With(Hold(Unfinished)), cancellationToken);
        }
    }

    /// <summary>Call it when the run has done all that it can, and still has the lease.</summary>
    /// <param name="reached">Without the nodes that the run has skipped. The spec does not count as applied to those.</param>
    public Task EndAsync(bool hasChanged, DesiredState reached, CancellationToken cancellationToken) =>
        TryUpdateAsync(
            record =>
                isWholeUp ? WithApplied(WithSpec(record), reached) with { Holds = [], Failures = [], Repairs = [] }
                : work.LeavesSpec && (hasChanged || record.Holds.Any(hold => hold.Reason == Unfinished))
                    ? record.Without(Unfinished).With(Hold(Ran))
                : work.Undoes.Select(RanBy).Aggregate(WithSpec(record).Without(Unfinished), (left, reason) => left.Without(reason)),
            cancellationToken
        );

    private static string RanBy(string command) => $"an operator ran 'slipway {command}'";

    private DaemonRecord WithApplied(DaemonRecord record, DesiredState reached)
    {
        var skipped = reached.LeftOut.Select(node => node.Name).Concat(reached.Deferral?.Nodes ?? []).ToHashSet();
        return record.WithApplied(
            (
                from part in SpecParts.Hash(desired)
                let applied = skipped.Contains(part.Key) ? record.FindApplied(part.Key) : part.Value
                where applied is not null
                select KeyValuePair.Create(part.Key, applied)
            ).ToDictionary()
        );
    }

    /// <summary>A run for some nodes brings them its spec, so the daemon's spec is no longer the last applied one there.</summary>
    private DaemonRecord BeginToApply(DaemonRecord record) =>
        work.AppliesSpec ? record.BeginToApply(SpecParts.Hash(desired))
        : work.LeavesSpec && desired.Scope is not null ? record.BeginToApply(SpecParts.Hash(desired), only: desired.Concerns)
        : record;

    private DaemonRecord WithSpec(DaemonRecord record)
    {
        var hold = Hold($"'slipway {work.Command}' applied a spec that the daemon does not have");
        var applied = work.AppliesSpec ? new AppliedSpec(SpecChecksum.ForAll(desired), folder.Location, hold) : null;
        return applied is null ? record : record with { Applied = applied, LastApplied = applied };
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
                log.Notice($"could not tell the daemon of this run; 'slipway pause' keeps it from undoing it: {error.Message}", true);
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

        await records.UpdateAsync(change, cancellationToken);
        return true;
    }

    private DaemonHold Hold(string reason) => new(reason, DaemonRecords.User, time.GetUtcNow());
}
