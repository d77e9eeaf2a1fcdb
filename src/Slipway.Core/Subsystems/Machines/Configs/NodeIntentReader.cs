using System.ComponentModel;
using System.Globalization;
using Slipway.Core.Filter;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Doctor;

/// <summary>Reads a node's desired settings from a machine config. As in Talos, a document overrides the matching v1alpha1 field.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NodeIntentReader
{
    /// <summary>
    /// Reads the settings. Invalid text gives an empty result, because configs are validated when they are rendered or accepted.
    /// </summary>
    public static NodeIntent Read(string config)
    {
        var documents = MachineConfigText.ReadShared(config);
        var machine = documents.FirstOrDefault(document => document.IsLegacy)?.Root.Map("machine");
        var network = NodeNetworkReader.Read(documents, address: "");
        return new NodeIntent
        {
            Sysctls = Settings("/proc/sys", machine?.Map("sysctls"), documents, "SysctlConfig"),
            Sysfs = Settings("/sys", machine?.Map("sysfs"), documents, "SysfsConfig"),
            KernelArguments = [.. Texts(machine?.Map("install")?.Find("extraKernelArgs"))],
            Links = Links(network, documents),
            Network = network,
            Limits = Limits([
                machine?.Map("baseRuntimeSpecOverrides"),
                .. FindKind(documents, "CRIBaseRuntimeSpecConfig").Select(document => document.Root.Map("overrides")),
            ]),
            SeccompProfiles =
            [
                .. (machine?.Find("seccompProfiles")).Maps().Select(profile => profile.Find("name").Text()).OfType<string>(),
            ],
            Labels = NodeTexts(machine?.Map("nodeLabels"), documents, "labels"),
            Taints =
            [
                .. NodeTexts(machine?.Map("nodeTaints"), documents, "taints").Select(taint => NodeTaint.Parse(taint.Key, taint.Value)),
            ],
            KubePrismPort = KubePrismPort(documents),
            CpuManagerPolicy = FindKind(documents, "KubeletConfig")
                .Select(document => document.Root.Map("config"))
                .Prepend(machine?.Map("kubelet")?.Map("extraConfig"))
                .Select(config => config?.Find("cpuManagerPolicy").Text())
                .LastOrDefault(policy => policy is not null),
            EphemeralDisk = FindKind(documents, "VolumeConfig")
                .LastOrDefault(document => document.Name == "EPHEMERAL")
                ?.Root.Map("provisioning")
                ?.Map("diskSelector")
                ?.Find("match")
                .Text(),
            BlocksIngress = FindKind(documents, "NetworkDefaultActionConfig").LastOrDefault()?.Root.Find("ingress").Text() == "block",
            HasFirewallRules = FindKind(documents, "NetworkRuleConfig").Any(),
            ExtensionServices =
            [
                .. FindKind(documents, "ExtensionServiceConfig")
                    .Where(document => FilterSettings.ReadMode([document]) != FilterMode.Off)
                    .Select(document => document.Name)
                    .OfType<string>(),
            ],
        };
    }

    /// <summary>
    /// Returns KubePrism's port; null if KubePrism is off. Talos' default is 7445 (pkg/machinery/constants, DefaultKubePrismPort).
    /// </summary>
    internal static int? KubePrismPort(IReadOnlyList<ConfigDocument> documents)
    {
        if (FindKind(documents, "KubePrismConfig").LastOrDefault()?.Root is { } document)
        {
            return Number(document.Find("port")) ?? 7445;
        }

        var feature = documents.FirstOrDefault(document => document.IsLegacy)?.Root.Map("machine")?.Map("features")?.Map("kubePrism");
        return Scalars.IsTrue(feature?.Find("enabled")) ? Number(feature!.Find("port")) ?? 7445 : null;
    }

    private static Dictionary<string, string> NodeTexts(YamlMappingNode? old, IReadOnlyList<ConfigDocument> documents, string key) =>
        FindKind(documents, "KubeNodeConfig")
            .Select(document => document.Root.Map(key))
            .Prepend(old)
            .SelectMany(Pairs)
            .GroupBy(pair => pair.Key, StringComparer.Ordinal)
            .ToDictionary(pairs => pairs.Key, pairs => pairs.Last().Value.Text() ?? "", StringComparer.Ordinal);

    private static List<KernelSetting> Settings(string root, YamlMappingNode? old, IReadOnlyList<ConfigDocument> documents, string kind)
    {
        var all = new SortedDictionary<string, KernelSetting>(StringComparer.Ordinal);
        foreach (
            var map in FindKind(documents, kind).Select(document => document.Root.Map("params")).Prepend(old).OfType<YamlMappingNode>()
        )
        {
            foreach (var (key, value) in Pairs(map))
            {
                var path = KernelPath.Combine(root, key);
                all[path] = new KernelSetting(key, path, value.Text() ?? "");
            }
        }

        return [.. all.Values];
    }

    private static Dictionary<string, LinkIntent> Links(NodeNetwork network, IReadOnlyList<ConfigDocument> documents)
    {
        var links = network
            .Links.Where(link => link.HasCable)
            .ToDictionary(link => link.Name, link => new LinkIntent { Mtu = link.Mtu }, StringComparer.Ordinal);
        foreach (var document in FindKind(documents, "EthernetConfig").Where(document => document.Name is not null))
        {
            Set(document.Name!, link =>
                link with
                {
                    Rings = Numbers(document.Root.Map("rings")),
                    Channels = Numbers(document.Root.Map("channels")),
                    Features = Pairs(document.Root.Map("features"))
                        .ToDictionary(pair => pair.Key, pair => Scalars.IsTrue(pair.Value), StringComparer.Ordinal),
                }
            );
        }

        return links;

        void Set(string name, Func<LinkIntent, LinkIntent> change) =>
            links[name] = change(links.GetValueOrDefault(name) ?? new LinkIntent());
    }

    private static Dictionary<string, long> Limits(IEnumerable<YamlMappingNode?> overrides)
    {
        var limits = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var limit in overrides.SelectMany(map => (map?.Map("process")?.Find("rlimits")).Maps()))
        {
            if (
                limit.Find("type").Text() is { } type
                && long.TryParse(limit.Find("soft").Text(), CultureInfo.InvariantCulture, out var soft)
            )
            {
                limits[type] = soft;
            }
        }

        return limits;
    }

    private static IEnumerable<ConfigDocument> FindKind(IEnumerable<ConfigDocument> documents, string kind) =>
        documents.Where(document => document.Kind == kind);

    private static YamlMappingNode? Map(this YamlMappingNode map, string key) => map.Find(key) as YamlMappingNode;

    private static IEnumerable<string> Texts(YamlNode? list) =>
        (list as YamlSequenceNode)?.Select(item => item.Text()).OfType<string>() ?? [];

    private static int? Number(YamlNode? node) =>
        int.TryParse(node.Text(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static IEnumerable<(string Key, YamlNode Value)> Pairs(YamlMappingNode? map) =>
        map?.Children.Select(pair => (pair.Key.KeyText(), pair.Value)) ?? [];

    private static Dictionary<string, int> Numbers(YamlMappingNode? map) =>
        Pairs(map)
            .Select(pair => (pair.Key, Value: Number(pair.Value)))
            .Where(pair => pair.Value is not null)
            .ToDictionary(pair => pair.Key, pair => pair.Value!.Value, StringComparer.Ordinal);
}
