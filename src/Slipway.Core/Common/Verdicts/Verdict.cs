using System.ComponentModel;
using Slipway.Core.Reporting;

namespace Slipway.Core.Running;

/// <summary>The result of a run's condition, a <c>doctor</c> check or a <c>verify</c> criterion.</summary>
/// <param name="Reason">What was found, or why nothing was found, worded for an operator; null for a condition that is met.</param>
/// <param name="Node">The spec name of the node that blocks a cluster-wide condition.</param>
/// <param name="Cause">Why that node does not respond, or the failure reason of a failed condition.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Verdict(ConditionState State, string? Reason, string? Node = null, FailureReason? Cause = null)
{
    public static Verdict Met { get; } = new(Outcome.Passed, null);

    /// <summary>The outcome as a run reports it. A run continues after a warning, and keeps waiting on an unknown result.</summary>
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

    /// <summary>The <see cref="Fix"/> in structured form. It has no options if the fix is only text.</summary>
    internal NextStep? Step { get; init; }

    /// <summary>The item checked: a link, a sysctl, a service; null when there is only one.</summary>
    internal string? Subject { get; init; }

    /// <summary>
    /// The number of the items that <see cref="Reason"/> names, if it is a count. It may differ between nodes whose verdicts are otherwise
    /// equal.
    /// </summary>
    internal double? Amount { get; init; }

    /// <summary>The items that were counted, each with its reason.</summary>
    internal IReadOnlyList<string>? Details { get; init; }

    private Verdict(Outcome outcome, string? reason)
        : this(ConditionState.Waiting, reason) => Outcome = outcome;

    public static Verdict Waiting(string reason, string? node = null, FailureReason? cause = null) =>
        new(ConditionState.Waiting, reason, node, cause);

    /// <summary>Creates a final failure, which further waiting cannot fix.</summary>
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
    /// <summary>The requirement is not met yet, but may still be.</summary>
    Waiting,

    /// <summary>The observed state meets the requirement.</summary>
    Passed,

    /// <summary>The item works, but is suboptimal or will fail soon.</summary>
    Warning,

    /// <summary>The observed state does not meet the requirement.</summary>
    Failed,

    /// <summary>The state could not be observed, which proves nothing either way.</summary>
    Unknown,

    /// <summary>The check applies, but was not run.</summary>
    Skipped,

    /// <summary>The check does not apply.</summary>
    NotApplicable,
}
