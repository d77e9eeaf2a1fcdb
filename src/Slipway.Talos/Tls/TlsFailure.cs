namespace Slipway.Talos.Tls;

/// <summary>Why a TLS connection failed.</summary>
public enum TlsFailure
{
    /// <summary>The peer's certificate is not signed by a trusted CA.</summary>
    NotOurCa,

    /// <summary>The certificate has expired or is not valid yet, or a clock is wrong.</summary>
    OutsideValidity,

    /// <summary>The certificate is for other names and addresses.</summary>
    WrongName,

    /// <summary>The peer's key does not match the given fingerprint.</summary>
    WrongFingerprint,

    /// <summary>The peer's certificate does not allow this use (key usage, roles).</summary>
    WrongUsage,

    /// <summary>The peer requires a client certificate, but none is configured.</summary>
    CertificateRequired,

    /// <summary>The peer rejected our certificate.</summary>
    RefusedByPeer,

    /// <summary>The connection was closed during the handshake.</summary>
    Cut,

    /// <summary>Other errors, such as no common version or cipher, or invalid records.</summary>
    Protocol,
}

/// <summary>
/// A TLS connection could not be established or was interrupted. Derives from <see cref="IOException"/>, which HTTP stacks expect from a
/// broken stream.
/// </summary>
public sealed class TlsFailedException(TlsFailure failure, string message, Exception? innerException = null)
    : IOException(message, innerException)
{
    public TlsFailure Failure { get; } = failure;

    /// <summary>
    /// Creates the error for a certificate_expired alert. Slipway's certificates are freshly issued, so the alert means that the clocks
    /// differ.
    /// </summary>
    internal static TlsFailedException OutsidePeersTime(Exception error) =>
        new(
            TlsFailure.OutsideValidity,
            "the peer rejected the client certificate: by its clock it is not valid yet, or has expired",
            error
        );
}
