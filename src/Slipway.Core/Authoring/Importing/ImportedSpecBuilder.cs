using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Generation;
using Slipway.Core.Spec.Drafting;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing;

/// <summary>Writes the cluster.yaml of a running cluster from its facts and the choices that were made.</summary>
internal sealed class ImportedSpecBuilder(LiveCluster cluster, ImportDraft draft)
{
    /// <summary>The file for a stake list that is embedded in the machine config.</summary>
    public const string StakeFile = "stake.json";

    private const int LongestName = 32;

    private static readonly string[] s_groups = ["all", "controlPlane", "worker"];

    private readonly LiveNode _lead = cluster.Nodes[0];

    private readonly LivePolicies _policies = new(cluster.Cluster);

    private readonly LiveCilium _cilium = new(LiveCilium.Release(cluster.Cluster)?.Values ?? []);

    /// <summary>The spec that 'init' would write; null if the cluster already runs Cilium.</summary>
    private YamlNode? Drafted => cluster.NeedsNewCilium ? draft.Root : null;

    /// <summary>The single virtual IP that all control planes share; null if there is none.</summary>
    private IPAddress? VirtualIp =>
        _lead.Network.VirtualIps.ToList() is [var only]
        && cluster.Nodes.All(node => node.Role == NodeRole.Worker || node.Network.VirtualIps.Contains(only))
            ? only
            : null;

    /// <summary>
    /// The value of network.privateCIDRs: etcd's subnets. Null if there are none, or if they follow from the nodes' private interfaces.
    /// </summary>
    private YamlSequenceNode? PrivateCidrs =>
        _lead.Network.Settings.EtcdSubnets is { Count: > 0 } subnets
        && !cluster.Nodes.All(node =>
            new ImportedLinks(node, isFull: true).Private is { } link
            && link.Addresses.Select(own => $"{own.Network}").SequenceEqual(node.Network.Settings.KubeletSubnets)
        )
            ? YamlBuilder.Texts(subnets.Where(subnet => !subnet.StartsWith('!')))
            : null;

    /// <summary>
    /// Converts a name to the closest DNS label that Cilium accepts as a cluster name. A patch preserves the original name in Talos.
    /// </summary>
    public static string ClusterName(string? name)
    {
        if (name is not null && NameFormats.DnsLabel.IsValid(name) && name.Length <= LongestName)
        {
            return name;
        }

        var label = Hostnames.NodeName((name ?? "").Replace('.', '-').Replace(' ', '-'));
        return label.Length == 0 ? "kubernetes" : label[..Math.Min(label.Length, LongestName)].TrimEnd('-');
    }

    /// <summary>
    /// Normalizes an endpoint to the form that the spec requires: with a port and without a trailing slash. Talos accepts both forms.
    /// </summary>
    public static string Endpoint(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url) && url is { Scheme: "https", AbsolutePath: "/" }
            ? $"https://{url.Host}:{url.Port}"
            : text;

    /// <summary>Writes the spec of the cluster as it runs, from which the patches are derived.</summary>
    public string Write(SpecChoices choices) => YamlOutput.Write(Build(choices));

    /// <summary>Writes the spec with the changes that the operator asked for.</summary>
    public string WriteFinal(SpecChoices choices, ImportOutput output)
    {
        var spec = Build(choices);
        draft.AddChoices(spec);
        ImportedVariables.MoveCredentials(spec, output);
        return YamlOutput.Write(spec);
    }

