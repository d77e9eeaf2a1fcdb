namespace Slipway.Core.Daemon;

/// <summary>What the daemon learns from its runs: when to try again, and when to stop.</summary>
internal static class RepairHistory
{
    private const int MaxRepeats = 3;

    private const int MaxSpecs = 50;

    /// <summary>Keeps the record small after an upgrade of many nodes.</summary>
    private const int MaxSettings = 8;

    /// <summary>The waits after the first and the second failure. The third stops the action.</summary>
    private static readonly TimeSpan[] s_backoff = [TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(5)];

    private static readonly TimeSpan s_repeatTime = TimeSpan.FromHours(6);

    public static bool IsAbout(this RepairFailure failure, PlannedAction action) =>
        failure.Phase == action.Phase && failure.Target == action.Target;

    /// <summary>The daemon has a new spec, which may be the answer to a refusal.</summary>
    /// <param name="folder">Where its runs lie. A spec that was applied from there was an earlier state of its own file.</param>
    public static DaemonRecord Adopt(DaemonRecord record, string checksum, string folder) =>
        record.Spec == checksum
            ? record
            : record with
            {
                Spec = checksum,
                FormerSpecs = [.. record.FormerSpecs.Append(record.Spec).OfType<string>().Except([checksum]).TakeLast(MaxSpecs)],
                Applied = record.Applied?.Folder == folder ? null : record.Applied,
                Failures = [.. record.Failures.Where(failure => failure.HasBegun)],
                Repairs = [],
            };

    /// <param name="plan">Of a check that saw the whole cluster.</param>
    public static DaemonRecord Review(DaemonRecord record, Plan plan, DateTimeOffset now)
    {
        var repairs = record.Repairs.Where(repair => now - repair.Time < s_repeatTime).ToList();
        var failures = record
            .Failures.Select(failure =>
                plan.Unknown.Any(part => part.Node == failure.Target)
                || plan.Actions.Any(action =>
                    (failure.IsAbout(action) && !(failure.IsRisky && action.HasFailedBefore))
                    || (action.Cost == ActionCost.Install && action.Target == failure.Target)
                )
                    ? failure
                    : Settle(failure)
            )
            .OfType<RepairFailure>();
        var flapping =
            from action in plan.Actions
            let again = Note(action, now, int.MaxValue)
            where
                repairs.Count(repair => IsRepeatedBy(repair, again)) >= MaxRepeats
                && !record.Failures.Any(failure => failure.IsAbout(action))
            let message = $"repaired {MaxRepeats} times in {s_repeatTime.TotalHours:0} h, and it differs again: something else changes it"
            select Describe(action, message, now) with
            {
                HasBegun = true,
            };
        return record with { Repairs = repairs, Failures = [.. failures, .. flapping] };
    }

    public static DaemonRecord Succeed(DaemonRecord record, IReadOnlyList<PlannedAction> done, DateTimeOffset now) =>
        record with
        {
            Failures = [.. record.Failures.Where(failure => !done.Any(failure.IsAbout))],
            Repairs = [.. record.Repairs, .. done.Select(action => Note(action, now, MaxSettings))],
        };

    public static DaemonRecord Fail(DaemonRecord record, PlannedAction action, bool hasBegun, string message, DateTimeOffset now)
    {
        var count = (record.Failures.FirstOrDefault(failure => failure.IsAbout(action))?.Count ?? 0) + 1;
        var failed = Describe(action, message, now) with
        {
            Count = count,
            NextTry = count <= s_backoff.Length ? now + s_backoff[count - 1] : null,
            HasBegun = hasBegun,
            IsRisky = hasBegun && (RepairRules.Disturbs(action) || action.Phase == PhaseIds.ControlPlanes),
        };
        return record with { Failures = [.. record.Failures.Where(failure => !failure.IsAbout(action)), failed] };
    }

    /// <summary>
    /// The action is no longer pending, or its image was tried. If it failed and yet took effect, the next try would do the same harm.
    /// </summary>
    private static RepairFailure? Settle(RepairFailure failure) => failure.IsRisky ? failure with { NextTry = null } : null;

    private static RepairFailure Describe(PlannedAction action, string message, DateTimeOffset now) =>
        new()
        {
            Phase = action.Phase,
            Target = action.Target,
            Summary = action.Summary,
            Message = message,
            Last = now,
        };

    private static DoneRepair Note(PlannedAction action, DateTimeOffset now, int mostSettings) =>
        new($"{action.Phase} {action.Target}", now)
        {
            Settings = [.. action.Changes.Take(mostSettings).Select(change => SpecChecksum.Hash([change.Document, change.Path]))],
        };

    /// <summary>One shared setting is enough: a repair may have made only part of a config's changes.</summary>
    private static bool IsRepeatedBy(DoneRepair repair, DoneRepair again) =>
        repair.Id == again.Id && (again.Settings.Count == 0 || repair.Settings.Intersect(again.Settings).Any());
}
