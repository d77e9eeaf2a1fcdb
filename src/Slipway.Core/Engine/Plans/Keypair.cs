namespace Slipway.Core.Planning;

/// <summary>This is the identity of a validator, as an operator has given it to one command.</summary>
/// <param name="PublicKey">In base58. No other part may be shown or stored.</param>
/// <param name="Json">The content of identity.json.</param>
internal sealed record Keypair(string PublicKey, Sensitive Json);
