using System.ComponentModel;
using Slipway.Core.Reporting;

namespace Slipway.Core.Running;

/// <summary>The result of any judgement: a condition of a run, a check of <c>doctor</c>, a criterion of <c>verify</c>.</summary>
/// <param name="Reason">What was found, or why nothing was, in the words that an operator needs; null for a condition that is met.</param>
/// <param name="Node">The node that holds up a condition of the whole cluster, by its name in the spec.</param>
/// <param name="Cause">Why that node does not answer us; of what failed, what to call it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Verdict(ConditionState State, string? Reason, string? Node = null, FailureReason? Cause = null)
{
    public static Verdict Met { get; } = new(Outcome.Passed, null);

    /// <summary>The outcome as a run reports it. A run goes on after a warning, and waits for what is unknown.</summary>
    public ConditionState State
    {
        get =>
            Outcome switch
            {
                Outcome.Passed or Outcome.Warning => ConditionState.Met,
                Outcome.Skipped or Outcome.NotApplicable => ConditionState.Skipped,
                Outcome.Failed => ConditionState.Failed,
                _ => ConditionState.Waiting,
            };
        init => Outcome = ToOutcome(value);
    }

    internal Outcome Outcome { get; private init; } = ToOutcome(State);

    internal string? Expected { get; init; }

    /// <summary>Suggested fix; null when nothing is to be done.</summary>
    internal string? Fix
    {
        get => Step?.ToString();
        init => Step = NextStep.FromText(value);
    }

    /// <summary>The <see cref="Fix"/> as a value. It has no options if the fix is only text.</summary>
    internal NextStep? Step { get; init; }

    /// <summary>The item judged: a link, a sysctl, a service; null when there is only one.</summary>
    internal string? Subject { get; init; }

    /// <summary>How many of what <see cref="Reason"/> names. It differs between nodes that are otherwise alike.</summary>
    internal double? Amount { get; init; }

    /// <summary>The items that were counted, each with its reason.</summary>
    internal IReadOnlyList<string>? Details { get; init; }

    private Verdict(Outcome outcome, string? reason)
        : this(ConditionState.Waiting, reason) => Outcome = outcome;

    public static Verdict Waiting(string reason, string? node = null, FailureReason? cause = null) =>
        new(ConditionState.Waiting, reason, node, cause);

    /// <summary>Waiting longer cannot help.</summary>
    public static Verdict Failed(string reason, string? node = null, FailureReason cause = FailureReason.Rejected) =>
        new(ConditionState.Failed, reason, node, cause);

    public static Verdict From(bool met, string reason) => met ? Met : Waiting(reason);

    internal static Verdict Pass(string found) => new(Outcome.Passed, found);

    internal static Verdict Pass(string expected, string found, string? subject = null) =>
        Pass(found) with
        {
            Expected = expected,
            Subject = subject,
        };

    /// <param name="unit">The unit, as printed after the number.</param>
    internal static Verdict Counted(double amount, string unit) => Pass(unit) with { Amount = amount };

    internal static Verdict Warn(string expected, string found, string? fix, string? subject = null) =>
        PassIf(false, expected, found, fix, subject, Outcome.Warning);

    internal static Verdict Fail(string found, string fix) => new(Outcome.Failed, found) { Fix = fix };

    internal static Verdict Fail(string expected, string found, string? fix, string? subject = null) =>
        PassIf(false, expected, found, fix, subject);

    internal static Verdict FailWithStep(string expected, string found, NextStep step) =>
        new(Outcome.Failed, found) { Expected = expected, Step = step };

    internal static Verdict PassIf(bool good, string found, string fix) => good ? Pass(found) : Fail(found, fix);

    internal static Verdict PassIf(
        bool good,
        string expected,
        string found,
        string? fix,
        string? subject = null,
        Outcome otherwise = Outcome.Failed
    ) =>
        good
            ? Pass(expected, found, subject)
            : new(otherwise, found)
            {
                Expected = expected,
                Fix = fix,
                Subject = subject,
            };

    internal static Verdict Unknown(string? reason, string? subject = null, string? fix = null) =>
        new(Outcome.Unknown, reason) { Subject = subject, Fix = fix };

    internal static Verdict Skipped(string reason) => new(Outcome.Skipped, reason);

    internal static Verdict NotApplicable(string reason, string? subject = null) =>
        new(Outcome.NotApplicable, reason) { Subject = subject };

    private static Outcome ToOutcome(ConditionState state) =>
        state switch
        {
            ConditionState.Met => Outcome.Passed,
            ConditionState.Skipped => Outcome.Skipped,
            ConditionState.Failed => Outcome.Failed,
            _ => Outcome.Waiting,
        };
}

internal enum Outcome
{
    /// <summary>Not as it was asked for, but it may still become so.</summary>
    Waiting,

    /// <summary>Seen as it was asked for.</summary>
    Passed,

    /// <summary>Works, but not as well as it could, or not for long.</summary>
    Warning,

    /// <summary>Seen, and not as it was asked for.</summary>
    Failed,

    /// <summary>Could not be seen; that is no proof of anything.</summary>
    Unknown,

    /// <summary>Asked for, but not tried.</summary>
    Skipped,

    /// <summary>Nothing to judge here.</summary>
    NotApplicable,
}
