using Slipway.Core.Configs.Generation;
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
