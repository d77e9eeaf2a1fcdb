using System.Collections.Frozen;
using Slipway.MachineConfig.Versions;

namespace Slipway.Rehearsal.Configs;

/// <summary>
/// The config document kinds and the Talos minor version that introduced each (from the JSON schemas in pkg/machinery/config/schemas at
/// Talos' tags). An older node rejects a whole config that contains a newer kind.
/// </summary>
internal static class DocumentKinds
{
    private static readonly FrozenDictionary<string, int> s_since = new (int Minor, string Kinds)[]
    {
        (
            7,
            "EventSinkConfig ExtensionServiceConfig KmsgLogConfig NetworkDefaultActionConfig NetworkRuleConfig SideroLinkConfig "
                + "WatchdogTimerConfig"
        ),
        (8, "KubeSpanEndpointsConfig TrustedRootsConfig VolumeConfig"),
        (10, "EthernetConfig PCIDriverRebindConfig UserVolumeConfig"),
        (11, "ExistingVolumeConfig RawVolumeConfig SwapVolumeConfig ZswapConfig"),
        (
            12,
            """
            BondConfig BridgeConfig DHCPv4Config DHCPv6Config DummyLinkConfig HCloudVIPConfig HostnameConfig Layer2VIPConfig LinkAliasConfig
            LinkConfig OOMConfig RegistryAuthConfig RegistryMirrorConfig RegistryTLSConfig ResolverConfig StaticHostConfig TimeSyncConfig
            VLANConfig WireguardConfig
            """
        ),
        (
            13,
            """
            BlackholeRouteConfig EnvironmentConfig ExternalVolumeConfig ImageVerificationConfig KubeSpanConfig RoutingRuleConfig
            TCPProbeConfig VRFConfig
            """
        ),
        (
            14,
            """
            BGPInstanceConfig CRIBaseRuntimeSpecConfig CRICustomizationConfig ContainerConfig DiscoveryIdentityConfig DiscoveryServiceConfig
            EtcFileConfig FilesystemScrubConfig FilesystemTrimConfig HTTPProbeConfig ImageCacheConfig KernelModuleConfig
            KubeAPIServerCAConfig KubeAPIServerConfig KubeAdmissionControlConfig KubeAggregatorCAConfig KubeAuditPolicyConfig
            KubeAuthenticationConfig
            KubeAuthorizerConfig KubeClusterConfig KubeControllerManagerConfig KubeCoreDNSConfig KubeCredentialProviderConfig
            KubeEtcdEncryptionConfig KubeExternalManifestConfig KubeFlannelCNIConfig KubeInlineManifestConfig KubeNetworkConfig
            KubeNodeConfig KubePrismConfig KubeProxyConfig KubeSchedulerConfig KubeServiceAccountConfig KubeStaticPodConfig
            KubeTalosAPIAccessConfig
            KubeletConfig LVMLogicalVolumeConfig LVMVolumeGroupConfig RAIDArrayConfig SecurityProfileConfig SysctlConfig SysfsConfig
            UdevRulesConfig UnattendedInstallConfig VethConfig
            """
        ),
    }
        .SelectMany(line => Split(line.Kinds).Select(kind => (kind, line.Minor)))
        .ToFrozenDictionary(pair => pair.kind, pair => pair.Minor);

    private static readonly FrozenSet<string> s_controlPlaneOnly = Split(
            """
            KubeAPIServerConfig KubeAdmissionControlConfig KubeAggregatorCAConfig KubeAuditPolicyConfig KubeAuthenticationConfig
            KubeAuthorizerConfig KubeControllerManagerConfig KubeCoreDNSConfig KubeEtcdEncryptionConfig KubeFlannelCNIConfig KubeProxyConfig
            KubeSchedulerConfig KubeServiceAccountConfig KubeTalosAPIAccessConfig
            """
        )
        .ToFrozenSet();

    public static bool IsKnown(string kind, ReleaseVersion talos) => s_since.TryGetValue(kind, out var minor) && talos.IsAtLeast(1, minor);

    public static bool IsControlPlaneOnly(string kind) => s_controlPlaneOnly.Contains(kind);

    private static string[] Split(string text) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
}
