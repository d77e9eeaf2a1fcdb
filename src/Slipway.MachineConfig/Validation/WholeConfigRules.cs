using Slipway.MachineConfig.Documents;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Validation;

/// <summary>Rules that span all documents: pkg/machinery/config/container/validate.go.</summary>
internal static class WholeConfigRules
{
    /// <summary>The kinds that Talos allows only on control planes, which it marks with ControlplaneOnlyDocument.</summary>
    private static readonly HashSet<string> s_controlPlaneKinds = new(StringComparer.Ordinal)
    {
        "KubeAPIServerConfig",
        "KubeAdmissionControlConfig",
        "KubeAggregatorCAConfig",
        "KubeAuditPolicyConfig",
        "KubeAuthenticationConfig",
        "KubeAuthorizerConfig",
        "KubeControllerManagerConfig",
        "KubeCoreDNSConfig",
        "KubeEtcdEncryptionConfig",
        "KubeFlannelCNIConfig",
        "KubeProxyConfig",
        "KubeSchedulerConfig",
        "KubeServiceAccountConfig",
        "KubeTalosAPIAccessConfig",
    };

    private static readonly string[] s_links =
    [
        "LinkConfig",
        "BondConfig",
        "BridgeConfig",
        "DummyLinkConfig",
        "VLANConfig",
        "VRFConfig",
        "VethConfig",
        "WireguardConfig",
    ];

    private static readonly string[] s_addresses = ["Layer2VIPConfig", "HCloudVIPConfig"];

    private static readonly string[] s_volumes = ["UserVolumeConfig", "ExistingVolumeConfig"];

    /// <summary>Runs the rules that Talos added in 1.14.</summary>
    public static void Check(ValidationContext context)
    {
        if (!context.Talos.IsAtLeast(1, 14))
        {
            return;
        }

        Discovery(context);
        EtcdEncryption(context);
        EncryptedDns(context);
        ContainerOrder(context);
    }

    /// <summary>
    /// Checks that discovery has the cluster ID and secret, and that discovery is enabled if KubeSpan needs it to find peers.
    /// </summary>
    private static void Discovery(ValidationContext context)
    {
        var legacy = context.Value("cluster.discovery");
        var isLegacyOn = legacy["enabled"].IsTrue && !legacy["registries"]["service"]["disabled"].IsTrue;
        var service = isLegacyOn ? legacy : context.Values("DiscoveryServiceConfig").FirstOrDefault();
        var hasIdentity = !context.Value("cluster.id").IsEmpty && !context.Value("cluster.secret").IsEmpty;
        var hasHalfOfIt = !context.Value("cluster.id").IsEmpty || !context.Value("cluster.secret").IsEmpty;
        if (service is not null && !hasIdentity && (hasHalfOfIt || !context.Values("DiscoveryIdentityConfig").Any()))
        {
            service.Error("discovery needs the cluster's ID and secret", "DiscoveryIdentityConfig, or cluster.id and cluster.secret");
        }

        var kubeSpan = context.Values("KubeSpanConfig").FirstOrDefault() ?? context.Value("machine.network.kubespan");
        if (kubeSpan["enabled"].IsTrue && service is null)
        {
            kubeSpan.Error(
                "KubeSpan needs cluster discovery to find its peers",
                "DiscoveryServiceConfig, or cluster.discovery.enabled: true"
            );
        }
    }

    private static void EtcdEncryption(ValidationContext context)
    {
        var ca = context.Values("KubeAPIServerCAConfig").FirstOrDefault()
            ?? new[] { context.Value("cluster.ca"), context.Value("cluster.acceptedCAs") }.FirstOrDefault(value => value.IsSet);
        if (
            context.IsControlPlane
            && ca is not null
            && context.Value("cluster.secretboxEncryptionSecret").IsEmpty
            && context.Value("cluster.aescbcEncryptionSecret").IsEmpty
            && !context.Values("KubeEtcdEncryptionConfig").Any()
        )
        {
            ca.Error(
                "a control plane needs a key to encrypt Kubernetes Secrets, but none is set",
                "KubeEtcdEncryptionConfig, or cluster.secretboxEncryptionSecret"
            );
        }
    }

