using System.Globalization;
using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.KubernetesUpgrades;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>Checks the sizes of the spec's pod and service ranges. The limits depend on control plane flags that patches may set.</summary>
internal static class RangeSizeRules
{
    private const int MaxServiceBits = 20;

    private const int MaxIpv6NodeBits = 16;

    /// <summary>
    /// The feature gates that together disable the bitmap allocator for service addresses, each with the minor version from which it is on
    /// by default.
    /// </summary>
    private static readonly (string Name, int Since)[] s_gates = [("MultiCIDRServiceAllocator", 33), ("DisableAllocatorDualWrite", 34)];

    /// <summary>
    /// Checks the size of the pod ranges. kube-controller-manager gives each node a subnet of each range (Kubernetes:
    /// pkg/controller/nodeipam).
    /// </summary>
    public static void CheckPodRanges(ValidationContext config, RenderRequest request)
    {
        // Talos checks a KubeNetworkConfig on workers too.
        var isChecked = config.IsControlPlane || config.Values("KubeNetworkConfig").Any();
        if (!isChecked || Flag(config, KubernetesPart.ControllerManager, "allocate-node-cidrs").Text() == "false")
        {
            return;
        }

        // Talos 1.14 always sets the per-family flags, and kube-controller-manager rejects node-cidr-mask-size next to them.
        if (
            Flag(config, KubernetesPart.ControllerManager, "node-cidr-mask-size") is not null
            && (config.Talos.IsAtLeast(1, 14) || request.Spec.Network.PodCidrs.Count > 1)
        )
        {
            const string Message = "kube-controller-manager would not start with node-cidr-mask-size, on Talos 1.14 or in a dual stack";
            config.Add(
                request.AtSpecKey(Severity.Error, "network.podCIDRs", Message, "node-cidr-mask-size-ipv4 or -ipv6", "rename the flag")
            );
            return;
        }

        var nodes = request.Spec.Nodes.Count;
        // With another IPAM mode, a node can run pods without its own subnet of the range.
        var needsPart = config.IsControlPlane && new ValueReader(request.CiliumValues ?? []).Text("ipam/mode") is null or "kubernetes";
        foreach (var range in Parse(request.Spec.Network.PodCidrs))
        {
            var mask = NodeMask(config, range);
            // Cap the count at 2^24 subnets, which exceeds any possible number of nodes.
            var room = range.Prefix > mask ? 0 : 1 << Math.Min(mask - range.Prefix, 24);
            var hint = $"each node uses a /{mask}; for another size, set {MaskSetting(config, range)}";
            if (room == 0 || (room < nodes && needsPart))
            {
                var message = $"pod range {range} is large enough for {room} nodes, but there are {nodes}";
                Refuse(message, $"a prefix of /{mask - (int)Math.Ceiling(Math.Log2(nodes))} or shorter");
            }
            else if (range.IsIpv6 && mask - range.Prefix > MaxIpv6NodeBits)
            {
                var message = $"pod range {range} is too large: kube-controller-manager would not start";
                Refuse(message, $"a prefix of /{mask - MaxIpv6NodeBits} or longer");
            }

            void Refuse(string message, string expected) =>
                config.Add(request.AtSpecKey(Severity.Error, "network.podCIDRs", message, expected, hint));
        }
    }

    /// <summary>
    /// Checks the size limit of the service ranges (Kubernetes: cmd/kube-apiserver/app/options/validation.go). Talos has its own rule for
    /// KubeNetworkConfig.
    /// </summary>
    public static void CheckServiceRanges(ValidationContext config, RenderRequest request)
    {
        var kubernetes = KubernetesRules.FindImage(config, KubernetesPart.ApiServer).Version ?? request.Spec.Kubernetes;
        var flag = Flag(config, KubernetesPart.ApiServer, "feature-gates");
        var gates = flag.Texts().Append(flag.TextOrNothing()).SelectMany(text => text.Replace(" ", "").Split(',')).ToList();
        var takesAny = s_gates.All(gate =>
            gates.Contains($"{gate.Name}=true") || (kubernetes.IsAtLeast(1, gate.Since) && !gates.Contains($"{gate.Name}=false"))
        );
        var refuser =
            config.Values("KubeNetworkConfig").Any() ? $"Talos {config.Talos} would refuse the config"
            : config.IsControlPlane && !takesAny ? $"kube-apiserver {kubernetes.Line} would not start"
            : null;
        foreach (var range in Parse(request.Spec.Network.ServiceCidrs))
        {
            if (refuser is not null && range.Bits - range.Prefix > MaxServiceBits)
            {
                var smaller = range with { Prefix = range.Bits - MaxServiceBits };
                config.Add(
                    request.AtSpecKey(
                        Severity.Error,
                        "network.serviceCIDRs",
                        $"service range {range} is too large: {refuser}",
                        $"a prefix of /{smaller.Prefix} or longer",
                        $"write {smaller}"
                    )
                );
            }
        }
    }

    private static int NodeMask(ValidationContext config, Cidr range)
    {
        var family = range.IsIpv6 ? 6 : 4;
        var setting = Flag(config, KubernetesPart.ControllerManager, $"node-cidr-mask-size-ipv{family}")
            ?? Flag(config, KubernetesPart.ControllerManager, "node-cidr-mask-size")
            ?? config.Find("KubeNetworkConfig", $"nodeCIDRMaskSizeIPv{family}");
        var text = setting.Text() ?? setting.Texts().LastOrDefault();
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var mask) && mask > 0 ? mask
            : range.IsIpv6 ? 64
            : 24;
    }

    private static string MaskSetting(ValidationContext config, Cidr range)
    {
        var ipVersion = range.IsIpv6 ? 6 : 4;
        return config.Values("KubeNetworkConfig").Any()
            ? $"nodeCIDRMaskSizeIPv{ipVersion} of KubeNetworkConfig in a patch for all nodes"
            : $"cluster.controllerManager.extraArgs.node-cidr-mask-size-ipv{ipVersion} in a patch for control planes";
    }

    private static YamlNode? Flag(ValidationContext config, KubernetesPart part, string name) =>
        config.Setting(part.Kind, $"extraArgs.{name}", $"{part.Field}.extraArgs.{name}").Value;

    private static IEnumerable<Cidr> Parse(IEnumerable<string> ranges) => ranges.Select(NetworkSettings.ParseRange).OfType<Cidr>();
}
