using Slipway.Core.Configs.Rendering;
using Slipway.Core.Installers;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// The plan names the disk that is overwritten, and upgrades go by the installer, both as the spec says them. A patch that says something
/// else wipes a disk that nobody approved, or installs what the next upgrade takes away again.
/// </summary>
internal sealed class InstallRule : IFinalConfigRule
{
    private const string Kind = "UnattendedInstallConfig";

    /// <summary>The same words for every node: a patch for 500 nodes is one mistake.</summary>
    private const string DiskOfSpec = "the node's disk in the spec";

    public void Check(ValidationContext config, RenderRequest request)
    {
        var (selector, path) = config.Setting(Kind, "provisioning.diskSelector.match", "machine.install.diskSelector");
        var disk = config.Find("machine.install.disk") is { } there && !there.IsNil() ? there : null;
        if (selector is null && disk is null)
        {
            // A patch of the document loses the disk unless it repeats it.
            YamlNode?[] places =
            [
                .. config.Documents.Where(document => document.Kind == Kind).SelectMany(document => document.Root.AllNodes),
            ];
            config.Error(
                places.Length == 0 ? null : config.Written(places),
                path,
                "Talos would never be installed: the patch removes the disk",
                DiskOfSpec,
                "set the disk in the spec instead"
            );
            return;
        }

        Disk(config, request.Node, selector, path, disk);
        Image(config, request);
        if (config.Find(Kind, "reboot") is { } reboot && !Scalars.IsTrue(reboot))
        {
            config.Error(
                reboot,
                $"{Kind}.reboot",
                "the machine would not reboot after the installation, and would never join",
                "true",
                "remove reboot from the patch"
            );
        }
    }

    private static void Disk(ValidationContext config, NodeSpec node, YamlNode? selector, string path, YamlNode? disk)
    {
        var isSame = (selector, disk) switch
        {
            (YamlMappingNode map, null) => node.Install.Disk is null && Show(map) == Show(InstallPatch.Selector(node.Install)),
            (not null, null) => selector.Text() == InstallPatch.Expression(node.Install),
            (null, not null) => disk.Text() == node.Install.Disk,
            _ => false,
        };
        if (!isSame)
        {
            // Fields that a patch adds stand in a map of ours.
            YamlNode?[] places = [disk, .. (selector as YamlMappingNode)?.Children.Values ?? [], selector];
            config.Error(
                config.Written(places),
                disk is null ? path : "machine.install.disk",
                $"Talos would be installed on the disk with "
                    + $"{string.Join(", ", new[] { disk.Text(), Show(selector) }.OfType<string>())}, and the spec and the plan name "
                    + "another",
                DiskOfSpec,
                "set the disk in the node's 'install' in the spec (serial, wwid or disk) and remove it from the patch"
            );
        }
    }

    private static void Image(ValidationContext config, RenderRequest request)
    {
        var (image, path) = config.Setting(Kind, "installer.image", "machine.install.image");
        var expected = NodeImage.Select(request.Spec, request.Node).Reference;
        if (image.Text() != expected)
        {
            config.Error(
                image,
                path,
                $"Talos would be installed by {image.Text() ?? "no image of its own"}, and the spec asks for {expected}, which "
                    + "upgrades go by",
                expected,
                "set 'installer' for the node, its profile or talos in the spec, and remove the image from the patch"
            );
        }
    }

    private static string? Show(YamlNode? selector) =>
        selector is YamlMappingNode map
            ? string.Join(
                ", ",
                map.Children.Where(field => !field.Value.IsNil())
                    .Select(field => $"{field.Key.KeyText()} {field.Value.Text()}")
                    .Order(StringComparer.Ordinal)
            )
            : selector.Text();
}
