using System.ComponentModel;
using System.Net;
using Slipway.Core.Configs.Generation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs;

/// <summary>
/// Builds an intermediate config that changes only the network, for an update whose other changes need a reboot. Talos applies this config
/// without a reboot, so the network can be tested first.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NetworkFirst
{
    /// <summary>
    /// Returns the live config with the new network settings. If that combination is invalid, as it can be after a Talos upgrade, returns
    /// the wanted config without the changes that need a reboot. Returns null if neither is usable.
    /// </summary>
    /// <param name="talos">The node's Talos version when the config is sent; null when it is not known.</param>
    public static Sensitive? Select(string live, string wanted, ReleaseVersion? talos)
    {
        if (talos is null)
        {
            return null;
        }

        // Ignore validation errors that the live config has too, because the node has already accepted that config.
        var accepted = Errors(live, talos).ToHashSet(StringComparer.Ordinal);
        return Accept(Blend(MachineConfigText.ReadCopy(live), MachineConfigText.ReadCopy(wanted)))
            ?? Accept(WithoutReboots(live, wanted, talos));

        Sensitive? Accept(IEnumerable<ConfigDocument> documents)
        {
            var links = MachineConfigText.Write(documents);
            var text = WithSubnets(links, ReadNetwork(live), ReadNetwork(wanted).Settings);
            return
                Errors(text, talos).All(accepted.Contains)
                && !ConfigDiff.Between(live, links).Any(change => ApplyCost.NeedsReboot(change, talos))
                && !ConfigDiff.Between(text, wanted).Any(NetworkChanges.Touches)
                ? new Sensitive(text)
                : null;
        }
    }

    /// <summary>
    /// Adds the wanted kubelet and etcd subnets to the intermediate config, if those services could otherwise switch to another address.
    /// Both choose a new address as soon as a link's address changes, and etcd announces it to its peers immediately (Talos:
    /// internal/app/machined/pkg/controllers, k8s/nodeip.go and etcd/advertised_peer.go).
    /// </summary>
    private static string WithSubnets(string config, NodeNetwork live, NetworkSettings wanted)
    {
        var documents = MachineConfigText.ReadCopy(config);
        var first = ReadNetwork(config);
        if (documents.FirstOrDefault(document => document.IsLegacy)?.Root is not { } legacy)
        {
            return config;
        }

        if (MayMove(first.Settings.KubeletSubnets, wanted.KubeletSubnets, live.KubeletAddresses, first.KubeletAddresses))
        {
            var kubelet = documents.LastOrDefault(document => document.Kind == "KubeNodeConfig")?.Root;
            Child(kubelet ?? Child(Child(legacy, "machine"), "kubelet"), "nodeIP")
                .Put("validSubnets", YamlBuilder.Texts(wanted.KubeletSubnets));
        }

        if (MayMove(first.Settings.EtcdSubnets, wanted.EtcdSubnets, live.EtcdAddresses, first.EtcdAddresses))
        {
            var etcd = Child(Child(legacy, "cluster"), "etcd");
            etcd.Put("subnet", null);
            etcd.Put("advertisedSubnets", YamlBuilder.Texts(wanted.EtcdSubnets));
            // Keep the live listen subnets, because etcd applies them only at boot. If this run is killed, the next plan then still finds a
            // difference and reboots the node.
            etcd.Put("listenSubnets", etcd.Find("listenSubnets") ?? YamlBuilder.Texts(["0.0.0.0/0", "::/0"]));
        }

        return MachineConfigText.Write(documents);

        static bool MayMove(
            IReadOnlyList<string> has,
            IReadOnlyList<string> gets,
            IEnumerable<IPAddress> from,
            IEnumerable<IPAddress> to
        ) => gets.Count > 0 && !has.SequenceEqual(gets) && (has.Count == 0 || !from.SequenceEqual(to));
    }

    private static YamlMappingNode Child(YamlMappingNode map, string key)
    {
        var child = map.Find(key) as YamlMappingNode ?? [];
        map.Put(key, child);
        return child;
    }

    private static NodeNetwork ReadNetwork(string config) => NodeNetworkReader.Read(MachineConfigText.ReadShared(config), address: "");

    private static IEnumerable<ConfigDocument> WithoutReboots(string live, string wanted, ReleaseVersion talos)
    {
        var later = ConfigDiff
            .Between(live, wanted)
            .Where(change => ApplyCost.NeedsReboot(change, talos))
            .Select(change => change.Document)
            .ToHashSet(StringComparer.Ordinal);
        return MachineConfigText
            .ReadCopy(wanted)
            .Where(document => !later.Contains(document.Label))
            .Concat(MachineConfigText.ReadCopy(live).Where(document => later.Contains(document.Label)));
    }

    private static IEnumerable<ConfigDocument> Blend(IReadOnlyList<ConfigDocument> live, IReadOnlyList<ConfigDocument> wanted)
    {
        var network = wanted.FirstOrDefault(document => document.IsLegacy)?.Root.Find("machine") is YamlMappingNode machine
            ? machine.Find("network")
            : null;
        foreach (var document in live.Where(document => !NetworkChanges.Kinds.Contains(document.Kind)))
        {
            if (document.IsLegacy)
            {
                SetNetwork(document.Root, network as YamlMappingNode);
            }

            yield return document;
        }

        foreach (var document in wanted.Where(document => NetworkChanges.Kinds.Contains(document.Kind)))
        {
            yield return document;
        }
    }

    /// <summary>
    /// Replaces machine.network, but keeps the live hostname and extra host entries, which are not link settings. Their newer document
    /// forms would conflict with fields that can change only with a reboot.
    /// </summary>
    private static void SetNetwork(YamlMappingNode root, YamlMappingNode? network)
    {
        if (root.Find("machine") is not YamlMappingNode machine)
        {
            return;
        }

        var blended = network ?? new YamlMappingNode();
        var former = machine.Find("network") as YamlMappingNode;
        foreach (var name in NetworkChanges.Names)
        {
            var key = name[(name.LastIndexOf('.') + 1)..];
            blended.Put(key, former?.Find(key));
        }

        machine.Put("network", blended.Children.Count > 0 ? blended : null);
    }

    private static IEnumerable<string> Errors(string config, ReleaseVersion talos) =>
        ConfigValidator
            .Validate("config", config, talos)
            .Where(finding => finding.Severity == Severity.Error)
            .Select(finding => finding.Message);
}
