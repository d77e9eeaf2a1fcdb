using Prometheus;
using Slipway.Core.Observing;

namespace Slipway.Cli.Serving;

/// <summary>
/// Prometheus metrics for certificate expiry and renewal times. They are modeled on cert-manager's metrics, so that one alert works for
/// both long and short lifetimes.
/// </summary>
internal sealed class CertificateMetrics(IMetricFactory factory)
{
    private readonly Gauge _expiry = factory.CreateGauge(
        "slipway_certificate_expiry_timestamp_seconds",
        "Time at which the certificate expires.",
        ["certificate"]
    );

    private readonly Gauge _renewal = factory.CreateGauge(
        "slipway_certificate_renewal_timestamp_seconds",
        "Time from which the certificate is due for renewal.",
        ["certificate"]
    );

    /// <param name="isComplete">
    /// False if parts of the cluster could not be observed. Their metrics are then kept, because those certificates still expire.
    /// </param>
    public void Set(IReadOnlyList<CertificateLife> certificates, bool isComplete)
    {
        var known = _expiry.GetAllLabelValues().Select(labels => labels[0]);
        foreach (var gone in isComplete ? known.Except(certificates.Select(certificate => certificate.Name)).ToList() : [])
        {
            _expiry.RemoveLabelled(gone);
            _renewal.RemoveLabelled(gone);
        }

        foreach (var certificate in certificates)
        {
            _expiry.WithLabels(certificate.Name).Set(certificate.Expires.ToUnixTimeSeconds());
            _renewal.WithLabels(certificate.Name).Set(certificate.RenewFrom.ToUnixTimeSeconds());
        }
    }
}
