using System.Globalization;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Slipway.MachineConfig.Yaml;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Resources;

/// <summary>Reads the network in META's key 0x0a (Talos: runtime/v1alpha1/platform/metal/metal.go).</summary>
internal static class MetaNetwork
{
    public const uint Key = 0x0a;

    /// <summary>The working links that the key configures. Empty if the key is missing, or if Talos could not parse it.</summary>
    public static IReadOnlyList<HostedLink> Read(IReadOnlyDictionary<uint, string> meta, NodeHardware hardware, ReleaseVersion talos)
    {
        var findings = new List<Diagnostic>();
        if (!meta.TryGetValue(Key, out var text) || YamlText.Load("META", text, findings) is not [var root] || findings.Count > 0)
        {
            return [];
        }

        var nics = hardware.Links.Select(nic => nic.Name).ToList();
        var bonded = FindUpLinks(root).Where(link => link.TextAt("masterName") is not null).Select(link => link.TextAt("name")!);
        var freeNics = nics.Except(bonded).ToList();
        var addressedNics = freeNics.Select(name => ReadLink(root, name)).Where(link => link.IsLeased || link.Addresses.Count > 0);
        var bonds = FindLogicalLinks(root, "bond")
            .Where(bond => KernelAccepts(bond, talos))
            .Select(bond => ReadBond(root, bond, nics))
            .Where(bond => bond.Members.Count > 0)
            .ToList();
        var vlanParents = freeNics.Concat(bonds.Select(bond => bond.Name)).ToList();
        var vlans = FindLogicalLinks(root, "vlan")
            .Where(vlan => vlan.TextAt("vlan", "vlanProtocol") is "802.1q" or "802.1ad")
            .Select(vlan => ReadVlan(root, vlan))
            .Where(vlan => vlanParents.Contains(vlan.Vlan!.Value.Parent));
        return [.. addressedNics, .. bonds, .. vlans];
    }

    private static IEnumerable<YamlNode> FindUpLinks(YamlNode root) => root.ItemsAt("links").Where(link => link.FlagAt("up"));

    private static IEnumerable<YamlNode> FindLogicalLinks(YamlNode root, string kind) =>
        FindUpLinks(root).Where(link => link.FlagAt("logical") && link.TextAt("kind") == kind && link.TextAt("type") == "ether");

    private static bool KernelAccepts(YamlNode bond, ReleaseVersion talos)
    {
        if (talos >= new ReleaseVersion(1, 12, 2))
        {
            return true;
        }

        // The kernel rejects 0 for lpInterval and adActorSysPrio (Linux: bond_options.c), and older Talos versions send 0 if the setting is
        // missing.
        var isLacp = bond.TextAt("bondMaster", "mode") == "802.3ad";
        var lacksPriority = isLacp && bond.TextAt("bondMaster", "adActorSysPrio") is null;
        return bond.TextAt("bondMaster", "lpInterval") is not null && !lacksPriority;
    }

    private static HostedLink ReadBond(YamlNode root, YamlNode bond, List<string> nics)
    {
        var name = bond.TextAt("name");
        var members = FindUpLinks(root).Where(link => link.TextAt("masterName") == name).Select(link => link.TextAt("name")!);
        return ReadLink(root, name ?? "") with
        {
            BondMode = bond.TextAt("bondMaster", "mode") ?? "balance-rr",
            Members = [.. members.Intersect(nics)],
        };
    }

    private static HostedLink ReadVlan(YamlNode root, YamlNode vlan) =>
        ReadLink(root, vlan.TextAt("name") ?? "") with
        {
            Vlan = (vlan.TextAt("parentName") ?? "", vlan.TextAt("vlan", "vlanID")),
        };

    private static HostedLink ReadLink(YamlNode root, string name)
    {
        var mtuText = FindUpLinks(root).FirstOrDefault(link => link.TextAt("name") == name).TextAt("mtu");

        // Ignore addresses without the permanent flag, because they are not stable.
        var addresses = root.ItemsAt("addresses")
            .Where(item => item.TextAt("linkName") == name && item.TextAt("flags") == "permanent")
            .Select(item => item.TextAt("address"))
            .OfType<string>();

        // Keep a route without a gateway only if its scope is "link", because only then does it make other routes' gateways reachable.
        var routes = root.ItemsAt("routes")
            .Where(item => item.TextAt("outLinkName") == name && item.TextAt("table") == "main")
            .Where(item => item.TextAt("gateway") is not null || item.TextAt("scope") == "link")
            .Select(item => (item.TextAt("dst") ?? "", item.TextAt("gateway")));
        return new(name)
        {
            IsLeased = root.ItemsAt("operators").Any(item => item.TextAt("linkName") == name && item.TextAt("operator") == "dhcp4"),
            Mtu = int.TryParse(mtuText, CultureInfo.InvariantCulture, out var mtu) ? mtu : null,
            Addresses = [.. addresses],
            Routes = [.. routes],
        };
    }
}
