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

    /// <summary>Audit mode allows the connection and Hubble reports it. An enforced policy would drop it.</summary>
    Audited,

    Dropped,

    /// <summary>The outcome depends on information outside the policies, such as the addresses behind a DNS name.</summary>
    Unknown,
}

/// <summary>Whether a new connection gets through, and why.</summary>
/// <param name="Policy">
/// The name of the deciding policy; null if there is none, or if several policies deny the connection by default.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PolicyVerdict(PolicyOutcome Outcome, string Reason, string? Policy = null)
{
    public bool GetsThrough => Outcome is PolicyOutcome.Allowed or PolicyOutcome.Audited;
}
