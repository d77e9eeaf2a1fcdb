using System.ComponentModel;

namespace Slipway.Core.Policies.Simulation;

[EditorBrowsable(EditorBrowsableState.Never)]
public enum Transport
{
    Tcp,
    Udp,
    Sctp,
}

[EditorBrowsable(EditorBrowsableState.Never)]
public enum PolicyOutcome
{
    Allowed,

    /// <summary>Audit mode lets it pass, and Hubble reports it. Enforced, it would be dropped.</summary>
    Audited,

    Dropped,

    /// <summary>A rule decides that goes by something which policies do not say, such as the addresses behind a DNS name.</summary>
    Unknown,
}

/// <summary>Whether a new connection gets through, and why.</summary>
/// <param name="Policy">The name of the policy that decides; null when there is none, or several close the port together.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PolicyVerdict(PolicyOutcome Outcome, string Reason, string? Policy = null)
{
    public bool GetsThrough => Outcome is PolicyOutcome.Allowed or PolicyOutcome.Audited;
}
