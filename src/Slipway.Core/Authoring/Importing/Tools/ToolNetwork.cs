using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig.Formats;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>
/// Adds explicit network settings to an imported spec. talhelper and topf rely on the defaults of Talos and Cilium, and Slipway's defaults
/// must not replace those.
/// </summary>
internal static class ToolNetwork
{
    public const int EthernetMtu = 1500;

    // Talos: DefaultIPv6PodNet and DefaultIPv6ServiceNet in pkg/machinery/constants.
    private const string Ipv6Pods = "fc00:db8:10::/56";
    private const string Ipv6Services = "fc00:db8:20::/112";

    /// <summary>
    /// Reports a CNI or kube-proxy that the tool's files enable. A Slipway spec disables both, because it installs Cilium.
    /// </summary>
    /// <param name="plugin">The CNI that the tool's own file names.</param>
    public static void ReportPlugins(YamlMappingNode spec, string? plugin, ToolDraft draft)
    {
        var paths = spec.Find("nodes").Maps().SelectMany(node => ToolDraft.PatchesOf(spec, node)).Distinct().ToList();
        var documents = paths.SelectMany(draft.Documents).ToList();
        var patched = documents
            .Select(document => document.FindPath("cluster.network.cni.name").Text())
            .LastOrDefault(name => name is not null);
        if ((patched ?? plugin) is { } named and not "none")
        {
            draft.Output.LeaveOut(
                $"{(patched is null ? "cniConfig" : "cluster.network.cni")} is {named}: Slipway installs Cilium itself, and never "
                    + "alongside another CNI or kube-proxy"
            );
        }
        else if ((patched ?? plugin) is null && !IsPatched("KubeFlannelCNIConfig", "/cluster/network/cni"))
        {
            draft.Output.Note(
                "the files set no CNI, so a cluster created from them runs flannel. The spec uses Cilium instead: in a running "
                    + "cluster, 'slipway up --allow-pod-network-outage' replaces flannel and kube-proxy"
            );
        }
        else if (
            !documents.Exists(document => Scalars.IsTrue(document.FindPath("cluster.proxy.disabled")))
            && !IsPatched("KubeProxyConfig", "/cluster/proxy")
        )
        {
            draft.Output.Note(
                "the files leave kube-proxy enabled, but the spec replaces it with Cilium; if the cluster already runs Cilium "
                    + "alongside kube-proxy, import the running cluster instead to keep both"
            );
        }

        // True if a Talos 1.14 document or a JSON patch changes the setting.
        bool IsPatched(string kind, string pointer) =>
            documents.Exists(document => document.Find("kind").Text() == kind)
            || paths.Exists(path => draft.Read(path).Contains(pointer, StringComparison.Ordinal));
    }

    public static void Complete(YamlMappingNode spec, ToolDraft draft)
    {
        spec.Put(
            "endpoint",
            spec.Find("endpoint").Text() is { } endpoint ? YamlBuilder.Text(ImportedSpecBuilder.Endpoint(endpoint)) : null
        );
        var network = spec.Find("network") as YamlMappingNode ?? [];
        var isIpv6 = Uri.TryCreate(spec.Find("endpoint").Text(), UriKind.Absolute, out var url) && url.HostNameType == UriHostNameType.IPv6;
        var nodes = spec.Find("nodes");
        var configs = nodes.Maps().Select(node => ToolDraft.PatchesOf(spec, node).SelectMany(draft.Documents).ToList()).ToList();
        foreach (var (key, field, ipv6) in new[] { ("podCIDRs", "podSubnets", Ipv6Pods), ("serviceCIDRs", "serviceSubnets", Ipv6Services) })
        {
            var fallback = isIpv6 ? YamlBuilder.Texts([ipv6]) : null;
            network.Put(key, Patched(configs, field) ?? network.Find(key) ?? fallback);
        }

        network.Put("dnsDomain", Patched(configs, "dnsDomain") ?? network.Find("dnsDomain"));
        var mtu = nodes.Maps().Zip(configs, SmallestMtu).DefaultIfEmpty(EthernetMtu).Min();
        var cilium = LiveCilium.Defaults;
        network.Put("mtu", YamlBuilder.Number(Math.Clamp(mtu, 1280, 9216)));
        network.Put("tunnel", YamlBuilder.Text(cilium.Tunnel));
        spec.Put("network", network);
        spec.Put(
            "cilium",
            YamlBuilder.Map(("version", ToolVersions.ChooseCilium(spec)), ("masquerade", YamlBuilder.Text(cilium.Masquerade)))
        );
        spec.Put("policies", YamlBuilder.Map(("enabled", YamlBuilder.False), ("audit", YamlBuilder.False)));
        // Move the long node list to the end of the file.
        spec.Put("nodes", null);
        spec.Put("nodes", nodes);
        draft.Output.Note(
            "the file does not say how Cilium runs, so the spec has the newest compatible version, the chart's default tunnel and "
                + $"masquerading mode, and the links' smallest MTU ({mtu}); 'slipway import' without a file reads the values of a running "
                + "cluster"
        );
    }

    /// <summary>
    /// Returns the last value that a patch gives a cluster network field. Patches take precedence in the tool, and the spec must agree with
    /// them.
    /// </summary>
    private static YamlNode? Patched(List<List<YamlMappingNode>> configs, string field) =>
        configs
            .SelectMany(documents => documents)
            .Select(document =>
                document.Find("kind").Text() == "KubeNetworkConfig" ? document.Find(field) : document.FindPath($"cluster.network.{field}")
            )
            .LastOrDefault(value => value is YamlScalarNode or YamlSequenceNode && !value.IsNil())
            ?.Copy();

    /// <summary>
    /// Reads a node's network from its patches alone, because a spec with placeholders cannot render a config to apply them to.
    /// </summary>
    public static NodeNetwork ReadNetwork(List<YamlMappingNode> patches, string address)
    {
        var interfaces = YamlBuilder.List(patches.SelectMany(patch => patch.FindPath("machine.network.interfaces").Maps()));
        var documents = patches
            .Prepend(YamlBuilder.Map(("machine", YamlBuilder.Map(("network", YamlBuilder.Map(("interfaces", interfaces)))))))
            .Select(patch => MachineConfigText.Identify("patch", patch, new List<Diagnostic>()));
        return NodeNetworkReader.Read([.. documents.OfType<ConfigDocument>()], address);
    }

    /// <summary>
    /// Returns the smallest MTU of a node's links. Without an explicit MTU, a VLAN inherits its parent's, a member inherits its bond's or
    /// bridge's, and other links use 1500.
    /// </summary>
    private static int SmallestMtu(YamlMappingNode node, List<YamlMappingNode> patches)
    {
        var address = node.Find("address").TextOrNothing();
        var network = ReadNetwork(patches, address);
        var members = network.Links.Where(link => link.Kind != LinkKind.Vlan).SelectMany(link => link.Lower).ToHashSet();
        var links = network.Links.Where(link => link.HasCable && !members.Contains(link.Name)).ToList();
        // The node's own address may be on a link that no patch names.
        var hasOther = !links.Exists(link => link.UsesDhcp) && IpText.TryParse(address, out var own) && network.LinkWith(own) is null;
        return links
            .Where(link => link.Mtu is not null || link.Kind != LinkKind.Vlan)
            .Select(link => link.Mtu ?? EthernetMtu)
            .Concat(hasOther ? [EthernetMtu] : [])
            .DefaultIfEmpty(EthernetMtu)
            .Min();
    }
}
