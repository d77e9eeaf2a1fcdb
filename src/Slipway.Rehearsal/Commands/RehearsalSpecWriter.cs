using Slipway.Cli.Composition;
using Slipway.Core.Configs.Generation;
using Slipway.Core.Files;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Commands;

/// <summary>Writes the user's spec with the changes of <see cref="SpecPlacement"/>, for commands in the rehearsal's folder.</summary>
internal sealed class RehearsalSpecWriter(SpecInput own, string folder)
{
    private const string Header = "# Your spec on simulated machines. The files that it names are your own: copy one before you edit it.\n";

    public string Write(ClusterSpec placed)
    {
        var read = YamlText.LoadLeniently(own.File, own.Text, [], SpecReader.Limits)[0];
        var root = (YamlMappingNode)Copy(MergeKeys.Resolve(own.File, read, []), []);
        Set(root, "endpoint", placed.Endpoint.GetLeftPart(UriPartial.Authority));
        Set(root, "secrets", Rebase(placed.SecretsFile));
        Section(root, "network").Children["operatorCIDRs"] = YamlBuilder.List(placed.Network.OperatorCidrs.Select(YamlBuilder.Text));
        Section(root, "cilium").Children["chart"] = placed.Cilium.Chart switch
        {
            { Kind: ChartSourceKind.Folder } chart => YamlBuilder.Map(("folder", YamlBuilder.Text(Rebase(chart.Location)))),
            { Kind: ChartSourceKind.Archive } chart => YamlBuilder.Map(("archive", YamlBuilder.Text(Rebase(chart.Location)))),
            _ => YamlBuilder.Map(("standIn", YamlBuilder.True)),
        };
        foreach (var (written, node) in root.Find("nodes").Maps().Zip(placed.Nodes))
        {
            Place(written, node);
        }

        return Header + YamlOutput.Write(root);
    }

    private static void Place(YamlMappingNode written, NodeSpec node)
    {
        Set(written, "address", node.Address);
        Set(written, "maintenanceAddress", node.MaintenanceAddress);
        Set(written, "port", null);
        Set(written, "maintenanceFingerprint", node.MaintenanceFingerprint);
        var identity = Section(written, "identity");
        Set(identity, "uuid", node.Identity.Uuid);
        Set(identity, "serial", node.Identity.Serial);
        Set(identity, "mac", node.Identity.Mac);
        PlaceDisk(Section(written, "install"), node.Install.Serial, node.Install.Disk);
        if (written.Find("disks") is YamlMappingNode disks)
        {
            written.Children["disks"] = YamlBuilder.Map(
                node.Disks.Select(disk => (disk.Key, (YamlNode?)PlaceDisk(Section(disks, disk.Key), disk.Value.Serial)))
            );
        }
    }

    private static YamlMappingNode PlaceDisk(YamlMappingNode disk, string? serial, string? device = null)
    {
        Set(disk, "serial", serial);
        Set(disk, "wwid", null);
        Set(disk, "disk", device);
        return disk;
    }

    /// <summary>Copies a value and rebases its paths. Aliases become independent copies, so that each node can differ.</summary>
    private YamlNode Copy(YamlNode node, string[] keys) =>
        node switch
        {
            YamlMappingNode map => new YamlMappingNode(
                map.Children.Select(pair => KeyValuePair.Create(Copy(pair.Key, []), Copy(pair.Value, [.. keys, pair.Key.Text() ?? ""])))
            ),
            YamlSequenceNode list => YamlBuilder.List(list.Select(item => Copy(item, keys))),
            YamlScalarNode { Value: { } path } when !YamlText.IsEmpty(node) && IsPath(keys, path) => YamlBuilder.Text(Rebase(path)),
            _ => new YamlScalarNode(node.Text()) { Style = ((YamlScalarNode)node).Style, Tag = node.Tag },
        };

    private static bool IsPath(string[] keys, string value) =>
        keys switch
        {
            ["configs", _] => value != "generate",
            ["patches", _] or ["nodes", "patches"] or ["variableFiles"] or ["xdp", "stake", "file"] => true,
            ["talos", "installerArchive"] or ["profiles", _, "installerArchive"] or ["nodes", "talos", "installerArchive"] => true,
            _ => false,
        };

    /// <summary>
    /// Makes a path relative to the rehearsal's folder. Paths outside it stay absolute, because the folder may be reached through a
    /// symbolic link.
    /// </summary>
    private string Rebase(string path)
    {
        var full = RegularFile.IsInherited(path) ? path : UserPaths.Resolve(path, own.Folder);
        var relative = Path.GetRelativePath(folder, full);
        return relative.StartsWith("..", StringComparison.Ordinal) ? full : relative;
    }

    private static YamlMappingNode Section(YamlMappingNode map, string key) =>
        (YamlMappingNode)(map.Children[key] = map.Find(key) as YamlMappingNode ?? []);

    /// <param name="value">Null removes the key.</param>
    private static void Set(YamlMappingNode map, string key, string? value)
    {
        if (value is null)
        {
            map.Children.Remove(key);
        }
        else
        {
            map.Children[key] = YamlBuilder.Text(value);
        }
    }
}
