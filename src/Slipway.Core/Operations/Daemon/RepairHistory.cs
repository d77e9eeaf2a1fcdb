namespace Slipway.Core.Daemon;

/// <summary>Records the results of the daemon's runs, and decides when to retry an action and when to stop.</summary>
internal static class RepairHistory
{
    private const int MaxRepeats = 3;

    private const int MaxSpecs = 50;

    /// <summary>The maximum number of settings recorded per repair. It keeps the record small after an upgrade of many nodes.</summary>
    private const int MaxSettings = 8;

    /// <summary>The delays after the first and the second failure. After a third failure, the action is not retried.</summary>
    private static readonly TimeSpan[] s_backoff = [TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(5)];

    private static readonly TimeSpan s_repeatTime = TimeSpan.FromHours(6);

    public static bool IsAbout(this RepairFailure failure, PlannedAction action) =>
        failure.Phase == action.Phase && failure.Target == action.Target;

    /// <summary>Records a new spec. Forgets the failures of actions that never started, because the new spec may fix their cause.</summary>
    /// <param name="folder">
    /// The daemon's state directory. If an operator applied a spec from this same directory, it was an earlier version of the daemon's
    /// spec, so the daemon stops waiting for that spec.
    /// </param>
    public static DaemonRecord Adopt(DaemonRecord record, string checksum, string folder)
    {
        if (record.Spec == checksum)
        {
            return record;
        }

        return record with
        {
            Spec = checksum,
            FormerSpecs = [.. record.FormerSpecs.Append(record.Spec).OfType<string>().Except([checksum]).TakeLast(MaxSpecs)],
            Applied = record.Applied?.Folder == folder ? null : record.Applied,
            Failures = [.. record.Failures.Where(failure => failure.HasBegun)],
            Repairs = [],
        };
    }

    /// <summary>Resolves the failures whose actions are no longer pending, and stops the repairs that keep being undone.</summary>
    /// <param name="plan">The plan of a check that observed the whole cluster.</param>
    public static DaemonRecord Review(DaemonRecord record, Plan plan, DateTimeOffset now)
    {
        var repairs = record.Repairs.Where(repair => now - repair.Time < s_repeatTime).ToList();
        var failures = record
            .Failures.Select(failure => IsStillOpen(failure, plan) ? failure : Settle(failure))
            .OfType<RepairFailure>()
            .ToList();
        foreach (var action in plan.Actions)
        {
            var again = CreateEntry(action, now, int.MaxValue);
            var isFlapping = repairs.Count(repair => IsRepeatedBy(repair, again)) >= MaxRepeats;
            if (isFlapping && !record.Failures.Any(failure => failure.IsAbout(action)))
            {
                var message =
                    $"repaired {MaxRepeats} times in {s_repeatTime.TotalHours:0} h, and it differs again: something else changes it";
                failures.Add(CreateFailure(action, message, now) with { HasBegun = true });
            }
        }

        return record with
        {
            Repairs = repairs,
            Failures = failures,
        };
    }

    public static DaemonRecord Succeed(DaemonRecord record, IReadOnlyList<PlannedAction> done, DateTimeOffset now) =>
        record with
        {
            Failures = [.. record.Failures.Where(failure => !done.Any(failure.IsAbout))],
            Repairs = [.. record.Repairs, .. done.Select(action => CreateEntry(action, now, MaxSettings))],
        };

    public static DaemonRecord Fail(DaemonRecord record, PlannedAction action, bool hasBegun, string message, DateTimeOffset now)
    {
        var count = (record.Failures.FirstOrDefault(failure => failure.IsAbout(action))?.Count ?? 0) + 1;
        var failed = CreateFailure(action, message, now) with
        {
            Count = count,
            NextTry = count <= s_backoff.Length ? now + s_backoff[count - 1] : null,
            HasBegun = hasBegun,
            IsRisky = hasBegun && (RepairRules.Disturbs(action) || action.Phase == PhaseIds.ControlPlanes),
        };
        return record with { Failures = [.. record.Failures.Where(failure => !failure.IsAbout(action)), failed] };
    }

    /// <summary>
    /// True if the failed action may still be pending: its node is unknown or blank, or the plan can retry the action. A risky upgrade is
    /// not retried with an image that has already failed on the node.
    /// </summary>
    private static bool IsStillOpen(RepairFailure failure, Plan plan)
    {
        var isNodeUnknown = plan.Unknown.Any(part => part.Node == failure.Target);
        var isNodeBlank = plan.Actions.Any(action => action.Cost == ActionCost.Install && action.Target == failure.Target);
        var canBeRetried = plan.Actions.Any(action => failure.IsAbout(action) && !(failure.IsRisky && action.HasFailedBefore));
        return isNodeUnknown || isNodeBlank || canBeRetried;
    }

    /// <summary>
    /// Resolves a failure whose action is no longer pending or cannot be retried. Returns null to forget the failure, unless the action was
    /// risky. A risky action may have left its target broken, so its failure is kept and the daemon stops retrying.
    /// </summary>
    private static RepairFailure? Settle(RepairFailure failure) => failure.IsRisky ? failure with { NextTry = null } : null;

    private static RepairFailure CreateFailure(PlannedAction action, string message, DateTimeOffset now) =>
        new()
        {
            Phase = action.Phase,
            Target = action.Target,
            Summary = action.Summary,
            Message = message,
            Last = now,
        };

    private static DoneRepair CreateEntry(PlannedAction action, DateTimeOffset now, int maxSettings) =>
        new($"{action.Phase} {action.Target}", now)
        {
            Settings = [.. action.Changes.Take(maxSettings).Select(change => SpecChecksum.Hash([change.Document, change.Path]))],
        };

    /// <summary>
    /// True if the second repair repeats the first. They need only one setting in common, because a repair may have made only part of a
    /// config's changes.
    /// </summary>
    private static bool IsRepeatedBy(DoneRepair repair, DoneRepair again) =>
        repair.Id == again.Id && (again.Settings.Count == 0 || repair.Settings.Intersect(again.Settings).Any());
}
