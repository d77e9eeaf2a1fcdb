namespace Slipway.Talos.Tls;

/// <summary>Client options of <see cref="BcTlsStream"/>.</summary>
public sealed record BcTlsClientOptions
{
    /// <summary>Host name or IP address of the server.</summary>
    public required string Host { get; init; }

    public required IPeerTrust Trust { get; init; }

    /// <summary>Sent on request; null makes the handshake fail then with <see cref="TlsFailure.CertificateRequired"/>.</summary>
    public TlsIdentity? Identity { get; init; }
}
