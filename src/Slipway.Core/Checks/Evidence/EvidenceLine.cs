using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Slipway.Core.Evidence;

/// <summary>A criterion and what became of it. Its names are those of the JSON that <c>verify -o json</c> prints.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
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

    /// <summary>True when only settings speak for it. Its outcome is "proven" then.</summary>
    [JsonInclude]
    internal bool Configured => Outcome == EvidenceOutcome.Proven && Proofs.All(proof => proof.Configured || proof.Outcome != Outcome);

    /// <summary>At least one; the worst decided.</summary>
    public required IReadOnlyList<Proof> Proofs { get; init; }
}

/// <summary>How a criterion ended. The order is that in which one of them decides a line: the last wins.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum EvidenceOutcome
{
    /// <summary>The spec does not ask for it, this cluster cannot show it, or it was skipped.</summary>
    NotApplicable,

    /// <summary>Seen as it was asked for.</summary>
    Proven,

    /// <summary>Could not be seen; that is no proof of anything.</summary>
    Unknown,

    /// <summary>Seen, and not as it was asked for.</summary>
    Failed,
}
