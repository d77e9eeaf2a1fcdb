using Slipway.Core.Configs.Generation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>
/// Gives selected NICs the aliases that talhelper gives them from Talos 1.12 on (pkg/talos/networkconfig.go). Patches name links by these
/// aliases, and so do the names of VLANs.
/// </summary>
internal static class TalhelperAliases
{
    /// <summary>The keys of a deviceSelector, each with the equivalent link property in a CEL expression.</summary>
    private static readonly (string Key, string Property)[] s_patterns =
    [
        ("hardwareAddr", "mac(link.hardware_addr)"),
        ("permanentAddr", "mac(link.permanent_addr)"),
        ("busPath", "link.bus_path"),
        ("driver", "link.driver"),
        ("pciID", "link.pciid"),
    ];

    /// <summary>Replaces each deviceSelector in machine.network.interfaces with an alias.</summary>
    /// <returns>The documents that define these aliases and the aliases of bond members.</returns>
    public static List<YamlMappingNode> Assign(IReadOnlyList<YamlMappingNode> links)
    {
        var taken = links.Select(link => link.Find("interface").TextOrNothing()).ToHashSet();
        var documents = new List<YamlMappingNode>();
        foreach (var link in links)
        {
            var name = link.Find("interface").TextOrNothing();
            if (link.Find("deviceSelector") is YamlMappingNode { Children.Count: > 0 } selector)
            {
                if (name.Length == 0)
                {
                    name = Enumerable.Range(0, links.Count).Select(index => $"{Prefix(link)}{index}").First(taken.Add);
                }

                link.Put("deviceSelector", null);
                link.Put("interface", YamlBuilder.Text(name));
                documents.Add(Alias(name, selector));
            }

            documents.AddRange(link.FindPath("bond.deviceSelectors").Maps().Select((member, index) => Alias($"{name}-m{index}", member)));
        }

        return documents;
    }

    private static string Prefix(YamlMappingNode link) =>
        link switch
        {
            _ when !link.Find("bond").IsNil() => "bond",
            _ when !link.Find("bridge").IsNil() => "br",
            _ when !link.Find("wireguard").IsNil() => "wg",
            _ => "ethSel",
        };

    private static YamlMappingNode Alias(string name, YamlMappingNode selector)
    {
        List<string> conditions =
        [
            .. from pattern in s_patterns
            let value = selector.Find(pattern.Key).TextOrNothing()
            where value.Length > 0
            select $"glob({ScalarWriter.DoubleQuoted(value)}, {pattern.Property})",
        ];
        var physical = selector.Find("physical");
        if (!physical.IsNil())
        {
            conditions.Add(Scalars.IsTrue(physical) ? "link.type == 1" : "link.type != 1");
        }

        var match = YamlBuilder.Text(string.Join(" && ", conditions));
        return YamlBuilder.Document("LinkAliasConfig", ("name", YamlBuilder.Text(name)), ("selector", YamlBuilder.Map(("match", match))));
    }
}
