using Slipway.Agent.Configuration;
using Slipway.Xdp.Attaching;
using Slipway.Xdp.Network;

namespace Slipway.Agent.Filtering;

/// <summary>
/// Selects the interfaces to guard: the configured interfaces, or else all physical ones. A bond is replaced by its slaves, because packets
/// arrive on those.
/// </summary>
internal static class InterfaceChoice
{
    public static IReadOnlyList<(Nic Nic, SlotPolicy Slot)> Choose(
        IReadOnlyList<InterfaceConfig> configured,
        IReadOnlyList<Nic> all,
        Action<string> problem
    )
    {
        if (configured.Count == 0)
        {
            return
            [
                .. all.Where(nic => nic.Kind.Length == 0 && nic.Mac.Length > 0 && nic.Mac != "00:00:00:00:00:00")
                    .Select(nic => (nic, SlotPolicy.Own)),
            ];
        }

        var chosen = new List<(Nic, SlotPolicy)>();
        foreach (var config in configured)
        {
            var found = all.Where(nic => config.Name is { } name ? nic.Name == name : IsDevice(nic, config.Mac!)).ToList();
            if (found.Count == 0)
            {
                problem($"there is no interface {config.Name ?? config.Mac} (yet)");
            }

            foreach (var nic in found.SelectMany(nic => nic.Kind == "bond" ? all.Where(slave => slave.Master == nic.Index) : [nic]))
            {
                if (chosen.All(entry => entry.Item1.Index != nic.Index))
                {
                    chosen.Add((nic, config.Slot));
                }
            }
        }

        return chosen;
    }

    /// <summary>Matches on the permanent MAC address, because VLANs and bond slaves may use another device's MAC address.</summary>
    private static bool IsDevice(Nic nic, string mac) => nic.PermanentMac == mac && nic.Kind is not ("vlan" or "macvlan" or "ipvlan");
}
