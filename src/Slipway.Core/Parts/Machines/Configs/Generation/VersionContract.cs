namespace Slipway.Core.Configs.Generation;

/// <summary>
/// Differences between the configs that Talos generates for its versions (Talos pkg/machinery/config/contract.go and the
/// stability samples beside types/v1alpha1).
/// </summary>
internal sealed class VersionContract(ReleaseVersion talos)
{
    /// <summary>The first line that is known.</summary>
    public static ReleaseVersion First { get; } = new(1, 10, 0);

    /// <summary>rbac, stableHostname and apidCheckExtKeyUsage are written out; later they cannot be switched off.</summary>
    public bool FeatureFlags => !talos.IsAtLeast(1, 12);

    /// <summary>The API server's certSANs and disablePodSecurityPolicy are written out.</summary>
    public bool ApiServerExtras => !talos.IsAtLeast(1, 12);

    /// <summary>GRUB takes the kernel arguments of the UKI.</summary>
    public bool UkiCmdline => talos.IsAtLeast(1, 12);

    /// <summary>HostnameConfig instead of a feature flag.</summary>
    public bool HostnameDocument => talos.IsAtLeast(1, 12);

    /// <summary>Kube*Config, ResolverConfig, Discovery*Config and the rest instead of fields of v1alpha1.</summary>
    public bool KubernetesDocuments => talos.IsAtLeast(1, 14);

    /// <exception cref="ArgumentOutOfRangeException">Older than any contract here; the spec's rules have told before.</exception>
    public static VersionContract For(ReleaseVersion talos) =>
        talos.IsAtLeast(First.Major, First.Minor)
            ? new(talos)
            : throw new ArgumentOutOfRangeException(
                nameof(talos),
                $"configs can be generated only for Talos {First.Line} and later, not for {talos}"
            );
}
