using Slipway.Core.Operating;

namespace Slipway.Core.Daemon;

/// <content>Decides from one check of the cluster whether a run is due.</content>
public sealed partial class Repairer
{
    /// <summary>Publishes the actions that the daemon may not perform now, and returns the run that it may start.</summary>
    /// <returns>Null when nothing is due.</returns>
    private async Task<DueRun?> DecideAsync(RunContext check, ClusterStatus seen, bool leads, CancellationToken cancellationToken)
    {
        var desired = check.Desired;
        var observed = check.Facts.Snapshot();
        var now = time.GetUtcNow();
        var debounce = SpecDebounce.Follow(_debounce, SpecChecksum.ForWhole(desired), now);
        _debounce = debounce;
        if (desired.Spec.Daemon.Policy == DaemonPolicy.Observe)
        {
            // Forget the tracked spec. An observing daemon does not read the daemon record, so it would not learn that an operator has
            // applied another spec.
            _inForce.Forget();
            _spec = null;
            Publish(new RepairState());
            return null;
        }

        var review = new Review(desired, seen.Pending, observed, TrackSpec(desired), debounce, now)
        {
            Gap = RepairBlocks.FindGap(desired, seen.Pending, observed),
            Record = new DaemonRecord { Pause = State.Pause, Failures = State.Failures },
        };
        review = await LoadRecordAsync(check, review, seen.ApiReady, leads, cancellationToken);

        var blank = await ReviewBlankAsync(check, review, leads, cancellationToken);
        if (blank.Due is { } reinstall)
        {
            return DecideReinstall(review, blank, reinstall);
        }

        if (review.Blocked is { } reason)
        {
            Publish(blank.Into(DescribeBlocked(review, reason)));
            return null;
        }

        return DecideRepair(review, blank);
    }

    private DaemonSpecTracker TrackSpec(DesiredState desired)
    {
        var checksum = SpecChecksum.ForAll(desired);
        if (_spec?.Checksum != checksum)
        {
            _spec = new DaemonSpecTracker(checksum, isEdited: _spec is not null);
        }

        return _spec;
    }

