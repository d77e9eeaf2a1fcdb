using System.ComponentModel;

namespace Slipway.Core.Evidence;

/// <summary>A <see cref="Verdict"/> on one query result, in the terms of <c>verify</c>.</summary>
/// <param name="Value">The part of the query result that supports the outcome.</param>
/// <param name="Fix">Suggested fix; null when nothing is to be done.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Finding(EvidenceOutcome Outcome, string Value, string? Fix = null)
{
    /// <summary>
    /// The number of the items that the value names; null if the finding is not a count. Findings that differ only in this number count as
    /// equal.
    /// </summary>
    public double? Amount { get; init; }

    /// <summary>The items that the value counts, each with its reason.</summary>
    public IReadOnlyList<string> Details { get; init; } = [];

    /// <summary>True if the criterion applies but was not tested in this run.</summary>
    internal bool IsSkipped { get; init; }

    /// <summary>True if the query was sent but returned no readable response.</summary>
    internal bool IsUnanswered { get; init; }

    public static Finding Proven(string value) => new(EvidenceOutcome.Proven, value);

    /// <param name="unit">The unit, as printed after the number.</param>
    public static Finding Counted(double amount, string unit) => Proven(unit) with { Amount = amount };

    public static Finding Failed(string value, string fix) => new(EvidenceOutcome.Failed, value, fix);

    public static Finding Unknown(string why, string? fix = null) => new(EvidenceOutcome.Unknown, why, fix);

    public static Finding NotApplicable(string why) => new(EvidenceOutcome.NotApplicable, why);

    internal static Finding From(Verdict verdict)
    {
        var outcome = verdict.Outcome switch
        {
            Running.Outcome.Passed or Running.Outcome.Warning => EvidenceOutcome.Proven,
            Running.Outcome.Failed => EvidenceOutcome.Failed,
            Running.Outcome.Skipped or Running.Outcome.NotApplicable => EvidenceOutcome.NotApplicable,
            _ => EvidenceOutcome.Unknown,
        };
        return new(outcome, verdict.Reason ?? "", verdict.Fix)
        {
            Amount = verdict.Amount,
            Details = verdict.Details ?? [],
            IsSkipped = verdict.Outcome == Running.Outcome.Skipped,
        };
    }

    /// <summary>Proven when <paramref name="isProven"/>, else failed.</summary>
    public static Finding From(bool isProven, string value, string fix) => isProven ? Proven(value) : Failed(value, fix);

    /// <summary>True if both findings are equal, ignoring their amounts.</summary>
    public bool Equals(Finding? other) =>
        other is not null
        && (Outcome, Value, Fix, Amount is null) == (other.Outcome, other.Value, other.Fix, other.Amount is null)
        && Details.SequenceEqual(other.Details);

    public override int GetHashCode() => HashCode.Combine(Outcome, Value, Fix);
}
