namespace Slipway.Core.Evidence;

/// <summary>How a criterion ended. The order is that in which one of them decides a line: the last wins.</summary>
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
