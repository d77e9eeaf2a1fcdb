using Slipway.Core.Configs.Generation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Turns the settings of a node in talconfig.yaml into documents of a machine config.</summary>
internal static class TalhelperConfig
{
    /// <summary>The node settings that are copied unchanged into the machine config, each with its path there.</summary>
    private static readonly (string Key, string[] Place)[] s_config =
    [
        ("machineDisks", ["machine", "disks"]),
        ("machineFiles", ["machine", "files"]),
        ("kernelModules", ["machine", "kernel", "modules"]),
        ("networkInterfaces", ["machine", "network", "interfaces"]),
        ("certSANs", ["machine", "certSANs"]),
    ];

    /// <summary>The node settings that are lists of config documents, each with the kind of those documents.</summary>
    private static readonly (string Key, string Kind)[] s_documents =
    [
        ("extensionServices", "ExtensionServiceConfig"),
        ("userVolumes", "UserVolumeConfig"),
        ("volumes", "VolumeConfig"),
    ];

    /// <param name="setting">Gives the node's value of a key, or null.</param>
    /// <param name="hostname">The hostname; null if it equals the node's name.</param>
    /// <param name="kernelArguments">The kernel arguments that belong in the config.</param>
    public static List<YamlMappingNode> Documents(
        Func<string, YamlNode?> setting,
        string? hostname,
        YamlNode? kernelArguments,
        string talos
    )
    {
        var hasNetworkDocuments = ToolDraft.IsAtLeast(talos, 12);
        var hasNodeDocument = ToolDraft.IsAtLeast(talos, 14);
        var annotations = setting("nodeAnnotations");
        var servers = setting("nameservers");
        var noSearch = setting("disableSearchDomain");
        var name = hostname is null ? null : YamlBuilder.Text(hostname);
        var network = YamlBuilder.Section(("hostname", name), ("nameservers", servers), ("disableSearchDomain", noSearch));
        var config = YamlBuilder.Map(
            (
                "machine",
                YamlBuilder.Section(
                    ("network", hasNetworkDocuments ? null : network),
                    ("install", YamlBuilder.Section(("extraKernelArgs", kernelArguments))),
                    ("nodeAnnotations", hasNodeDocument ? null : annotations)
                )
            )
        );
        foreach (var (key, place) in s_config)
        {
            if (setting(key) is { } value)
            {
                place[..^1].Aggregate(config, Section).Put(YamlBuilder.Text(place[^1]), value.Copy());
            }
        }

        var aliases = hasNetworkDocuments ? TalhelperAliases.Assign([.. config.FindPath("machine.network.interfaces").Maps()]) : [];
        List<YamlMappingNode> documents = config.Children.Count > 0 ? [config] : [];
        documents.AddRange(aliases);
        if (hasNetworkDocuments)
        {
            documents.AddRange(NetworkDocuments(name, servers, noSearch));
        }

        if (hasNodeDocument && annotations is not null)
        {
            documents.Add(YamlBuilder.Document("KubeNodeConfig", ("annotations", annotations)));
        }

        documents.AddRange(s_documents.SelectMany(kind => setting(kind.Key).Maps().Select(item => Document(kind.Kind, item))));
        documents.AddRange(Firewall(setting("ingressFirewall") as YamlMappingNode));
        return documents;
    }

    private static IEnumerable<YamlMappingNode> NetworkDocuments(YamlNode? hostname, YamlNode? servers, YamlNode? noSearch)
    {
        if (hostname is not null)
        {
            yield return YamlBuilder.Document("HostnameConfig", ("hostname", hostname));
        }

        if ((servers ?? noSearch) is not null)
        {
            yield return YamlBuilder.Document(
                "ResolverConfig",
                (
                    "nameservers",
                    servers is null
                        ? null
                        : YamlBuilder.List(servers.Texts().Select(server => YamlBuilder.Map(("address", YamlBuilder.Text(server)))))
                ),
                ("searchDomains", YamlBuilder.Section(("disableDefault", noSearch)))
            );
        }
    }

    private static IEnumerable<YamlMappingNode> Firewall(YamlMappingNode? firewall)
    {
        if (firewall is null)
        {
            yield break;
        }

        yield return YamlBuilder.Document(
            "NetworkDefaultActionConfig",
            ("ingress", YamlBuilder.Text(firewall.Find("defaultAction").Text() ?? "block"))
        );
        foreach (var rule in firewall.Find("rules").Maps())
        {
            yield return Document("NetworkRuleConfig", rule);
        }
    }

    private static YamlMappingNode Document(string kind, YamlMappingNode content) =>
        YamlBuilder.Document(kind, content.Children.Select(pair => (pair.Key.KeyText(), (YamlNode?)pair.Value)));

    /// <summary>Returns the mapping under a key, and adds it if it is missing.</summary>
    private static YamlMappingNode Section(YamlMappingNode parent, string key)
    {
        var section = parent.Find(key) as YamlMappingNode ?? [];
        parent.Put(key, section);
        return section;
    }
}
