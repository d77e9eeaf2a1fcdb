namespace Slipway.Core.Planning;

/// <summary>A validator's identity keypair, as passed by an operator to one command.</summary>
/// <param name="PublicKey">The public key in base58. No other part of the keypair may be shown or stored.</param>
/// <param name="Json">The content of identity.json.</param>
internal sealed record Keypair(string PublicKey, Sensitive Json);
