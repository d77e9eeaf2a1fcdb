using System.ComponentModel;

namespace Slipway.Core.Doctor;

/// <summary>
/// One check result of a checkup. It contains no secrets; its property names are those in the output of <c>doctor -o json</c>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CheckLine
{
    /// <summary>The check's id, such as <c>link.mtu</c>; stable, for scripts.</summary>
    public required string Check { get; init; }

    /// <summary>The item checked: a link, a sysctl, a service; null when there is only one.</summary>
    public string? Subject { get; init; }

    /// <summary>The previous name of <see cref="Subject"/>, kept for scripts that read <c>of</c>.</summary>
    public string? Of => Subject;

    public required CheckOutcome Outcome { get; init; }

    public string? Expected { get; init; }

    /// <summary>Replaces <see cref="Expected"/> in text output, but not in JSON.</summary>
    internal string? DisplayText { get; init; }

    public string? Got { get; init; }

    /// <summary>Why the check does not apply or could not run; null for other outcomes.</summary>
    public string? Reason { get; init; }

    /// <summary>Why the check matters.</summary>
    public required string Why { get; init; }

    /// <summary>Suggested fix; null when nothing is to be done.</summary>
    public string? Fix
    {
        get => Step?.ToString();
        init => Step = NextStep.FromText(value);
    }

    /// <inheritdoc cref="Verdict.Step"/>
    internal NextStep? Step { get; init; }

    /// <summary>True if the cluster verdict already reports the cause of this result, so that the operator can ignore the result.</summary>
    internal bool IsExplained { get; init; }

    /// <summary>The check's ID with its subject, such as <c>kernel.sysctl net.core.rmem_max</c>.</summary>
    public string Name => Subject is null ? Check : $"{Check} {Subject}";

    /// <summary>Creates the result of a check that could not run.</summary>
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

/// <summary>The outcome of one check.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum CheckOutcome
{
    Pass,

    /// <summary>The item works, but is suboptimal or will fail soon.</summary>
    Warn,

    /// <summary>The item differs from its configuration or is unfit for its purpose.</summary>
    Fail,

    /// <summary>The check applies but could not run; <see cref="CheckLine.Reason"/> says why.</summary>
    Unknown,

    /// <summary>The check does not apply; <see cref="CheckLine.Reason"/> says why.</summary>
    NotApplicable,
}