    private YamlMappingNode Build(SpecChoices choices)
    {
        var settings = _lead.Settings;
        var talos = cluster.Nodes.CountBy(node => node.Talos).MaxBy(pair => pair.Value).Key;
        var mtu = Mtu(choices);
        var stanzas = new ImportedNodes(cluster, choices, talos, mtu);
        var spec = YamlBuilder.Map(
            ("name", YamlBuilder.Text(ClusterName(settings.ClusterName))),
            ("endpoint", YamlBuilder.Text(Endpoint(settings.Trust.Endpoint ?? $"https://{_lead.Address}:6443"))),
            ("talos", YamlBuilder.Map(("version", YamlBuilder.Text(talos.ToString())))),
            ("kubernetes", YamlBuilder.Map(("version", YamlBuilder.Text(cluster.Kubernetes.ToString())))),
            (UsedVersion.AllowKey, Drafted.FindPath(UsedVersion.AllowKey)?.Copy()),
            ("network", Network(choices, mtu)),
            ("secrets", YamlBuilder.Text("secrets.yaml")),
            ("configs", HasClassicConfigs ? YamlBuilder.Map(("contract", YamlBuilder.Text("v1.13"))) : null),
            ("patches", Patches(choices)),
            ("cilium", Drafted.FindPath("cilium")?.Copy() ?? Cilium(choices)),
            ("policies", Policies()),
            ("xdp", Xdp()),
            ("daemon", _policies.AllowsDaemon ? YamlBuilder.Map(("inCluster", YamlBuilder.True)) : null),
            ("nodes", YamlBuilder.List(cluster.Nodes.Select(node => stanzas.Write(node)))),
            ("profiles", Drafted.FindPath("profiles")?.Copy())
        );
        return ImportedImage.ShareInstaller(spec);
    }

    private YamlMappingNode Network(SpecChoices choices, int mtu)
    {
        var settings = _lead.Settings;
        // Prefer the policies, because a rule of the firewall may have more sources.
        var live = _policies.OperatorCidrs is [_, ..] ? _policies.OperatorCidrs : FirewallConfig.Read(_lead.Config).Operators;
        var operators = live.Count == 0 && cluster.NeedsNewCilium && !_policies.Any ? cluster.OperatorCidrs : live;
        var virtualIp = choices.HasVirtualIp ? VirtualIp : null;
        var hasDefaultDomain = settings.DnsDomain == new NetworkSpec().DnsDomain;
        return YamlBuilder.Map(
            ("podCIDRs", YamlBuilder.Texts(settings.PodRanges)),
            ("serviceCIDRs", YamlBuilder.Texts(settings.ServiceRanges)),
            ("operatorCIDRs", operators.Count > 0 ? YamlBuilder.Texts(operators) : null),
            ("privateCIDRs", choices.HasAllLinks ? PrivateCidrs : null),
            ("virtualIP", virtualIp is null ? null : YamlBuilder.Text($"{virtualIp}")),
            ("dnsDomain", hasDefaultDomain ? null : YamlBuilder.Text(settings.DnsDomain)),
            ("mtu", YamlBuilder.Number(mtu)),
            ("tunnel", Drafted.FindPath("network.tunnel")?.Copy() ?? LiveTunnel())
        );
    }

    private YamlScalarNode? LiveTunnel() => _cilium.IsNative ? null : YamlBuilder.Text(_cilium.Tunnel);

    private static YamlMappingNode? Patches(SpecChoices choices)
    {
        var groups = new List<(string Key, YamlNode? Value)>();
        foreach (var group in s_groups)
        {
            if (choices.Patches.GetValueOrDefault(group) is { } patches)
            {
                groups.Add((group, YamlBuilder.Texts(patches)));
            }
        }

        return YamlBuilder.Section(groups);
    }

    /// <summary>The content of <see cref="StakeFile"/>; null where the config has none.</summary>
    public string? StakeList => AgentFile(StakeNodePath);

    private static string StakeNodePath => Layouts.StakeList.NodePath;

    /// <summary>
    /// True if all nodes configure Kubernetes in the v1alpha1 document, as up to Talos 1.13; upgraded nodes keep that format. The spec must
    /// then keep it too, because patches that converted the newer format back would pin every Kubernetes setting, including the version.
    /// </summary>
    private bool HasClassicConfigs =>
        cluster.Nodes.All(node => node.Read.Find(ConfigDocument.LegacyKind, "cluster.controlPlane") is not null);

    /// <summary>True if all nodes block by default with Slipway's rules. Otherwise, only validator nodes do.</summary>
    private bool HasFirewall => cluster.Nodes.All(node => node.Read.Named("NetworkRuleConfig", "slipway-talos") is not null);

