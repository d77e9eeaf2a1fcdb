using Slipway.Core.Configs.Generation;
using Slipway.Core.Installers;
using Slipway.Core.Spec.Drafting;
using Slipway.Core.Upgrades;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing;

/// <summary>Writes each node's entry in an imported spec.</summary>
/// <param name="talos">The cluster's Talos version.</param>
/// <param name="mtu">The cluster's MTU.</param>
internal sealed class ImportedNodes(LiveCluster cluster, SpecChoices choices, ReleaseVersion talos, int mtu)
{
    private const string Legacy = ConfigDocument.LegacyKind;

    /// <summary>Talos' config generator adds this label to control planes.</summary>
    private const string ExcludeFromLoadBalancers = "node.kubernetes.io/exclude-from-external-load-balancers";

    private readonly UniqueIdentifiers _marks = new(cluster.Nodes.Select(node => new[] { node.Seen.Uuid }));

    /// <summary>
    /// Finds the disk identifiers that are unique in the cluster. Virtual disks often have the same serial number in every machine.
    /// </summary>
    private readonly UniqueIdentifiers _disks = new(
        cluster.Nodes.Select(node => node.Seen.Disks.SelectMany(disk => new[] { disk.Serial, disk.Wwid }))
    );

    /// <summary>The node keys that can be omitted without preventing the config from being rendered.</summary>
    public static IReadOnlyList<string> OptionalKeys { get; } = ["identity", "interface", "labels", "taints"];

    /// <summary>True if the node is a worker whose config has the validator label.</summary>
    public static bool IsValidator(LiveNode node) =>
        node.Role == NodeRole.Worker && ReadLabels(node).GetValueOrDefault(ValidatorNodes.LabelKey) == ValidatorNodes.LabelValue;

    public YamlNode Write(LiveNode node)
    {
        var profile = choices.Profiles.GetValueOrDefault(node.Name);
        var patches = choices.Patches.GetValueOrDefault(SpecChoices.NodeKey(node.Name));
        var links = new ImportedLinks(node, choices.HasAllLinks);
        var stanza = YamlBuilder.Map(
            ("name", YamlBuilder.Text(node.Name)),
            ("address", YamlBuilder.Text(node.Address)),
            ("role", YamlBuilder.Text(node.Role == NodeRole.Worker ? "worker" : "controlplane")),
            ("identity", Identity(node)),
            ("install", Install(node)),
            ("talos", Talos(node)),
            ("interface", links.WriteMain(mtu)),
            ("privateInterface", links.WritePrivate(mtu)),
            ("labels", LivePolicies.NotEmpty(YamlBuilder.Map(ReadLabels(node).Where(label => !IsImplied(node, label))))),
            ("taints", LivePolicies.NotEmpty(YamlBuilder.Map(Texts(node, "taints", "machine.nodeTaints")))),
            ("profile", profile is null ? null : YamlBuilder.Text(profile)),
            ("patches", patches is null ? null : YamlBuilder.Texts(patches))
        );
        foreach (var key in OptionalKeys.Where(key => choices.WithoutKeys.Contains((node.Name, key))))
        {
            stanza.Put(key, null);
        }

        return stanza;
    }

    private YamlMappingNode? Identity(LiveNode node) =>
        node.Seen.Uuid is { Length: > 0 } uuid && _marks.IsUnique(uuid) ? YamlBuilder.Map(("uuid", YamlBuilder.Text(uuid))) : null;

    /// <summary>True if the label follows from the node's role or profile.</summary>
    private bool IsImplied(LiveNode node, KeyValuePair<string, string> label) =>
        (choices.Profiles.ContainsKey(node.Name) && label is { Key: ValidatorNodes.LabelKey, Value: ValidatorNodes.LabelValue })
        || (node.Role == NodeRole.ControlPlane && label is { Key: ExcludeFromLoadBalancers, Value: "" });

    private static Dictionary<string, string> ReadLabels(LiveNode node) => Texts(node, "labels", "machine.nodeLabels");

