using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Text.Json.Serialization;
using Slipway.Core.Evidence.Criteria;

namespace Slipway.Core.Evidence;

/// <summary>Results of <c>slipway verify</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EvidenceReport
{
    public required string Cluster { get; init; }

    public required DateTimeOffset Time { get; init; }

    /// <summary>True for a simulated cluster, whose results say nothing about real machines.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Simulated { get; init; }

    /// <summary>The result in one sentence.</summary>
    public string Headline => Summarize(DescribeGap());

    /// <summary>The headline of the brief report, which shows and counts only the summary criteria in <see cref="Success"/>.</summary>
    internal string BriefHeadline => Summarize(DescribeBriefGap());

    /// <summary>The IDs of the applicable criteria that are unknown or were skipped.</summary>
    public IReadOnlyList<string> NotMeasured =>
        [.. Lines.Where(line => line.Skipped || line.Outcome == EvidenceOutcome.Unknown).Select(line => line.Id)];

    public required IReadOnlyList<EvidenceLine> Lines { get; init; }

    /// <summary>
    /// The eight success criteria that summarize the report. Each combines several of the detailed results in <see cref="Lines"/>.
    /// </summary>
    [JsonInclude]
    internal IReadOnlyList<SuccessLine> Success => [.. SuccessCriteria.All.Select(criterion => criterion.Evaluate(Lines))];

    /// <summary>The number of proven criteria, including those that are supported only by settings.</summary>
    public int Proven => Count(EvidenceOutcome.Proven);

    [JsonInclude]
    internal int Configured => Lines.Count(line => line.Configured);

    public int Failed => Count(EvidenceOutcome.Failed);

    public int Unknown => Count(EvidenceOutcome.Unknown);

    /// <summary>The number of criteria that do not apply, including <see cref="Skipped"/>.</summary>
    public int NotApplicable => Count(EvidenceOutcome.NotApplicable);

    public int Skipped => Lines.Count(line => line.Skipped);

    /// <summary>Why nothing could be checked, with the next step; null if there is a cluster to query.</summary>
    internal string? Obstacle { get; init; }

    /// <summary>True if network policies are enabled and in audit mode.</summary>
    internal bool IsAudit { get; init; }

    /// <summary>True if the spec wants no XDP filter.</summary>
    internal bool IsFilterOff { get; init; }

    /// <summary>The XDP filter's flood protection, for each group of nodes with the same result.</summary>
    internal IEnumerable<Proof> FilterProofs =>
        Lines.Where(line => line.Id == FilterCriteria.Protection).SelectMany(line => line.Proofs).Where(proof => proof.Nodes.Count > 0);

    /// <inheritdoc cref="SuccessHints.Create"/>
    internal IReadOnlyDictionary<string, string> NextSteps { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <param name="gap">The clause that says what was not measured.</param>
    private string Summarize(string gap)
    {
        var summary = (Failed, NotMeasured.Count) switch
        {
            (0, 0) => $"every criterion that applies to this cluster {(Simulated ? "passes" : "is proven or configured")}",
            (0, _) => $"nothing failed, but {gap}",
            (_, 0) => $"{Criteria(Failed)} failed",
            _ => $"{Criteria(Failed)} failed, and {gap}",
        };
        return Simulated ? $"In this simulation {summary}." : $"{char.ToUpperInvariant(summary[0])}{summary[1..]}.";
    }

    private string DescribeGap()
    {
        var isSingle = NotMeasured.Count == 1;
        var gap = $"{Criteria(NotMeasured.Count)} {(isSingle ? "was" : "were")} not measured";
        if (!NotMeasured.Contains(PerformanceCriteria.Targets))
        {
            return gap;
        }

        return gap + (isSingle ? ": the performance targets" : ", among them the performance targets");
    }

    private string DescribeBriefGap() =>
        Success.Count(line => line.Outcome == SuccessOutcome.NotMeasured) switch
        {
            0 => "some details were not measured",
            1 => "1 criterion below was not measured",
            var count => $"{count} criteria below were not measured",
        };

    private static string Criteria(int count) => count == 1 ? "1 criterion" : $"{count} criteria";

    private int Count(EvidenceOutcome outcome) => Lines.Count(line => line.Outcome == outcome);
}
