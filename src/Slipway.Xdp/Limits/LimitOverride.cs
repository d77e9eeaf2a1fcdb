namespace Slipway.Xdp.Limits;

/// <summary>A configured limit, which replaces a default.</summary>
/// <param name="Role">Null for every role that has no override of its own.</param>
/// <param name="Group">The group of senders.</param>
/// <param name="Scope">
/// The scope to override. Removing the total limit of unknown senders also removes their newcomers limit, unless that has its own override.
/// </param>
/// <param name="Limit">Null for no limit.</param>
public sealed record LimitOverride(PortRole? Role, PeerGroup Group, LimitScope Scope, RateLimit? Limit);
