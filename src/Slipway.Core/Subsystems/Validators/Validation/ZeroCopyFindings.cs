using Slipway.Core.Cilium;
using Slipway.Core.Doctor;

namespace Slipway.Core.Validators;

/// <summary>
/// Finds settings in the spec that prevent XDP zero copy. For zero copy, Agave attaches an XDP program to the NIC's driver, and does not
/// start if that fails (xdp/src/transmitter.rs). The link.xdp check covers the causes that depend on the machine's driver.
/// </summary>
internal static class ZeroCopyFindings
{
    /// <summary>
    /// Finds the link that Agave uses for XDP: --xdp-interface, or else the link of the default route. Returns null if the spec does not
    /// determine the link.
    /// </summary>
    public static string? FindLink(NodeNetwork network, IEnumerable<AgaveOption> options) =>
        options.FirstOrDefault(option => option.Name == "--xdp-interface")?.Value
        ?? network.Links.FirstOrDefault(link => link.Routes.Any(route => route.IsDefault))?.Name
        ?? network.Links.FirstOrDefault(link => link.Dhcp4)?.Name;

    /// <summary>Combines all obstacles into one warning, because only one finding is reported for each option.</summary>
    public static PodFinding? Check(FinalPod pod, AgaveOption option) =>
        FindObstacles(pod).ToList() is [_, ..] all
            ? PodFinding.Warning(
                option,
                $"{string.Join(", and ", all.Select(one => one.Problem))}: Agave would not start",
                string.Join(", and ", all.Select(one => one.Expected)),
                "you can also leave the option out; Agave's XDP also works in copy mode"
            )
            : null;

    private static IEnumerable<(string Problem, string Expected)> FindObstacles(FinalPod pod)
    {
        if (XdpSlots.IsOccupiedByFilter(pod.Spec, pod.Node))
        {
            yield return (
                "needs the XDP slot of the NIC, which the XDP filter uses",
                "'xdpSlot: follow' in the node's profile with the NIC's name under 'interface'"
            );
        }

        if (CiliumXdp.Find(pod.Spec.Cilium) is { } cilium)
        {
            yield return ("needs the XDP slot of the NIC, which Cilium uses", $"{cilium.Key}: disabled");
        }

        var network = pod.Spec.NetworkOf(pod.Node);
        var name = FindLink(network, pod.Arguments.Given);
        if (network.Links.Any(link => link.Name == name && link.Kind != LinkKind.Nic))
        {
            yield return ($"does not work on {name}, which is no NIC", "--xdp-interface with a NIC's name");
        }

        var mtu = name is null || network.Links.Count == 0 ? pod.Spec.Network.Mtu : network.MtuOf(name);
        if (mtu > NicDriver.SafeMtuWithoutFragments)
        {
            yield return (
                $"loads a program that {(mtu > NicDriver.LargestMtuWithoutFragments ? "all" : "some")} drivers refuse at MTU {mtu}",
                $"network.mtu, and any interface.mtu, of at most {NicDriver.SafeMtuWithoutFragments}"
            );
        }
    }
}
