using Slipway.Core.Configs.Generation;
using Slipway.Core.Spec.Drafting;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>
/// Moves the install disk and the installer image from a tool's patches into the spec, because a patch must not contradict these spec keys.
/// </summary>
internal static class ToolInstall
{
    private const string Kind = "UnattendedInstallConfig";
    private const string Match = "provisioning.diskSelector.match";
    private const string Old = "machine.install";

    /// <summary>The fields of machine.install that have equivalent spec keys.</summary>
    private static readonly string[] s_fields = ["disk", "diskSelector", "image", "wipe"];

    /// <summary>Finds the installer of the last patch that names one.</summary>
    public static string? FindImage(IEnumerable<string> patches, ToolDraft draft) =>
        FindLast(patches, draft, "installer.image", "image").Text();

    /// <summary>Writes a node's 'install' key. As in Talos, a disk selector takes precedence over a device.</summary>
    /// <param name="selector">The disk selector from the tool's main config file; a patch overrides it.</param>
    /// <param name="device">The install device from the tool's main config file; a patch overrides it.</param>
    public static YamlMappingNode Write(
        string node,
        IReadOnlyList<string> patches,
        ToolDraft draft,
        YamlNode? selector = null,
        string? device = null
    )
    {
        var (key, value) = (FindLast(patches, draft, Match, "diskSelector") ?? selector) switch
        {
            null => ("disk", FindLast(patches, draft, Match, "disk").Text() ?? device),
            YamlMappingNode map when ImportedNodes.Exact(map.Find("serial").Text()) is { } serial => ("serial", serial),
            YamlMappingNode map => ("wwid", ImportedNodes.Exact(map.Find("wwid").Text())),
            var expression => DiskExpression.Read(expression.Text()),
        };
        if (value is null)
        {
            draft.Output.NotePlaceholder($"{node}: write the serial number of its install disk; 'talosctl get disks' shows it");
            key = "serial";
            value = Placeholders.Disk;
        }

        var wipes = Scalars.IsTrue(FindLast(patches, draft, "provisioning.wipe", "wipe"));
        if (wipes && key == "disk")
        {
            draft.Output.Note($"{node}: 'wipe: true' is not imported, because install.wipe requires a serial number or WWID");
            wipes = false;
        }

        return YamlBuilder.Map((key, YamlBuilder.Text(value)), ("wipe", wipes ? YamlBuilder.True : null));
    }

    /// <summary>
    /// Removes the install settings from all patches. Left there, they would conflict with the spec as soon as its install settings are
    /// edited.
    /// </summary>
    public static void RemoveFromPatches(YamlMappingNode spec, ToolPatches patches, ImportOutput output)
    {
        foreach (var document in patches.Nodes.SelectMany(patches.GetDocuments))
        {
            Array.ForEach(s_fields, field => ToolPatches.Remove(document, $"{Old}.{field}"));
            if (IsInstallDocument(document))
            {
                document.Children.Clear();
            }
        }

        // Talos 1.14 and later reject any machine.install setting together with the UnattendedInstallConfig that Slipway writes.
        var obsolete = patches.Nodes.Where(UsesInstallDocument).SelectMany(patches.GetDocuments).ToList();
        foreach (var node in patches.Nodes)
        {
            var documents = patches.GetDocuments(node).Intersect<YamlMappingNode>(obsolete, ReferenceEqualityComparer.Instance);
            foreach (var options in documents.Select(document => document.FindPath(Old)).OfType<YamlMappingNode>())
            {
                ImportOptions(node, options, output);
            }
        }

        obsolete.ForEach(document => ToolPatches.Remove(document, Old));

        bool UsesInstallDocument(YamlMappingNode node) =>
            ToolDraft.IsAtLeast((node.FindPath("talos.version") ?? spec.FindPath("talos.version")).TextOrNothing(), 14);
    }

    private static void ImportOptions(YamlMappingNode node, YamlMappingNode options, ImportOutput output)
    {
        foreach (var (key, value) in options.Children)
        {
            switch (key.KeyText())
            {
                case "extraKernelArgs" when value.Texts().TrueForAll(DraftImage.CanBeWritten):
                    var talos = node.Find("talos") as YamlMappingNode ?? [];
                    talos.Put("kernelArgs", YamlBuilder.Texts(talos.Find("kernelArgs").Texts().Union(value.Texts())));
                    node.Put("talos", talos);
                    output.Note($"{Old}.extraKernelArgs are now in talos.kernelArgs, so the nodes need an installer that has them");
                    break;
                case "grubUseUKICmdline" when !Scalars.IsTrue(value):
                    output.Note($"{Old}.grubUseUKICmdline is not imported: with {Kind}, GRUB always uses the image's arguments");
                    break;
                case "grubUseUKICmdline" or "bootloader":
                case "legacyBIOSSupport" when !Scalars.IsTrue(value):
                    // These values need no import, because UnattendedInstallConfig already behaves this way.
                    break;
                default:
                    output.LeaveOut($"{Old}.{key.KeyText()} cannot be combined with {Kind}, which the spec uses from Talos 1.14 on");
                    break;
            }
        }
    }

    private static YamlNode? FindLast(IEnumerable<string> patches, ToolDraft draft, string field, string oldField) =>
        patches
            .SelectMany(draft.Documents)
            .Select(document => document.FindPath(IsInstallDocument(document) ? field : $"{Old}.{oldField}"))
            .LastOrDefault(value => !value.IsNil() && value.Text() != "");

    private static bool IsInstallDocument(YamlMappingNode document) => document.Find("kind").Text() == Kind;
}
