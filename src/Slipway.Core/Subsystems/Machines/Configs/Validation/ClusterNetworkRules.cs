using Slipway.Core.Access;
using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Doctor;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Checks the cluster's network in a config: its ranges, the access to the Kubernetes API, and that no other CNI or kube-proxy runs
/// alongside Cilium.
/// </summary>
internal static class ClusterNetworkRules
{
    private const string DefaultDomain = "cluster.local";
    private const string PortKey = "k8sServicePort";
    private const string Forever = "Talos installs it during bootstrap and never removes it";

    /// <summary>The flags that override the ranges for one component, each with the component's document kind and legacy path.</summary>
    private static readonly (string Kind, string Old, string Flag)[] s_flags =
    [
        ("KubeAPIServerConfig", "cluster.apiServer", "service-cluster-ip-range"),
        ("KubeControllerManagerConfig", "cluster.controllerManager", "service-cluster-ip-range"),
        ("KubeControllerManagerConfig", "cluster.controllerManager", "cluster-cidr"),
    ];

    /// <summary>
    /// Checks that the pod ranges, service ranges and DNS domain match the spec, from which Cilium's routing, the policies and the nodes'
    /// firewall are computed.
    /// </summary>
    public static void CheckClusterNetwork(ValidationContext config, RenderRequest request)
    {
        var network = request.Spec.Network;
        CheckRanges(config, "podSubnets", network.PodCidrs, NetworkSpec.DefaultPodCidr, "network.podCIDRs");
        CheckRanges(config, "serviceSubnets", network.ServiceCidrs, NetworkSpec.DefaultServiceCidr, "network.serviceCIDRs");
        var (domain, path) = config.Setting("KubeNetworkConfig", "dnsDomain", "cluster.network.dnsDomain");
        if ((domain.Text() is { Length: > 0 } found ? found : DefaultDomain) != network.DnsDomain)
        {
            config.Error(
                domain,
                path,
                $"the cluster's DNS domain would be {domain.Text() ?? DefaultDomain}, but the spec says {network.DnsDomain}",
                network.DnsDomain,
                "set network.dnsDomain in the spec and remove it from the patch"
            );
        }

        foreach (var (kind, old, flag) in s_flags)
        {
            var (value, place) = config.Setting(kind, $"extraArgs.{flag}", $"{old}.extraArgs.{flag}");
            var expected = flag == "cluster-cidr" ? network.PodCidrs : network.ServiceCidrs;
            if (value is not null && !Same(Texts(value).SelectMany(text => text.Split(',')), expected))
            {
                config.Error(
                    value,
                    place,
                    $"the flag {flag} is {string.Join(",", Texts(value))}, but the spec says {string.Join(",", expected)}",
                    string.Join(",", expected),
                    "remove the flag; Slipway sets it from the spec"
                );
            }
        }

        CheckClusterDns(config, network);
    }

    private static void CheckRanges(ValidationContext config, string field, IReadOnlyList<string> expected, string byDefault, string key)
    {
        var (node, path) = config.Setting("KubeNetworkConfig", field, $"cluster.network.{field}");
        List<string> found = Texts(node) is { Count: > 0 } ranges ? ranges : [byDefault];
        if (!Same(found, expected))
        {
            config.Error(
                node,
                path,
                $"{string.Join(", ", found)} here, but {string.Join(", ", expected)} in the spec, which Cilium, policies and firewall use",
                string.Join(", ", expected),
                $"set {key} in the spec and remove {field} from the patch"
            );
        }
    }

