using System.Net;
using Slipway.Core.Configs.Generation;
using Slipway.Core.Doctor;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs;

/// <summary>
/// The subnets that keep a node's kubelet and etcd on the addresses that they use. Without them, Talos moves both to any lower address that
/// appears, which the other nodes' firewalls do not admit (Talos: controllers/k8s/nodeip.go and etcd/spec.go). Adding them moves nothing,
/// so it needs no reboot.
/// </summary>
/// <param name="Kubelet">
/// Empty if the config chooses the subnets itself, or if the address is unknown. So is <paramref name="Etcd"/>.
/// </param>
internal sealed record NodeSubnets(IReadOnlyList<string> Kubelet, IReadOnlyList<string> Etcd)
{
    public static NodeSubnets None { get; } = new([], []);

    public bool IsEmpty => Kubelet.Count == 0 && Etcd.Count == 0;

    /// <param name="rendered">The settings of the config that the spec renders.</param>
    /// <param name="live">The settings of the node's config; null for a blank machine.</param>
    /// <param name="peer">For a blank machine, the settings of a running node, whose subnets the machine joins if it can.</param>
    public static NodeSubnets Choose(
        ClusterSpec spec,
        NodeSpec node,
        NodeObservation seen,
        NetworkSettings rendered,
        NetworkSettings? live,
        NetworkSettings? peer
    )
    {
        var after = LiveNetwork.WithLeases(spec.NetworkOf(node), seen, node.Address);
        var now = live is null ? after : LiveNetwork.Read(seen, NodeDetail.Nothing, live, node.Address);
        var kubelet = rendered.KubeletSubnets.Count > 0 ? [] : Keep(live?.KubeletSubnets) ?? FindKubeletSubnets();
        var etcd = rendered.EtcdSubnets.Count > 0 || !rendered.IsControlPlane ? [] : Keep(live?.EtcdSubnets) ?? FindEtcdSubnets();
        return new(kubelet, etcd);

        // The subnets of the live config stay for as long as they select an address.
        IReadOnlyList<string>? Keep(IReadOnlyList<string>? subnets) =>
            subnets is [var first, ..] && after.Filter([first]).Count > 0 ? subnets : null;

        IEnumerable<IPAddress> Join(IReadOnlyList<string>? subnets) => subnets is [_, ..] ? after.Filter(subnets) : [];

        IReadOnlyList<string> FindKubeletSubnets()
        {
            var used = ListSubnets([.. Join(peer?.KubeletSubnets), .. now.KubeletAddresses, .. after.KubeletAddresses]).ToList();
            var families = rendered.ServiceCidrs.Select(NetworkSettings.WholeFamily);
            return used.Count == 0
                ? []
                : [.. families.Select(all => used.Find(subnet => NetworkSettings.WholeFamily(subnet) == all) ?? all)];
        }

        // etcd advertises all its addresses in the subnet, so an endpoint that may move between the nodes is excluded.
        IReadOnlyList<string> FindEtcdSubnets() =>
            ListSubnets([.. Join(peer?.EtcdSubnets), .. Join(peer?.KubeletSubnets), .. now.EtcdAddresses, .. after.EtcdAddresses])
                .FirstOrDefault() switch
            {
                null => [],
                var subnet when spec.FindForeignEndpoint() is { } endpoint && IPNetwork.Parse(subnet).Contains(endpoint) =>
                [
                    subnet,
                    $"!{Cidrs.Single($"{endpoint}")}",
                ],
                var subnet => [subnet],
            };

        // Skips the addresses that the node loses with its new config.
        IEnumerable<string> ListSubnets(IEnumerable<IPAddress> addresses) =>
            from address in TalosFirewall.IsOn(spec) ? addresses.Except(after.VirtualIps) : []
            from own in after.LinkWith(address)?.Addresses ?? []
            where own.Address.Equals(address)
            select $"{own.Network}";
    }

    /// <summary>Returns the subnets that a config with these settings does not choose yet.</summary>
    public NodeSubnets FindMissing(NetworkSettings settings) =>
        new(settings.KubeletSubnets.Count == 0 ? Kubelet : [], settings.EtcdSubnets.Count == 0 ? Etcd : []);

    /// <summary>Returns the network with these subnets, where it has none of its own.</summary>
    public NodeNetwork ApplyTo(NodeNetwork network, string address)
    {
        var own = network.Settings;
        var missing = FindMissing(own);
        var settings = own with
        {
            KubeletSubnets = [.. own.KubeletSubnets, .. missing.Kubelet],
            EtcdSubnets = [.. own.EtcdSubnets, .. missing.Etcd],
        };
        return new(network.Links, settings, address);
    }

    public IEnumerable<string> Describe()
    {
        if (Kubelet.Count > 0)
        {
            yield return $"the kubelet stays on {string.Join(", ", Kubelet)}";
        }

        if (Etcd.Count > 0)
        {
            yield return $"etcd stays on {string.Join(", ", Etcd)}";
        }
    }

    public void AddTo(IReadOnlyList<ConfigDocument> config)
    {
        var legacy = config.FirstOrDefault(document => document.IsLegacy)?.Root;
        if (config.LastOrDefault(document => document.Kind == "KubeNodeConfig") is { } document)
        {
            Put(document.Root, ["nodeIP", "validSubnets"], Kubelet);
        }
        else
        {
            Put(legacy, ["machine", "kubelet", "nodeIP", "validSubnets"], Kubelet);
        }

        Put(legacy, ["cluster", "etcd", "advertisedSubnets"], Etcd);
    }

    private static void Put(YamlMappingNode? map, string[] path, IReadOnlyList<string> subnets)
    {
        if (map is null || subnets.Count == 0)
        {
            return;
        }

        foreach (var key in path[..^1])
        {
            var child = map.Find(key) as YamlMappingNode ?? [];
            map.Put(key, child);
            map = child;
        }

        map.Put(path[^1], YamlBuilder.Texts(subnets));
    }
}
