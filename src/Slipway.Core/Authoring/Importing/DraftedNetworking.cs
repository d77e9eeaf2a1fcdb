using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing;

/// <summary>Asks 'init' for the spec that it would write for the machines of a cluster without a pod network.</summary>
internal static class DraftedNetworking
{
    public static YamlNode Create(LiveCluster cluster, ReleaseVersion kubernetes)
    {
        var draft = new SpecDraft
        {
            Name = "imported",
            Talos = cluster.Nodes[0].Talos,
            Kubernetes = kubernetes,
            Nodes = [.. cluster.Nodes.Select(node => AsMachine(node, cluster.Cluster))],
        };
        return YamlText.Load("draft", SpecWriter.Write(draft), new List<Diagnostic>())[0];
    }

    /// <summary>Kubelet has chosen its address already, so 'init' must not route over another network.</summary>
    private static DraftNode AsMachine(LiveNode node, ClusterObservation cluster)
    {
        var address = cluster.Nodes?.FirstOrDefault(registered => registered.Name == node.Registered)?.InternalAddresses is [var chosen, ..]
            ? chosen
            : node.Address;
        var links = node.Seen.Links.Select(link => link with { Addresses = [.. link.Addresses.Where(IsOwn)] }).ToList();
        return new DraftNode
        {
            Address = address,
            Role = node.Role,
            Observation = node.Seen with
            {
                Links = node.Network.Settings.KubeletSubnets.Count == 0 && MainLink.Choose(links, address) is { } only ? [only] : links,
            },
        };

        bool IsOwn(string text) => NetworkSettings.ParseRange(text) is { } own && !node.Network.VirtualIps.Contains(own.Address);
    }
}