    /// <summary>The smallest MTU of the links for the cluster's own traffic.</summary>
    private int Mtu(SpecChoices choices)
    {
        var smallest = cluster.Nodes.Min(node =>
            new ImportedLinks(node, choices.HasAllLinks).Private?.Mtu
            ?? MainLink.Choose(node.Seen.Links, cluster.FindKubeletAddress(node))?.Mtu
        );
        return Math.Clamp(smallest ?? _cilium.Mtu ?? 1500, NetworkSpec.MinMtu, NetworkSpec.MaxMtu);
    }

    /// <summary>
    /// Writes the 'policies' section. Existing network policies are kept, since they outlive an uninstalled Cilium. A new Cilium starts in
    /// audit mode, unless that would suspend policies of other owners.
    /// </summary>
    private YamlMappingNode Policies()
    {
        var audit = cluster.NeedsNewCilium ? !cluster.DefersOwnPolicies : _cilium.IsAudit;
        var section =
            Drafted is not null && !_policies.Any
                ? (YamlMappingNode)Drafted.FindPath("policies")!.Copy()
                : _policies.Section(audit, HasFirewall);
        if (cluster.DefersOwnPolicies)
        {
            section.Put("enabled", YamlBuilder.False);
        }

        section.Put("audit", audit ? YamlBuilder.True : YamlBuilder.False);
        return section;
    }

    private YamlMappingNode Cilium(SpecChoices choices)
    {
        var release = LiveCilium.Release(cluster.Cluster);
        var version = LiveCilium.FindVersion(cluster.Cluster) ?? draft.Draft.Cilium!;
        return YamlBuilder.Map(
            ("version", YamlBuilder.Text(version.ToString())),
            ("chart", _lead.Seen.IsRehearsed ? YamlBuilder.Map(("standIn", YamlBuilder.True)) : null),
            ("defaults", choices.HasChartDefaults ? YamlBuilder.Text("chart") : null),
            ("owner", release?.Owner is { } owner ? YamlBuilder.Text(owner.Key) : null),
            ("masquerade", YamlBuilder.Text(_cilium.Masquerade)),
            ("acceleration", _cilium.Acceleration is "native" or "best-effort" ? YamlBuilder.Text(_cilium.Acceleration) : null),
            ("autoDirectNodeRoutes", _cilium is { IsNative: true, HasDirectRoutes: false } ? YamlBuilder.False : null),
            ("values", choices.Values.Count == 0 ? null : ToYaml(choices.Values))
        );
    }

    private YamlMappingNode? Xdp()
    {
        var text = AgentFile("/usr/local/etc/slipway/xdp.json");
        if (text is null || JsonNode.Parse(text) is not { } config)
        {
            return null;
        }

        return YamlBuilder.Map(("mode", YamlBuilder.Text($"{config["mode"]}")), ("stake", StakeSource(config["stake"])));
    }

    private static YamlMappingNode? StakeSource(JsonNode? stake)
    {
        if (stake?["rpc"] is { } rpc)
        {
            return YamlBuilder.Map(("rpc", YamlBuilder.Text($"{rpc}")));
        }

        return stake?["file"] is null ? null : YamlBuilder.Map(("file", YamlBuilder.Text(StakeFile)));
    }

    private string? AgentFile(string path) =>
        cluster
            .Nodes.Where(node => Filter.FilterSettings.ReadMode(node.Config) != FilterMode.Off)
            .Select(node => node.Read.Named("ExtensionServiceConfig", Filter.FilterExtension.Name)?.Find("configFiles"))
            .OfType<YamlSequenceNode>()
            .SelectMany(files => files.Children.OfType<YamlMappingNode>())
            .FirstOrDefault(file => file.Find("mountPath").Text() == path)
            ?.Find("content")
            .Text();

    private static YamlNode ToYaml(JsonObject values) =>
        YamlText.Load("values", ValuesYaml.Write(values), new List<MachineConfig.Diagnostics.Diagnostic>())[0];
}
