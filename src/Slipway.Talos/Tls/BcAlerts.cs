using Org.BouncyCastle.Tls;

namespace Slipway.Talos.Tls;

/// <summary>Converts failure reasons to TLS alerts and back.</summary>
internal static class BcAlerts
{
    /// <summary>Returns the TLS alert that Go would send for this trust failure.</summary>
    internal static TlsFatalAlert Refusal(TlsFailedException failure) =>
        new(
            failure.Failure switch
            {
                TlsFailure.NotOurCa => AlertDescription.unknown_ca,
                TlsFailure.OutsideValidity => AlertDescription.certificate_expired,
                TlsFailure.CertificateRequired => AlertDescription.certificate_required,
                _ => AlertDescription.bad_certificate,
            },
            failure
        );

    internal static TlsFailedException Translate(Exception error)
    {
        for (var inner = error; inner is not null; inner = inner.InnerException)
        {
            if (inner is TlsFailedException known)
            {
                return known;
            }
        }

        return error switch
        {
            TlsFatalAlertReceived { AlertDescription: AlertDescription.certificate_expired } => TlsFailedException.OutsidePeersTime(error),
            TlsFatalAlertReceived { AlertDescription: var alert } when IsRefusal(alert) => new TlsFailedException(
                TlsFailure.RefusedByPeer,
                $"the peer rejected the client certificate (alert {AlertDescription.GetText(alert)})",
                error
            ),
            TlsFatalAlertReceived received => new TlsFailedException(
                TlsFailure.Protocol,
                $"the peer closed the TLS connection (alert {AlertDescription.GetText(received.AlertDescription)})",
                error
            ),
            _ => new TlsFailedException(TlsFailure.Protocol, $"TLS failed: {WithCause(error)}", error),
        };
    }

    /// <summary>
    /// Appends the underlying cause, because an alert's own message is only its name, such as <c>bad_certificate(42)</c>.
    /// </summary>
    private static string WithCause(Exception error)
    {
        var cause = error.GetBaseException().Message;
        return error.Message.Contains(cause, StringComparison.Ordinal) ? error.Message : $"{error.Message}: {cause}";
    }

    private static bool IsRefusal(short alert) =>
        alert
            is AlertDescription.bad_certificate
                or AlertDescription.unsupported_certificate
                or AlertDescription.certificate_revoked
                or AlertDescription.certificate_expired
                or AlertDescription.certificate_unknown
                or AlertDescription.unknown_ca
                or AlertDescription.access_denied
                or AlertDescription.certificate_required;
}