    /// <summary>
    /// Warns about clusterDNS addresses outside the service ranges, which probably belong to another cluster. Link-local addresses are
    /// allowed for a node-local DNS cache.
    /// </summary>
    private static void CheckClusterDns(ValidationContext config, NetworkSpec network)
    {
        var (node, path) = config.Setting("KubeletConfig", "clusterDNS", "machine.kubelet.clusterDNS");
        var foreign = Texts(node)
            .Where(text =>
                Cidrs.TryParse(text, out var address)
                && !network
                    .ServiceCidrs.Append("169.254.0.0/16")
                    .Append("fe80::/10")
                    .Any(range => Cidrs.TryParse(range, out var outer) && Cidrs.Contains(outer, address))
            )
            .ToList();
        if (foreign.Count > 0)
        {
            config.Warning(
                node,
                path,
                $"pods would use {string.Join(", ", foreign)} for DNS, which is not in the service ranges "
                    + $"{string.Join(", ", network.ServiceCidrs)}",
                hint: "remove clusterDNS: Talos derives it from the service ranges"
            );
        }
    }

    /// <summary>Compares ranges in order, because the first range determines the cluster's primary IP family.</summary>
    private static bool Same(IEnumerable<string> found, IEnumerable<string> expected) =>
        found.Select(Cidrs.Canonical).SequenceEqual(expected.Select(Cidrs.Canonical));

    private static List<string> Texts(YamlNode? node) => node.Text() is { Length: > 0 } text ? [text] : node.Texts();

    /// <summary>
    /// Warns if a patch gives a node a different endpoint than the spec. This is not an error, because a second address may lead to the
    /// same API, and an imported cluster may use one.
    /// </summary>
    public static void CheckEndpoint(ValidationContext config, RenderRequest request)
    {
        var (node, path) = config.Setting("KubeClusterConfig", "endpoint", "cluster.controlPlane.endpoint");
        if (Uri.TryCreate(node.Text(), UriKind.Absolute, out var found) && found != request.Spec.Endpoint)
        {
            var expected = KubernetesAccess.FormatEndpoint(request.Spec.Endpoint);
            config.Warning(
                node,
                path,
                $"the endpoint is {node.Text()} here, but {expected} in the spec: the cluster's API must respond at both",
                expected,
                "set endpoint in the spec and remove it from the patch"
            );
        }
    }

    /// <summary>
    /// Checks that KubePrism listens where Cilium's agents expect the API server. If it is off or on another port, every agent crash-loops
    /// and no node becomes Ready.
    /// </summary>
    public static void CheckKubePrism(ValidationContext config, RenderRequest request)
    {
        if (LocalPort(request) is not { } expected)
        {
            return;
        }

        var port = NodeIntentReader.KubePrismPort(config.Documents);
        if (port?.ToString(System.Globalization.CultureInfo.InvariantCulture) == expected)
        {
            return;
        }

        const string Feature = "machine.features.kubePrism";
        var document = config.Documents.LastOrDefault(document => document.Kind == "KubePrismConfig")?.Root;
        var legacyField = port is null ? $"{Feature}.enabled" : $"{Feature}.port";
        var at = document is not null ? document.Find("port") ?? document : config.Written(config.Find(legacyField), config.Find(Feature));
        var message =
            $"KubePrism is {(port is null ? "off" : $"on port {port}")}, but Cilium's agents use localhost:{expected} for "
            + $"the Kubernetes API ({PortKey})";
        if (
            port is not null
            && (at is null || config.IsGenerated(at))
            && UserValues.Read(request.Spec.Cilium, request.SpecFile, []).Places.TryGetValue(PortKey, out var place)
        )
        {
            // No patch set the port, so the mistake is in the Cilium values.
            var hint = $"remove {PortKey}, or move KubePrism to port {expected} with a patch";
            config.Add(
                Diagnostic.AtLine(request.SpecFile, place.Line, place.Column, message, $"{port}", hint) with
                {
                    Path = YamlValues.Dotted(PortKey),
                }
            );
            return;
        }

        config.Error(
            at,
            document is null ? Feature : "KubePrismConfig.port",
            message,
            $"on port {expected}",
            port is null ? "enable KubePrism" : $"remove the port, or set {PortKey}: {port} in cilium.values"
        );
    }