    private static void EncryptedDns(ValidationContext context)
    {
        var server = context
            .Values("ResolverConfig")
            .Take(1)
            .SelectMany(resolver => resolver["nameservers"].Items)
            .FirstOrDefault(server => !server["protocol"].IsEmpty);
        if (
            server is not null
            && !context.Values("ResolverConfig").First()["hostDNS"]["enabled"].IsTrue
            && !context.Value("machine.features.hostDNS.enabled").IsTrue
        )
        {
            server["protocol"].Error($"{server["protocol"].Text} needs hostDNS.enabled: true");
        }
    }

    /// <summary>Reports missing and circular container dependencies, which would prevent containers from starting.</summary>
    private static void ContainerOrder(ValidationContext context)
    {
        var containers = context
            .Values("ContainerConfig")
            .ToDictionary(
                container => container["name"].Text,
                container => container["dependsOn"]["containers"].Items,
                StringComparer.Ordinal
            );
        foreach (var dependency in containers.Values.SelectMany(list => list))
        {
            if (!containers.ContainsKey(dependency.Text))
            {
                dependency.Error($"there is no container {dependency.Text}", "the name of another ContainerConfig");
            }
            else if (Reaches(dependency.Text, dependency.Text, containers))
            {
                dependency.Error($"{dependency.Text} has a circular dependency");
            }
        }
    }

    private static bool Reaches(string from, string to, Dictionary<string, IReadOnlyList<ConfigValue>> containers)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        var open = new Queue<string>([from]);
        while (open.TryDequeue(out var name))
        {
            foreach (var next in containers.GetValueOrDefault(name, []).Select(dependency => dependency.Text))
            {
                if (next == to)
                {
                    return true;
                }

                if (seen.Add(next))
                {
                    open.Enqueue(next);
                }
            }
        }

        return false;
    }

    /// <summary>
    /// Reports control plane documents on a worker. Even one makes Talos reject the whole config
    /// (pkg/machinery/config/container/validate.go).
    /// </summary>
    public static void CheckControlPlaneOnly(ValidationContext context)
    {
        if (context.IsControlPlane)
        {
            return;
        }

        foreach (var document in context.Documents.Where(document => s_controlPlaneKinds.Contains(document.Kind)))
        {
            context.Error(
                document.Root,
                "kind",
                $"{document.Label} is for control planes only; machine.type here is {context.MachineType ?? "not set"}",
                hint: "move it to a config patch for control planes"
            );
        }
    }

    /// <summary>Checks that each link, virtual IP and volume is configured by only one document, across all kinds.</summary>
    public static void CheckSharedNames(ValidationContext context)
    {
        CheckSharedNames(context, s_links, "link");
        CheckSharedNames(context, s_addresses, "virtual IP");
        CheckSharedNames(context, s_volumes, "volume");
    }

    private static void CheckSharedNames(ValidationContext context, string[] kinds, string what)
    {
        var owners = new Dictionary<string, ConfigDocument>(StringComparer.Ordinal);
        foreach (var document in context.Documents.Where(document => kinds.Contains(document.Kind)))
        {
            var peer = document.Kind == "VethConfig" ? (document.Root.Find("peer") as YamlMappingNode)?.Find("name").Text() : null;
            foreach (var name in new[] { document.Name, peer }.OfType<string>())
            {
                if (!owners.TryAdd(name, document))
                {
                    context.Error(
                        context.Written(document.Root, owners[name].Root),
                        "name",
                        $"{document.Label} and {owners[name].Label}{context.PlaceOf(owners[name].Root)} both configure the {what} {name}",
                        "one document for each"
                    );
                }
            }
        }
    }

    /// <summary>
    /// Warns about a Talos 1.14 control plane config without KubeProxyConfig. Deleting that document does not disable kube-proxy: Talos
    /// falls back to v1alpha1, where it is enabled by default (pkg/machinery/config/container/container.go, K8sProxyConfig).
    /// </summary>
    public static void CheckKubeProxy(ValidationContext context)
    {
        var documented = context.Documents.Any(document => document.Kind == "KubeProxyConfig");
        // Warn only if other control plane components use separate documents. In that format, a missing KubeProxyConfig means that the user
        // deleted it.
        var moved = context.Documents.Any(document => document.Kind is "KubeAPIServerConfig" or "KubeControllerManagerConfig");
        if (context.IsControlPlane && moved && !documented && context.Find("cluster.proxy") is null)
        {
            context.Warning(
                context.Legacy,
                "cluster.proxy",
                "without the KubeProxyConfig document, kube-proxy is enabled",
                "KubeProxyConfig with enabled: false",
                "deleting the document does not disable kube-proxy"
            );
        }
    }
}
