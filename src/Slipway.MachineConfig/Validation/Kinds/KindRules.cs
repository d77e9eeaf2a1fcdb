using System.Collections.Frozen;
using Slipway.MachineConfig.Schema;

namespace Slipway.MachineConfig.Validation.Kinds;

/// <summary>
/// Talos' rules for the values of a single document: the Validate methods under pkg/machinery/config/types. Kinds that are not listed here
/// have no rules beyond their field types.
/// </summary>
internal static class KindRules
{
    private static readonly FrozenDictionary<string, Action<ConfigValue>> s_rules = new Dictionary<string, Action<ConfigValue>>
    {
        // Links
        ["BondConfig"] = LinkRules.Bond,
        ["BridgeConfig"] = LinkRules.Named,
        ["DummyLinkConfig"] = LinkRules.Named,
        ["LinkConfig"] = LinkRules.Named,
        ["VethConfig"] = LinkRules.Veth,
        ["VLANConfig"] = LinkRules.Vlan,
        ["VRFConfig"] = LinkRules.Vrf,
        ["WireguardConfig"] = LinkRules.Wireguard,
        ["LinkAliasConfig"] = LinkRules.Alias,
        ["EthernetConfig"] = value => value.Require("name"),

        // Addresses and routes
        ["BGPInstanceConfig"] = BgpRules.Instance,
        ["BlackholeRouteConfig"] = AddressRules.BlackholeRoute,
        ["DHCPv4Config"] = AddressRules.Dhcp,
        ["DHCPv6Config"] = AddressRules.Dhcp,
        ["HCloudVIPConfig"] = AddressRules.HCloudVip,
        ["Layer2VIPConfig"] = AddressRules.Vip,
        ["RoutingRuleConfig"] = AddressRules.RoutingRule,
        ["StaticHostConfig"] = AddressRules.StaticHost,

        // Network services
        ["HostnameConfig"] = NetworkRules.Hostname,
        ["HTTPProbeConfig"] = NetworkRules.HttpProbe,
        ["TCPProbeConfig"] = NetworkRules.TcpProbe,
        ["KubeSpanConfig"] = NetworkRules.KubeSpan,
        ["NetworkRuleConfig"] = NetworkRules.FirewallRule,
        ["ResolverConfig"] = NetworkRules.Resolver,
        ["TimeSyncConfig"] = NetworkRules.TimeSync,
        ["DiscoveryIdentityConfig"] = NetworkRules.DiscoveryIdentity,
        ["DiscoveryServiceConfig"] = NetworkRules.DiscoveryService,
        ["SideroLinkConfig"] = NetworkRules.SideroLink,

        // Volumes
        ["ExistingVolumeConfig"] = VolumeRules.Existing,
        ["ExternalVolumeConfig"] = VolumeRules.External,
        ["RawVolumeConfig"] = VolumeRules.RawOrSwap,
        ["SwapVolumeConfig"] = VolumeRules.RawOrSwap,
        ["UserVolumeConfig"] = VolumeRules.User,
        ["VolumeConfig"] = SystemVolumeRules.Check,
        ["FilesystemScrubConfig"] = value => VolumeRules.Scrub(value),
        ["FilesystemTrimConfig"] = value => VolumeRules.Trim(value),
        ["ZswapConfig"] = VolumeRules.Zswap,
        ["LVMLogicalVolumeConfig"] = StorageRules.LogicalVolume,
        ["LVMVolumeGroupConfig"] = value => StorageRules.Group(value, 63),
        ["RAIDArrayConfig"] = value => StorageRules.Group(value, 32),

        // Kubernetes
        ["KubeAdmissionControlConfig"] = value => value.Require("name"),
        ["KubeAggregatorCAConfig"] = CertificateRules.AggregatorCa,
        ["KubeAPIServerCAConfig"] = CertificateRules.ApiServerCa,
        ["KubeServiceAccountConfig"] = CertificateRules.ServiceAccount,
        ["KubeAPIServerConfig"] = KubernetesRules.ApiServer,
        ["KubeAuthorizerConfig"] = KubernetesRules.Authorizer,
        ["KubeClusterConfig"] = KubernetesRules.Cluster,
        ["KubeControllerManagerConfig"] = KubernetesRules.Component,
        ["KubeSchedulerConfig"] = KubernetesRules.Component,
        ["KubeProxyConfig"] = KubernetesRules.Proxy,
        ["KubeEtcdEncryptionConfig"] = value => value.Require("config"),
        ["KubeExternalManifestConfig"] = KubernetesRules.ExternalManifest,
        ["KubeInlineManifestConfig"] = KubernetesRules.Named,
        ["KubeStaticPodConfig"] = KubernetesRules.StaticPod,
        ["KubeFlannelCNIConfig"] = KubernetesRules.Flannel,
        ["KubeletConfig"] = KubernetesRules.Kubelet,
        ["KubePrismConfig"] = KubernetesRules.KubePrism,
        ["KubeNetworkConfig"] = KubernetesNetworkRules.Check,
        ["KubeNodeConfig"] = NodeRules.Check,
        ["KubeTalosAPIAccessConfig"] = value => NodeRules.Roles(value["allowedRoles"]),

        // The machine itself
        ["ContainerConfig"] = ContainerRules.Check,
        ["CRICustomizationConfig"] = RuntimeRules.Customization,
        ["RegistryAuthConfig"] = RegistryRules.Auth,
        ["RegistryMirrorConfig"] = RegistryRules.Mirror,
        ["RegistryTLSConfig"] = RegistryRules.Tls,
        ["ImageVerificationConfig"] = RegistryRules.ImageVerification,
        ["EnvironmentConfig"] = RuntimeRules.Environment,
        ["EtcFileConfig"] = RuntimeRules.EtcFile,
        ["EventSinkConfig"] = RuntimeRules.EventSink,
        ["ExtensionServiceConfig"] = RuntimeRules.ExtensionService,
        ["KernelModuleConfig"] = value => value.Require("name"),
        ["KmsgLogConfig"] = RuntimeRules.KmsgLog,
        ["OOMConfig"] = RuntimeRules.OutOfMemory,
        ["SysctlConfig"] = RuntimeRules.Parameters,
        ["SysfsConfig"] = RuntimeRules.Parameters,
        ["UnattendedInstallConfig"] = RuntimeRules.UnattendedInstall,
        ["WatchdogTimerConfig"] = RuntimeRules.Watchdog,
    }.ToFrozenDictionary(StringComparer.Ordinal);

    public static void Check(ValidationContext context)
    {
        foreach (var document in context.Documents)
        {
            // A kind that needs a newer Talos is already reported, so its content is not checked.
            if (s_rules.TryGetValue(document.Kind, out var rule) && FieldCatalog.Talos.Kinds[document.Kind].Since <= context.Talos)
            {
                rule(ConfigValue.ForDocument(context, document));
            }
        }
    }
}
