namespace Slipway.Core.Configs.Generation;

/// <summary>
/// The differences between the configs that Talos versions generate (Talos: pkg/machinery/config/contract.go, and the stability samples
/// next to types/v1alpha1).
/// </summary>
internal sealed class VersionContract(ReleaseVersion talos)
{
    /// <summary>The oldest supported Talos minor version.</summary>
    public static ReleaseVersion First { get; } = new(1, 10, 0);

    /// <summary>
    /// True if the config sets rbac, stableHostname and apidCheckExtKeyUsage explicitly. Later versions cannot disable them.
    /// </summary>
    public bool FeatureFlags => !talos.IsAtLeast(1, 12);

    /// <summary>True if the config sets the API server's certSANs and disablePodSecurityPolicy explicitly.</summary>
    public bool ApiServerExtras => !talos.IsAtLeast(1, 12);

    /// <summary>True if GRUB uses the kernel arguments of the UKI.</summary>
    public bool UkiCmdline => talos.IsAtLeast(1, 12);

    /// <summary>True if the config has a HostnameConfig document instead of the stableHostname feature flag.</summary>
    public bool HostnameDocument => talos.IsAtLeast(1, 12);

    /// <summary>True if Kube*Config, ResolverConfig, Discovery*Config and other documents replace fields of v1alpha1.</summary>
    public bool KubernetesDocuments => talos.IsAtLeast(1, 14);

    /// <exception cref="ArgumentOutOfRangeException">
    /// The version is older than <see cref="First"/>. The spec's validation reports that earlier.
    /// </exception>
    public static VersionContract For(ReleaseVersion talos) =>
        talos.IsAtLeast(First.Major, First.Minor)
            ? new(talos)
            : throw new ArgumentOutOfRangeException(
                nameof(talos),
                $"configs can be generated only for Talos {First.Line} and later, not for {talos}"
            );
}
