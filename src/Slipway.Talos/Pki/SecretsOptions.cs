namespace Slipway.Talos.Pki;

/// <summary>Options that differ from talosctl's defaults.</summary>
public sealed record SecretsOptions
{
    public static SecretsOptions Default { get; } = new();

    /// <summary>For secrets that no real machine gets: spares the seconds of an RSA key.</summary>
    public static SecretsOptions ThrowAway { get; } = new() { ServiceAccountKey = KeyAlgorithm.EcdsaP256 };

    /// <summary>EcdsaP256 gives certificates that every TLS library can use; needs Talos 1.11 or later on workers.</summary>
    public KeyAlgorithm TalosCa { get; init; } = KeyAlgorithm.Ed25519;

    /// <summary>RSA takes about a second to make; EcdsaP256 is what clusters older than Talos 1.7 have, and still works.</summary>
    public KeyAlgorithm ServiceAccountKey { get; init; } = KeyAlgorithm.Rsa4096;
}