    /// <summary>Reads and reconciles the daemon's record. Only the leader writes it back. An error blocks all repairs.</summary>
    private async Task<Review> LoadRecordAsync(
        RunContext check,
        Review review,
        bool isApiReady,
        bool leads,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var records = DaemonRecords.For(check);
            if (!isApiReady)
            {
                return review;
            }

            var location = check.Folder.Location;
            if (leads)
            {
                var updated = await records.UpdateAsync(record => Reconcile(record, review, location), cancellationToken);
                return review with { Record = updated };
            }

            var stored = await records.FindAsync(cancellationToken) ?? new DaemonRecord();
            return review with { Record = Reconcile(stored, review, location) };
        }
        catch (SlipwayException error) when (!cancellationToken.IsCancellationRequested)
        {
            return review with { Gap = review.Gap ?? error.Message };
        }
    }

    /// <summary>Updates the stored record with this daemon's spec and with the results of the check.</summary>
    /// <param name="location">The path of this daemon's state directory.</param>
    private DaemonRecord Reconcile(DaemonRecord record, Review review, string location)
    {
        var checksum = review.Spec.Checksum;
        record = SpecChecksum.Migrate(record, review.Desired);
        record = review.Spec.HoldIfOutdated(record, review.Now);
        if (record.Applied?.Checksum == checksum)
        {
            // The daemon now has the spec that an operator applied.
            record = RepairHistory.Adopt(record with { Applied = null }, checksum, location);
        }

        if (review.Debounce.IsOver(record, review.Now))
        {
            record = RepairHistory.Adopt(record with { Rested = review.Debounce.Checksum }, checksum, location);
        }

        if (review.Gap is not null || RepairBlocks.FindHold(record with { Pause = null }, checksum) is not null)
        {
            return record;
        }

        // Record the applied parts of the spec even while the daemon is paused or waits for a new spec to settle. Someone may edit the
        // cluster by hand before the next check.
        record = _inForce.Learn(record, review.Desired, review.Pending);
        var isActive = record.Spec == checksum && record.Pause is null;
        return isActive ? RepairHistory.Review(record, review.Pending, review.Now) : record;
    }

    private DueRun? DecideReinstall(Review review, ReinstallScheduler blank, Reinstall.Prepared reinstall)
    {
        var isCoolingDown = review.Now < _cooldownEnds;
        Publish(blank.Into(review.CreateState() with { NextTry = isCoolingDown ? _cooldownEnds : null }));
        return isCoolingDown ? null : new DueRun(Propose(reinstall), reinstall);
    }

    private DueRun? DecideRepair(Review review, ReinstallScheduler blank)
    {
        var process = new DaemonProcess(_inForce, Hold, CanHandOver);
        var choice = new RepairChoice(review.Desired, review.Observed, review.Pending, review.Record, review.Now, process);
        var isCoolingDown = choice.IsDue && review.Now < _cooldownEnds;
        var state = review.CreateState() with
        {
            Held = choice.Held,
            NeedsHandOver = choice.NeedsHandOver,
            NextTry = isCoolingDown ? _cooldownEnds : choice.NextTry,
        };
        Publish(blank.Into(state));
        return choice.IsDue && !isCoolingDown ? new DueRun(Propose(choice), Reinstall: null, choice.AppliesSpec) : null;
    }

    private static RepairState DescribeBlocked(Review review, string reason)
    {
        var kind = review.OperatorHold is null ? HeldKind.Waiting : HeldKind.Operator;
        var held = review.Pending.Actions.Where(action => action.Phase != PhaseIds.Access);
        var isDebouncing = review.UnsettledSpec is not null && review.Now < review.Debounce.Ends;
        return review.CreateState() with
        {
            Blocked = reason,
            Held = [.. held.Select(action => new HeldRepair(action.Target, action.Summary, kind, reason))],
            NextTry = isDebouncing ? review.Debounce.Ends : null,
        };
    }

    private static Proposal Propose(RepairChoice choice)
    {
        var phases = new RunPhases([.. UpPhases.Phases.Where(phase => choice.Needs(phase.Id))]) { IsUp = true };
        return new Proposal(choice.Plan, phases) { Desired = choice.Desired };
    }

    /// <param name="Reinstall">The reinstall to perform; null if the run is a repair.</param>
    /// <param name="AppliesSpec">True if the run starts or continues to apply a new spec.</param>
    private sealed record DueRun(Proposal Proposal, Reinstall.Prepared? Reinstall, bool AppliesSpec = false);

    /// <summary>The inputs of one decision.</summary>
    private sealed record Review(
        DesiredState Desired,
        Plan Pending,
        ObservedState Observed,
        DaemonSpecTracker Spec,
        SpecDebounce Debounce,
        DateTimeOffset Now
    )
    {
        /// <summary>
        /// The daemon record from the cluster. If it could not be read, a record with only the last known pause and failures.
        /// </summary>
        public required DaemonRecord Record { get; init; }

        /// <summary>Why too little is known about the cluster to act; null if enough is known.</summary>
        public required string? Gap { get; init; }

        public string? OperatorHold => RepairBlocks.FindHold(Record, Spec.Checksum);

        public string? UnsettledSpec =>
            Record.Spec == Spec.Checksum && Debounce.IsOver(Record, Now) ? null : "the spec is new, and may still be being written";

        /// <summary>Why the daemon must not change anything; null if it may.</summary>
        public string? Blocked => OperatorHold ?? Gap ?? UnsettledSpec;

        public RepairState CreateState() =>
            new()
            {
                Policy = Desired.Spec.Daemon.Policy,
                Pause = Record.Pause,
                Failures = Record.Failures,
            };
    }
}
