namespace Slipway.Core.Cilium;

/// <summary>
/// The certificates of Cilium's release. With the method <c>helm</c> the chart signs Hubble's in an upgrade, and agents and relay load
/// them without a restart (Cilium: Documentation/observability/hubble/configuration/tls.rst). The chart keeps its CA for as long as the
/// Secret exists (templates/_helpers.tpl, cilium.ca.setup), and from 1.18 on also Hubble's certificates (templates/hubble/tls-helm).
/// </summary>
internal static class HubbleCertificates
{
    public const string Authority = "cilium-ca";

    /// <summary>Those that are due, and that an upgrade of the release renews.</summary>
    public static IReadOnlyList<CertificateLife> FindDue(DesiredState desired, ClusterObservation cluster) =>
        [.. cluster.Certificates.Where(certificate => certificate.IsDue && IsSignedByHelm(desired, certificate))];

    /// <summary>Those whose Secrets must go before an upgrade: they are due, or the upgrade brings another CA than signed them.</summary>
    public static IReadOnlyList<CertificateLife> FindOutdated(DesiredState desired, ClusterObservation cluster) =>
        GetsNewAuthority(desired, cluster)
            ? [.. cluster.Certificates.Where(certificate => IsSignedByHelm(desired, certificate))]
            : FindDue(desired, cluster);

    public static string DescribeRenewal(IReadOnlyList<CertificateLife> due) =>
        $"renew Hubble's certificates with helm: they are valid until {due.MinBy(certificate => certificate.Expires)!.Day}";

    /// <summary>A new CA is the operator's decision: other clusters and clients may trust the old one.</summary>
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