    private static Dictionary<string, string> Texts(LiveNode node, string field, string oldField) =>
        (node.Read.Find("KubeNodeConfig", field) ?? node.Read.Find(Legacy, oldField)) is YamlMappingNode map
            ? map.Children.ToDictionary(pair => pair.Key.KeyText(), pair => pair.Value.Text() ?? "")
            : [];

    /// <summary>Selects the install disk as the node's config does, so that nothing changes. Falls back to the system disk.</summary>
    private YamlMappingNode Install(LiveNode node)
    {
        var wipe =
            (node.Read.Text("UnattendedInstallConfig", "provisioning.wipe") ?? node.Read.Text(Legacy, "machine.install.wipe")) == "true";
        var system = node.Seen.Disks.FirstOrDefault(disk => disk.IsSystemDisk);
        (string Key, string? Value)[] places =
        [
            DiskExpression.Read(node.Read.Text("UnattendedInstallConfig", "provisioning.diskSelector.match")),
            ("serial", Exact(node.Read.Text(Legacy, "machine.install.diskSelector.serial"))),
            ("wwid", Exact(node.Read.Text(Legacy, "machine.install.diskSelector.wwid"))),
            // Talos ignores machine.install.disk if a diskSelector is set.
            (
                "disk",
                node.Read.Find(Legacy, "machine.install.diskSelector") is null
                    ? NullIfEmpty(node.Read.Text(Legacy, "machine.install.disk"))
                    : null
            ),
            ("serial", NullIfEmpty(system?.Serial)),
            ("wwid", NullIfEmpty(system?.Wwid)),
            ("disk", system?.Device ?? "/dev/sda"),
        ];
        var (key, value) = places.First(place => place.Value is { } mark && _disks.IsUnique(mark));
        return YamlBuilder.Map((key, YamlBuilder.Text(value!)), ("wipe", wipe && key != "disk" ? YamlBuilder.True : null));
    }

    /// <summary>The node's Talos settings, where they differ from the cluster's.</summary>
    private YamlMappingNode? Talos(LiveNode node)
    {
        var installer = Installer(node);
        if (installer == TalosRelease.DefaultInstaller(node.Talos))
        {
            installer = null;
        }

        var image = ImportedImage.OfRunning(installer, node.Seen.Boot);
        var keys = image.Write(node.Talos == talos ? null : $"{node.Talos}");
        var listed = new Schematic
        {
            Extensions = [.. keys.FindPath("extensions").Texts().Order(StringComparer.Ordinal)],
            KernelArguments = keys.FindPath("kernelArgs").Texts(),
        };
        if (!listed.IsEmpty && installer == FactoryInstaller(node, listed.Id))
        {
            // Omit the installer, because the other keys already select the same image. Naming it would pin the Talos version and the
            // image's contents.
            keys?.Put("installer", null);
        }

        return keys;
    }

    private static string FactoryInstaller(LiveNode node, string schematicId)
    {
        var kind = node.Seen.Boot?.SecureBoot == true ? "metal-installer-secureboot" : "metal-installer";
        return $"{ClusterSpec.PublicFactory}/{kind}/{schematicId}:{node.Talos}";
    }

    /// <summary>Returns the installer image in the config, or the running image if the node has since been upgraded.</summary>
    private static string? Installer(LiveNode node)
    {
        var image = InstallImages.In(node.Config);
        var retagged = image is null ? null : Images.Retag(image, node.Talos);
        if (node.Seen.Boot?.SchematicId is not { } runningId)
        {
            return retagged;
        }

        if (retagged is not null && NodeImage.IdIn(retagged) is { } configuredId)
        {
            return retagged.Replace(configuredId, runningId, StringComparison.Ordinal);
        }

        var isStock = retagged is null || retagged == TalosRelease.DefaultInstaller(node.Talos);
        return isStock && runningId != Schematic.Empty.Id ? FactoryInstaller(node, runningId) : retagged;
    }

    private static string? NullIfEmpty(string? text) => string.IsNullOrEmpty(text) ? null : text;

    /// <summary>Returns null for a wildcard pattern, which does not identify one disk.</summary>
    internal static string? Exact(string? text) => text?.Contains('*', StringComparison.Ordinal) == true ? null : NullIfEmpty(text);
}
