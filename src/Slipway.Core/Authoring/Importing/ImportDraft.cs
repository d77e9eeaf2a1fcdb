using Slipway.Core.Configs.Generation;
using Slipway.Core.Spec.Drafting;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing;

/// <summary>
/// The spec that 'init' would write for the machines of a running cluster. An import copies from it the operator's choices, and the
/// settings of a pod network that does not exist yet.
/// </summary>
internal sealed class ImportDraft(LiveCluster cluster, DraftChoices choices)
{
    public SpecDraft Draft =>
        field ??= choices.ApplyTo(
            new SpecDraft
            {
                Name = "imported",
                Talos = cluster.Nodes[0].Talos,
                Kubernetes = cluster.Kubernetes,
                Cilium = DraftVersions.ChooseCilium(cluster.Kubernetes, [.. cluster.Nodes.Select(node => node.Talos)]),
                OperatorCidrs = cluster.OperatorCidrs,
                Nodes = [.. cluster.Nodes.Select(AsMachine)],
            }
        );

    public YamlNode Root => field ??= YamlText.Load("draft", SpecWriter.Write(Draft), new List<Diagnostic>())[0];

    /// <summary>Describes the data disks that the operator must confirm.</summary>
    public IEnumerable<string> DescribeProposedDisks() =>
        from node in choices.Validator is null ? [] : cluster.Nodes.Zip(Root.FindPath("nodes").Maps())
        from volume in (node.Second.Find("disks") as YamlMappingNode)?.Children.AsEnumerable() ?? []
        let mark = ((YamlMappingNode)volume.Value).Children.First()
        select $"{node.First.Name}: choose the disk for disks.{volume.Key}, which 'slipway up' formats. The disk with {mark.Key}: "
            + $"{mark.Value} looks empty, but a workload may use it as a raw device";

    /// <summary>
    /// Adds the settings from the 'import' options to the spec of the running cluster. Call this after generating the config patches, or
    /// the patches would undo these settings.
    /// </summary>
    public void AddChoices(YamlMappingNode spec)
    {
        if (choices.Cilium is not null)
        {
            Copy(spec, "cilium", "version");
        }

        if (choices.Masquerade is not null)
        {
            Copy(spec, "cilium", "masquerade");
        }

        if (choices.OperatorCidrs is not null)
        {
            Copy(spec, "network", "operatorCIDRs");
        }

        if (choices.Mtu is not null)
        {
            AddMtu(spec);
        }

        if (choices.Client is not null)
        {
            AddProfiles(spec);
        }

        if (choices.Validator is not null)
        {
            AddValidator(spec);
        }
    }

    /// <summary>
    /// Applies the MTU changes that <see cref="MtuChangePrediction"/> cannot: removes Cilium's MTU value, and adds missing 'interface'
    /// keys.
    /// </summary>
    private void AddMtu(YamlMappingNode spec)
    {
        (spec.FindPath("cilium.values") as YamlMappingNode)?.Put("MTU", null);
        foreach (var (node, stanza, drafted) in PairNodes(spec))
        {
            if (MtuChangePrediction.NeedsDraftedInterface(node))
            {
                stanza.Put("interface", drafted.Find("interface")?.Copy());
            }
        }
    }

    private void AddProfiles(YamlMappingNode spec)
    {
        foreach (var (_, stanza, drafted) in PairNodes(spec))
        {
            stanza.Put("profile", drafted.Find("profile")?.Copy());
            stanza.Put("disks", LeaveOpen(drafted.Find("disks")));
            if (drafted.Find("profile") is not null)
            {
                AddNicSettings(stanza, drafted);
            }
        }

        if (Draft.Filter != FilterMode.Off)
        {
            ImportedImage.RemovePublicInstallers(spec, node => node.Find("profile") is not null);
        }

        spec.Put("profiles", Root.FindPath("profiles")?.Copy());
        spec.Put("xdp", Root.FindPath("xdp")?.Copy());
        if (spec.FindPath("network.operatorCIDRs") is null)
        {
            Copy(spec, "network", "operatorCIDRs");
        }

        if (spec.FindPath("policies.gossip") is null)
        {
            Copy(spec, "policies", "gossip");
        }
    }

    /// <summary>Replaces each proposed disk with a placeholder.</summary>
    private static YamlMappingNode? LeaveOpen(YamlNode? disks) =>
        disks is YamlMappingNode volumes
            ? YamlBuilder.Map([.. volumes.Children.Keys.Select(name => (name.KeyText(), (YamlNode?)CreatePlaceholder()))])
            : null;

    private static YamlMappingNode CreatePlaceholder() => YamlBuilder.Map(("serial", YamlBuilder.Text(Placeholders.Disk)));

    /// <summary>Adds packet steering for a NIC with one queue, and the extensions with the NIC's firmware.</summary>
    private static void AddNicSettings(YamlMappingNode stanza, YamlMappingNode drafted)
    {
        (stanza.Find("interface") as YamlMappingNode)?.Put("rpsCpus", drafted.FindPath("interface.rpsCpus")?.Copy());
        var firmware = drafted.FindPath("talos.extensions").Texts();
        if (firmware.Count > 0)
        {
            var talos = stanza.Find("talos") as YamlMappingNode ?? [];
            talos.Put("extensions", YamlBuilder.Texts(talos.Find("extensions").Texts().Union(firmware)));
            stanza.Put("talos", talos);
        }
    }

    private void AddValidator(YamlMappingNode spec)
    {
        var validator = (YamlMappingNode)Root.FindPath("validators").Maps().Single().Copy();
        // A draft renames a node whose name begins with a digit, but a running node keeps its name.
        validator.Put("nodes", YamlBuilder.Texts(DraftValidator.ChooseNodes(Draft.Nodes).Select(node => node.Observation.Name)));
        spec.Put("validators", YamlBuilder.List([validator]));
    }

    private void Copy(YamlMappingNode spec, string section, string key)
    {
        var target = spec.Find(section) as YamlMappingNode ?? [];
        target.Put(key, Root.FindPath($"{section}.{key}")?.Copy());
        spec.Put(section, target);
    }

    private IEnumerable<(LiveNode Node, YamlMappingNode Stanza, YamlMappingNode Drafted)> PairNodes(YamlMappingNode spec) =>
        cluster.Nodes.Zip(spec.Find("nodes").Maps(), Root.FindPath("nodes").Maps());

    /// <summary>
    /// Converts a running node to a draft node. The kubelet has already chosen its address, so the draft must not route over another
    /// network.
    /// </summary>
    private DraftNode AsMachine(LiveNode node)
    {
        var address = cluster.FindKubeletAddress(node);
        var onlyLink = node.Network.Settings.KubeletSubnets.Count == 0 ? MainLink.Choose(node.Seen.Links, address) : null;
        return new DraftNode
        {
            Address = address,
            Role = node.Role,
            NumaNodes = node.NumaNodes,
            Queues = node.Queues,
            Detail = node.Detail,
            Observation = node.Seen with { Name = node.Name, Links = [.. node.Seen.Links.Select(KeepUsableAddresses)] },
        };

        LinkObservation KeepUsableAddresses(LinkObservation link)
        {
            var isUsable = onlyLink is null || link.Name == onlyLink.Name;
            return link with { Addresses = isUsable ? [.. link.Addresses.Where(IsOwn)] : [] };
        }

        bool IsOwn(string text) => NetworkSettings.ParseRange(text) is { } own && !node.Network.VirtualIps.Contains(own.Address);
    }
}
