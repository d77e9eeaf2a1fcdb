namespace Slipway.Core.Evidence;

/// <summary>Results of <c>slipway verify</c>.</summary>
public sealed record EvidenceReport
{
    public required string Cluster { get; init; }

    public required DateTimeOffset Time { get; init; }

    public required IReadOnlyList<EvidenceLine> Lines { get; init; }

    public int Proven => Count(EvidenceOutcome.Proven);

    public int Failed => Count(EvidenceOutcome.Failed);

    public int Unknown => Count(EvidenceOutcome.Unknown);

    public int NotApplicable => Count(EvidenceOutcome.NotApplicable);

    private int Count(EvidenceOutcome outcome) => Lines.Count(line => line.Outcome == outcome);
}
