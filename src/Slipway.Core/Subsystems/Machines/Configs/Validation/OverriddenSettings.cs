using Slipway.Core.Configs.Rendering;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Warns about user settings in the legacy format that Talos accepts, but then overrides with a document that Slipway generates. Talos
/// rejects most such conflicts (old-forms.txt), and <see cref="PatchedKernelSettings"/> handles kernel settings. The remaining settings are
/// not migrated automatically, because that could cut a node off.
/// </summary>
internal static class OverriddenSettings
{
    private const string Links = "machine.network.interfaces";

    /// <summary>
    /// Maps each legacy link field to the documents and the field that override it (Talos: controllers/network, link_config.go and
    /// operator_config.go).
    /// </summary>
    private static readonly (string Old, string[] Kinds, string Field)[] s_ofLinks =
    [
        ("mtu", ["LinkConfig", "BondConfig", "VLANConfig"], "mtu"),
        ("bond.mode", ["BondConfig"], "bondMode"),
        ("bond.miimon", ["BondConfig"], "miimon"),
        ("bond.lacpRate", ["BondConfig"], "lacpRate"),
        ("bond.xmitHashPolicy", ["BondConfig"], "xmitHashPolicy"),
        ("bond.updelay", ["BondConfig"], "updelay"),
        ("bond.downdelay", ["BondConfig"], "downdelay"),
        ("dhcpOptions.routeMetric", ["DHCPv4Config"], "routeMetric"),
    ];

    public static void Check(ValidationContext config)
    {
        foreach (var link in config.Find(Links).Maps())
        {
            var name = link.Find("interface").Text();
            CheckLink(config, link, name, Links);
            foreach (var vlan in link.Find("vlans").Maps())
            {
                CheckLink(config, vlan, $"{name}.{vlan.Find("vlanId").Text()}", $"{Links}.vlans");
            }
        }

        // Check kernel settings for which the user wrote both the legacy field and the document that overrides it.
        foreach (var (kind, old) in PatchedKernelSettings.Forms)
        {
            if (config.Find(old) is YamlMappingNode settings && config.Documents.FirstOrDefault(one => one.Kind == kind) is { } document)
            {
                CheckKernelSettings(config, settings, old, document);
            }
        }

        // Next to a KubeAPIServerCAConfig document, Talos rejects cluster.ca but silently ignores cluster.acceptedCAs (container.go,
        // K8sAPIServerCAConfig).
        if (
            config.Find("cluster.acceptedCAs") is YamlSequenceNode { Children.Count: > 0 } accepted
            && config.Documents.FirstOrDefault(document => document.Kind == "KubeAPIServerCAConfig") is { } ca
        )
        {
            Warn(config, accepted, "cluster.acceptedCAs", ca, "set acceptedCAs in that document");
        }
    }

    private static void CheckKernelSettings(ValidationContext config, YamlMappingNode settings, string path, ConfigDocument document)
    {
        var winners = (document.Root.Find("params") as YamlMappingNode ?? []).Children.ToLookup(
            setting => PatchedKernelSettings.FileOf(setting.Key),
            setting => setting.Value.Text()
        );
        foreach (var (key, value) in settings.Children)
        {
            if (winners[PatchedKernelSettings.FileOf(key)].Any(winner => winner != value.Text()))
            {
                Warn(config, value, $"{path}.{key.KeyText()}", document, "set it only in that document");
            }
        }
    }

    private static void CheckLink(ValidationContext config, YamlMappingNode link, string? name, string path)
    {
        foreach (var document in config.Documents.Where(document => name is not null && document.Name == name))
        {
            foreach (var (old, _, field) in s_ofLinks.Where(setting => setting.Kinds.Contains(document.Kind)))
            {
                var ours = document.Root.Find(field);
                // A document without an MTU keeps the legacy MTU. A bond or DHCP document replaces all legacy bond or DHCP settings.
                var overrides = ours is null ? old != "mtu" : config.IsGenerated(ours);
                if (overrides && link.FindPath(old) is { } value && value.Text() != ours.Text())
                {
                    Warn(
                        config,
                        value,
                        $"{path}.{old}",
                        document,
                        $"set it in the node's interface in the spec, or {field} in that document"
                    );
                }
            }

            if (document.Kind == "DHCPv4Config" && link.Find("dhcp") is { } dhcp && !Scalars.IsTrue(dhcp))
            {
                Warn(config, dhcp, $"{path}.dhcp", document, "write the addresses into the node's interface in the spec");
            }
        }
    }

    private static void Warn(ValidationContext config, YamlNode value, string path, ConfigDocument winner, string hint)
    {
        if (!config.IsGenerated(value))
        {
            config.Warning(
                value,
                path,
                $"this has no effect: on Talos {config.Talos} the document {winner.Label} overrides it",
                hint: hint
            );
        }
    }
}
