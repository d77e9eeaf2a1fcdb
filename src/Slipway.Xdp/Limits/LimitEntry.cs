namespace Slipway.Xdp.Limits;

/// <summary>One row of the <see cref="LimitTable"/>.</summary>
/// <param name="Role">The role of the destination ports.</param>
/// <param name="Group">The group of senders.</param>
/// <param name="Scope">Whether the limit applies per sender or is shared.</param>
/// <param name="Limit">Null for no limit.</param>
/// <param name="Basis">Where the figure comes from.</param>
/// <param name="IsConfigured">True if an override replaced the default.</param>
public sealed record LimitEntry(PortRole Role, PeerGroup Group, LimitScope Scope, RateLimit? Limit, string Basis, bool IsConfigured);
