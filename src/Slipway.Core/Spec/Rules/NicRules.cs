using Slipway.Core.Doctor;
using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules about a profile's offloads and its XDP slot.</summary>
internal static class NicRules
{
    public static void CheckOffloads(SpecValue root, SpecFindings findings)
    {
        foreach (var profile in root.Find("profiles")?.Entries.Values ?? [])
        {
            var usesXdp = root.TextOf("xdp", "mode") is not (null or "off") && profile.TextOf("xdpSlot") != XdpSlots.Tcx;
            var earlier = new List<(string Name, SpecValue Value)>();
            foreach (var (name, value) in profile.Find("nic", "features")?.Entries ?? new Dictionary<string, SpecValue>())
            {
                CheckName(name, value, findings);
                if (
                    usesXdp
                    && value.BooleanOf() == true
                    && Offloads.Expand(name).SelectMany(NicDriver.ListExcluding).ToList() is [_, ..] drivers
                )
                {
                    var message = $"with {name}, the drivers {string.Join(", ", drivers)} cannot run the XDP filter at the XDP hook";
                    findings.Advice(value, message, "false", "'slipway plan' checks the driver of each machine");
                }

                var (other, otherValue) = earlier.Find(pair => Offloads.Expand(pair.Name).SequenceEqual(Offloads.Expand(name)));
                if (other is not null && otherValue.BooleanOf() != value.BooleanOf())
                {
                    findings.Error(value, $"{name} and {other} are the same offload, but have different values", "one of the two names");
                }

                earlier.Add((name, value));
            }
        }
    }

    /// <summary>
    /// Checks that a node whose profile sets xdpSlot has an interface. Without an interface, the agent occupies the slot of every NIC.
    /// </summary>
    public static void CheckSlot(SpecValue root, SpecFindings findings)
    {
        foreach (var node in root.ItemsOf("nodes"))
        {
            if (
                node.Find("profile") is { } profile
                && ProfileRules.FindProfile(root, node)?.TextOf("xdpSlot") is not (null or XdpSlots.Own)
                && node.Find("interface") is null
            )
            {
                findings.Error(
                    profile,
                    $"the profile {profile.Text} sets xdpSlot, but the node does not name its NICs",
                    "interface.name",
                    "'slipway discover' shows each node's links"
                );
            }
        }
    }

    private static void CheckName(string name, SpecValue value, SpecFindings findings)
    {
        if (Offloads.Expand(name).Count == 0)
        {
            findings.Error(value, $"Linux no longer has the offload {name}", "no such key", "remove it");
        }
        else if (!Offloads.Names.Contains(name))
        {
            findings.Warning(
                value,
                $"Linux 6.18 has no offload {name}; with an unknown name Talos sets neither offloads nor queues",
                "a name of 'ethtool -k'",
                Offloads.Correct(name, Offloads.Names)
            );
        }
    }
}
