using System.ComponentModel;

namespace Slipway.Core.Doctor;

/// <summary>One line of a checkup. A value, free of secrets; its names are those of the JSON that <c>doctor -o json</c> prints.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CheckLine
{
    /// <summary>The check's id, such as <c>link.mtu</c>; stable, for scripts.</summary>
    public required string Check { get; init; }

    /// <summary>The item checked: a link, a sysctl, a service; null when there is only one.</summary>
    public string? Subject { get; init; }

    /// <summary>The former name of <see cref="Subject"/>, for scripts that read <c>of</c>.</summary>
    public string? Of => Subject;

    public required CheckOutcome Outcome { get; init; }

    public string? Expected { get; init; }

    /// <summary>Replaces <see cref="Expected"/> for people, but not in JSON.</summary>
    internal string? DisplayText { get; init; }

    public string? Got { get; init; }

    /// <summary>Why it does not apply, or could not be looked at; only then.</summary>
    public string? Reason { get; init; }

    /// <summary>Why it matters.</summary>
    public required string Why { get; init; }

    /// <summary>Suggested fix; null when nothing is to be done.</summary>
    public string? Fix
    {
        get => Step?.ToString();
        init => Step = NextStep.FromText(value);
    }

    /// <inheritdoc cref="Verdict.Step"/>
    internal NextStep? Step { get; init; }

    /// <summary>A finding of the verdict tells its cause, so a person need not read this line.</summary>
    internal bool IsExplained { get; init; }

    /// <summary><c>kernel.sysctl net.core.rmem_max</c></summary>
    public string Name => Subject is null ? Check : $"{Check} {Subject}";

    /// <summary>The line of a check that could not run.</summary>
    public static CheckLine Unknown(string check, string? reason, string why, string? subject = null) =>
        From(check, why, Verdict.Unknown(reason, subject));

    internal static CheckLine From(string check, string why, Verdict verdict)
    {
        var outcome = verdict.Outcome switch
        {
            Running.Outcome.Passed => CheckOutcome.Pass,
            Running.Outcome.Warning => CheckOutcome.Warn,
            Running.Outcome.Failed => CheckOutcome.Fail,
            Running.Outcome.Skipped or Running.Outcome.NotApplicable => CheckOutcome.NotApplicable,
            _ => CheckOutcome.Unknown,
        };
        var wasSeen = outcome is not (CheckOutcome.Unknown or CheckOutcome.NotApplicable);
        return new()
        {
            Check = check,
            Subject = verdict.Subject,
            Outcome = outcome,
            Expected = verdict.Expected,
            Got = wasSeen ? verdict.Reason : null,
            Reason = wasSeen ? null : verdict.Reason,
            Why = why,
            Step = verdict.Step,
        };
    }

    public override string ToString() =>
        Outcome switch
        {
            CheckOutcome.NotApplicable => $"{Name}: {Reason}",
            CheckOutcome.Unknown => $"{Name}: unknown: {Reason}{(Fix is null ? "" : $"; {Fix}")}",
            _ => $"{Name}: expected {DisplayText ?? Expected}, found {Got}{(Fix is null ? "" : $"; {Fix}")}",
        };
}

/// <summary>How one line of a checkup ended.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum CheckOutcome
{
    Pass,

    /// <summary>Works, but not as well as it could, or not for long.</summary>
    Warn,

    /// <summary>Not as it was asked for, or not fit for its work.</summary>
    Fail,

    /// <summary>There is something to judge, and it could not be looked at; <see cref="CheckLine.Reason"/> says why.</summary>
    Unknown,

    /// <summary>Nothing to judge here; <see cref="CheckLine.Reason"/> says why.</summary>
    NotApplicable,
}
