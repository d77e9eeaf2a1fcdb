using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Doctor;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>Finds the links on which Cilium's native acceleration fails with any NIC.</summary>
internal static class AccelerationRules
{
    private const string Expected = "best-effort or disabled";

    private static readonly NetworkLink s_kubeSpan = new("kubespan", LinkKind.WireGuard);

    public static void Check(ValidationContext config, NodeNetwork network, RenderRequest request)
    {
        if (CiliumXdp.Find(request.Spec.Cilium) is not { IsRequired: true } xdp)
        {
            return;
        }

        var addressed = network.Links.Where(link => link.Name != "lo" && (link.Addresses.Count > 0 || link.UsesDhcp));
        foreach (var link in network.HasKubeSpan ? addressed.Append(s_kubeSpan) : addressed)
        {
            var isNamed = xdp.Devices.Count > 0 && CiliumDevices.Selects(xdp.Devices, link.Name);
            if (!(isNamed || xdp.DetectsDevices) || FindObstacle(link, xdp, request.Spec) is not { } obstacle)
            {
                continue;
            }

            // Only warn for a cluster whose Cilium was installed by hand (chart defaults): it is already running, so its spec must still
            // load.
            var problem = $"native acceleration cannot attach to {link.Name}, {obstacle}";
            if ((isNamed || IsAlwaysDetected(link)) && request.Spec.Cilium.Defaults != CiliumDefaults.Chart)
            {
                config.Fault(FaultScope.Network, link.Place, xdp.Key, $"{problem}: Cilium's agent would crash in a loop", Expected);
            }
            else
            {
                config.Warning(link.Place, xdp.Key, $"{problem}: Cilium's agent crashes if it selects that link", Expected);
            }
        }
    }

    /// <summary>
    /// True if Cilium always detects the link as a device. Cilium selects links that have a route, but no bridges and few veths
    /// (pkg/datapath/linux, isSelectedDevice).
    /// </summary>
    private static bool IsAlwaysDetected(NetworkLink link) =>
        link.Kind is not (LinkKind.Bridge or LinkKind.Inner) && (link.UsesDhcp || link.Addresses.Any(own => own.IsGlobal));

    private static string? FindObstacle(NetworkLink link, CiliumXdp xdp, ClusterSpec spec) =>
        link.Kind switch
        {
            LinkKind.Vlan => "a VLAN",
            LinkKind.Bridge => "a bridge",
            LinkKind.WireGuard => "a WireGuard link",
            LinkKind.Inner => "a virtual link",
            LinkKind.Bond when FindBondSettingWithoutXdp(link) is { } setting => $"a bond with {setting}",
            // Report only an MTU above network.mtu, because the validation of Cilium's values already reports an oversized network.mtu.
            _ when xdp.Program == XdpProgram.WithoutFragments
                    && link.Mtu > Math.Max(NicDriver.LargestMtuWithoutFragments, spec.Network.Mtu) =>
                $"whose MTU {link.Mtu} needs Cilium 1.19",
            _ => null,
        };

    /// <summary>Returns the bond mode or hash policy that does not support XDP, if any (Linux: bond_main.c, bond_xdp_check).</summary>
    private static string? FindBondSettingWithoutXdp(NetworkLink bond)
    {
        var mode = (bond.Place.FindPath("bondMode") ?? bond.Place.FindPath("bond.mode")).Text();
        var hash = (bond.Place.FindPath("xmitHashPolicy") ?? bond.Place.FindPath("bond.xmitHashPolicy")).Text();
        return (mode, hash) switch
        {
            ("broadcast" or "balance-tlb" or "balance-alb", _) => mode,
            ("802.3ad" or "balance-xor", "vlan+srcmac") => hash,
            _ => null,
        };
    }
}
