using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>Checks the node's links that an explicit list of Cilium devices omits.</summary>
internal static class CiliumDeviceRules
{
    private const string Key = "cilium.devices";

    public static void Check(ValidationContext config, NodeNetwork network, RenderRequest request)
    {
        var values = new ValueReader(request.CiliumValues ?? []);
        var devices = values.Words("devices");
        if (devices.Count == 0 || values.Flag("forceDeviceDetection"))
        {
            return;
        }

        foreach (
            var link in network.Links.Where(link =>
                link is { IsSelected: false, HasCable: true } && !CiliumDevices.Selects(devices, link.Name)
            )
        )
        {
            var lack = $"Cilium's devices ({string.Join(", ", devices)}) lack {link.Name}";
            var hint = $"add {link.Name}, or remove {Key} to let Cilium find all links";
            if (IsCutVlan(link, devices, values))
            {
                var cut = $"{lack}, a VLAN on {link.Lower[0]}: Cilium would drop all its frames as soon as the agent starts";
                const string expected = "the VLAN among the devices, or its id in bpf.vlanBypass";
                // Only warn if Cilium was installed by hand (chart defaults), because that cluster may already run with a broken VLAN. It
                // is still an error if cluster traffic uses the VLAN.
                if (request.Spec.Cilium.Defaults == CiliumDefaults.Chart && !CarriesCluster(network, link, request.Node))
                {
                    config.Warning(link.Place, Key, cut, expected, hint);
                }
                else
                {
                    config.Error(link.Place, Key, cut, expected, hint);
                }
            }
            // Cilium routes to other nodes over the device that has the node's Kubernetes address.
            else if (network.KubeletAddresses is [var address, ..] && network.LinkWith(address) == link)
            {
                config.Warning(
                    link.Place,
                    Key,
                    $"{lack}, which has the node's address in Kubernetes: services and host policies would not work between nodes",
                    "the link of the cluster's own traffic among them",
                    hint
                );
            }
            else if (LeadsOutside(network, link, devices))
            {
                config.Warning(
                    link.Place,
                    Key,
                    $"{lack}, which leads outside the cluster: host policies, NodePorts and eBPF masquerading would not work there",
                    "every link with a default route or a public address among them",
                    hint
                );
            }
        }
    }

    /// <summary>
    /// True if Cilium would drop the VLAN's frames. On a device, Cilium passes only the tags of VLANs that are devices too, and those in
    /// bpf.vlanBypass, where 0 means all (Cilium: pkg/datapath/linux/config, vlanFilterMacros).
    /// </summary>
    private static bool IsCutVlan(NetworkLink link, IReadOnlyList<string> devices, ValueReader values) =>
        link is { Kind: LinkKind.Vlan, Lower: [var parent] }
        && (link.Addresses.Count > 0 || link.UsesDhcp)
        && CiliumDevices.Selects(devices, parent)
        && !values.Words("bpf/vlanBypass").Any(id => id == "0" || id == $"{link.VlanId}");

    private static bool CarriesCluster(NodeNetwork network, NetworkLink link, NodeSpec node) =>
        link == network.ClusterLink
        || link.Addresses.Any(own =>
            $"{own.Address}" == node.Address || (node.Role == NodeRole.ControlPlane && network.EtcdAddresses.Contains(own.Address))
        );

    private static bool LeadsOutside(NodeNetwork network, NetworkLink link, IReadOnlyList<string> devices)
    {
        if (HasDefaultRoute(link) || link.Addresses.Any(own => own is { IsGlobal: true, IsPrivate: false }))
        {
            return true;
        }

        // Assume that this link gets the default route by DHCP, unless a link has a static default route or a Cilium device uses DHCP too.
        return link.Dhcp4 && !network.Links.Any(other => HasDefaultRoute(other) || IsDeviceWithDhcp(other));

        bool IsDeviceWithDhcp(NetworkLink other) => other.Dhcp4 && (other.IsSelected || CiliumDevices.Selects(devices, other.Name));
    }

    private static bool HasDefaultRoute(NetworkLink link) => link.Routes.Any(route => route.IsDefault);
}
