namespace Slipway.Core.Evidence;

/// <summary>A criterion and what became of it. Its names are those of the JSON that <c>verify -o json</c> prints.</summary>
public sealed record EvidenceLine
{
    /// <summary>Such as <c>policies.in-force</c>; stable, for scripts.</summary>
    public required string Id { get; init; }

    public required string Area { get; init; }

    /// <summary>The requirement, in a sentence that is true when it is proven.</summary>
    public required string Asked { get; init; }

    public required EvidenceOutcome Outcome { get; init; }

    /// <summary>True when it was asked for, but this run did not try it. Its outcome is "not applicable" then.</summary>
    public bool Skipped => Outcome == EvidenceOutcome.NotApplicable && Proofs.Any(proof => proof.IsSkipped);

    /// <summary>At least one; the worst decided.</summary>
    public required IReadOnlyList<Proof> Proofs { get; init; }
}
