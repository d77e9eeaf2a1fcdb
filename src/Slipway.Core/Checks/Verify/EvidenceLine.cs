using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Slipway.Core.Evidence;

/// <summary>A criterion and its result. The property names are those in the output of <c>verify -o json</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EvidenceLine
{
    /// <summary>The criterion's ID, such as <c>policies.in-force</c>. IDs are stable, because scripts use them.</summary>
    public required string Id { get; init; }

    public required string Area { get; init; }

    /// <summary>The requirement, in a sentence that is true when it is proven.</summary>
    public required string Asked { get; init; }

    public required EvidenceOutcome Outcome { get; init; }

    /// <summary>True if the criterion applies but was not tested in this run. Its outcome is then "not applicable".</summary>
    public bool Skipped => Outcome == EvidenceOutcome.NotApplicable && Proofs.Any(proof => proof.IsSkipped);

    /// <summary>True if only settings support the criterion. Its outcome is then "proven".</summary>
    [JsonInclude]
    internal bool Configured => Outcome == EvidenceOutcome.Proven && Proofs.All(proof => proof.Configured || proof.Outcome != Outcome);

    /// <summary>The proofs, at least one. The worst proof determines the outcome.</summary>
    public required IReadOnlyList<Proof> Proofs { get; init; }
}

/// <summary>The outcome of a criterion, in rising order of precedence. A criterion gets the highest outcome among its proofs.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum EvidenceOutcome
{
    /// <summary>The spec does not require the criterion, the criterion cannot be tested in this cluster, or its test was skipped.</summary>
    NotApplicable,

    /// <summary>The observed state meets the requirement.</summary>
    Proven,

    /// <summary>The state could not be observed, which proves nothing either way.</summary>
    Unknown,

    /// <summary>The observed state does not meet the requirement.</summary>
    Failed,
}
