namespace Slipway.Core.Cilium;

/// <summary>
/// Decides when to renew the certificates of the Cilium release. With the method <c>helm</c>, the chart signs Hubble's certificates during
/// an upgrade, and the agents and the relay reload them without a restart (Cilium:
/// Documentation/observability/hubble/configuration/tls.rst). The chart reuses its CA as long as the Secret exists (templates/_helpers.tpl,
/// cilium.ca.setup). Since 1.18, it also reuses Hubble's certificates (templates/hubble/tls-helm).
/// </summary>
internal static class HubbleCertificates
{
    public const string Authority = "cilium-ca";

    /// <summary>Returns the certificates that are due for renewal and that a helm upgrade can renew.</summary>
    public static IReadOnlyList<CertificateLife> FindDue(DesiredState desired, ClusterObservation cluster) =>
        [.. cluster.Certificates.Where(certificate => certificate.IsDue && IsSignedByHelm(desired, certificate))];

    /// <summary>
    /// Returns the certificates whose Secrets must be deleted before an upgrade, because they are due or the upgrade replaces their CA.
    /// </summary>
    public static IReadOnlyList<CertificateLife> FindOutdated(DesiredState desired, ClusterObservation cluster) =>
        GetsNewAuthority(desired, cluster)
            ? [.. cluster.Certificates.Where(certificate => IsSignedByHelm(desired, certificate))]
            : FindDue(desired, cluster);

    public static string DescribeRenewal(IReadOnlyList<CertificateLife> due) =>
        $"renew Hubble's certificates with helm: they are valid until {due.MinBy(certificate => certificate.Expires)!.Day}";

    /// <summary>
    /// Warns about due certificates that helm does not renew. Replacing the CA is left to the operator, because other clusters and clients
    /// may trust it.
    /// </summary>
    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        from certificate in observed.Cluster.Certificates
        where certificate.IsDue && !IsSignedByHelm(desired, certificate)
        let remedy = certificate.Name == Authority && new ValueReader(desired.CiliumValues).Text("tls/ca/cert") is not { Length: > 0 }
            ? $"for a new CA run 'kubectl -n {CiliumPlanner.ReleaseNamespace} delete secret {Authority}', then 'slipway up'"
            : "renew it where it was issued; 'slipway up' does not"
        select $"the certificate in the Secret {certificate.Name} is valid until {certificate.Day}: {remedy}";

    private static bool GetsNewAuthority(DesiredState desired, ClusterObservation cluster) =>
        cluster.ReleaseDrift.Deleted.Any(id => id is { Kind: "Secret", Name: Authority })
        || (
            cluster.Release is { } live
            && new ValueReader(desired.CiliumValues).Text("tls/ca/cert") is { Length: > 0 } given
            && given != new ValueReader(live.Values).Text("tls/ca/cert")
        );

    private static bool IsSignedByHelm(DesiredState desired, CertificateLife certificate)
    {
        var values = new ValueReader(desired.CiliumValues);
        return certificate.Name.StartsWith("hubble-", StringComparison.Ordinal)
            && values.Flag("hubble/tls/auto/enabled", otherwise: true)
            && values.Text("hubble/tls/auto/method") is null or "helm";
    }
}