    /// <summary>Returns the localhost port on which Cilium's agents expect the API; null if the Cilium values name another host.</summary>
    private static string? LocalPort(RenderRequest request) =>
        request.CiliumValues?["k8sServiceHost"]?.ToString() is "localhost" or "127.0.0.1" or "::1"
            ? request.CiliumValues[PortKey]?.ToString()
            : null;

    /// <summary>
    /// Rejects flannel and kube-proxy alongside Cilium. Talos creates their manifests at bootstrap and never removes them, so this must be
    /// correct before the first control plane gets its config. Only control planes render these manifests.
    /// </summary>
    public static void CheckTalosNetworking(ValidationContext config, RenderRequest request)
    {
        if (request.Node.Role != NodeRole.ControlPlane)
        {
            return;
        }

        CheckOtherCni(config);
        CheckKubeProxy(config, request);
    }

    private static void CheckOtherCni(ValidationContext config)
    {
        var flannel = config.Documents.FirstOrDefault(document => document.Kind == "KubeFlannelCNIConfig")?.Root;
        var legacy = config.Find("cluster.network");
        var name = config.Find("cluster.network.cni.name");
        if (flannel is not null)
        {
            Report(flannel, "KubeFlannelCNIConfig", "flannel");
        }
        else if (legacy is YamlMappingNode && name.Text() != "none")
        {
            // Talos defaults to flannel, but only if the config has the v1alpha1 section cluster.network.
            Report(name ?? legacy, "cluster.network.cni.name", name.Text() ?? "flannel");
        }

        void Report(YamlNode at, string path, string cni) =>
            config.Error(
                at,
                path,
                $"the CNI {cni} would run alongside Cilium; {Forever}",
                "none",
                "remove it from the patch: Cilium is the cluster's CNI"
            );
    }

    private static void CheckKubeProxy(ValidationContext config, RenderRequest request)
    {
        var proxy = ReadKubeProxy(config);
        var usesChartDefaults = request.Spec.Cilium.Defaults == CiliumDefaults.Chart;
        var isReplaced = !usesChartDefaults || request.CiliumValues is not { } values || ChartDefaults.IsOn(values, "kubeProxyReplacement");
        if (proxy.IsOn && !usesChartDefaults)
        {
            config.Error(
                proxy.Location,
                proxy.Path,
                $"kube-proxy would run alongside Cilium, which replaces it; {Forever}",
                proxy.OffValue,
                "remove it from the patch"
            );
        }
        else if (proxy.IsOn && isReplaced)
        {
            config.Warning(
                proxy.Location,
                proxy.Path,
                "kube-proxy is enabled alongside Cilium, which replaces it",
                proxy.OffValue,
                "remove it from the patch"
            );
        }
        else if (!proxy.IsOn && !isReplaced)
        {
            config.Warning(
                proxy.Location,
                proxy.Path,
                "kube-proxy is off, and Cilium does not replace it: Services may not work",
                "one of the two",
                "remove kubeProxyReplacement from cilium.values"
            );
        }
    }

    /// <summary>Reads the KubeProxyConfig document if there is one, else the legacy section. kube-proxy is on by default in both.</summary>
    private static KubeProxySetting ReadKubeProxy(ValidationContext config)
    {
        if (config.Documents.FirstOrDefault(document => document.Kind == "KubeProxyConfig")?.Root is { } root)
        {
            var enabled = root.Find("enabled");
            return new(IsOn: enabled.IsNil() || Scalars.IsTrue(enabled), enabled ?? root, "KubeProxyConfig.enabled", OffValue: "false");
        }

        var section = config.Find("cluster.proxy") as YamlMappingNode;
        var disabled = section?.Find("disabled");
        return new(IsOn: disabled.IsNil() || !Scalars.IsTrue(disabled), disabled ?? section, "cluster.proxy.disabled", OffValue: "true");
    }

    private sealed record KubeProxySetting(bool IsOn, YamlNode? Location, string Path, string OffValue);
}
