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
