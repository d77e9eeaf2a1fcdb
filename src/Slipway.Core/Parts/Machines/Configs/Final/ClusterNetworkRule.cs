using Slipway.Core.Configs.Rendering;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Pod ranges, service ranges and the DNS domain are the spec's: Cilium's routing, the policies and the nodes' firewall are computed from
/// it.
/// </summary>
internal sealed class ClusterNetworkRule : IFinalConfigRule
{
    private const string DefaultDomain = "cluster.local";

    /// <summary>Flags that override the ranges for one component, and where each component's flags are.</summary>
    private static readonly (string Kind, string Old, string Flag)[] s_flags =
    [
        ("KubeAPIServerConfig", "cluster.apiServer", "service-cluster-ip-range"),
        ("KubeControllerManagerConfig", "cluster.controllerManager", "service-cluster-ip-range"),
        ("KubeControllerManagerConfig", "cluster.controllerManager", "cluster-cidr"),
    ];

    public void Check(ValidationContext config, RenderRequest request)
    {
        var network = request.Spec.Network;
        Ranges(config, "podSubnets", network.PodCidrs, NetworkSpec.DefaultPodCidr, "network.podCIDRs");
        Ranges(config, "serviceSubnets", network.ServiceCidrs, NetworkSpec.DefaultServiceCidr, "network.serviceCIDRs");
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

        ClusterDns(config, network);
    }

    private static void Ranges(ValidationContext config, string field, IReadOnlyList<string> expected, string byDefault, string key)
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

    /// <summary>A DNS cache on the node has a link-local address; anything else outside the service ranges is another cluster's.</summary>
    private static void ClusterDns(ValidationContext config, NetworkSpec network)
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

    /// <summary>The order counts: the first range decides the cluster's IP family.</summary>
    private static bool Same(IEnumerable<string> found, IEnumerable<string> expected) =>
        found.Select(Cidrs.Canonical).SequenceEqual(expected.Select(Cidrs.Canonical));

    private static List<string> Texts(YamlNode? node) =>
        node switch
        {
            YamlSequenceNode list => [.. list.Children.Select(item => item.Text()).OfType<string>()],
            YamlScalarNode { Value.Length: > 0 } scalar => [scalar.Value],
            _ => [],
        };
}
