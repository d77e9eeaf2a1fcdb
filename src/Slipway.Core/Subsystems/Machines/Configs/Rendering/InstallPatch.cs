using Slipway.Core.Configs.Generation;
using Slipway.Core.Installers;
using Slipway.Core.Layouts;
using Slipway.Core.Upgrades;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>Creates the patches that set the install disk and the installer image.</summary>
internal static class InstallPatch
{
    public static IEnumerable<YamlMappingNode> For(BaseConfig config, RenderRequest request)
    {
        var install = request.Node.Install;
        var image = NodeImage.Select(request.Spec, request.Node).Reference;
        if (config.UsesDocuments(NodePatches.Documents, "machine.install"))
        {
            // Always set "wipe", because it defaults to true in this document.
            yield return YamlBuilder.Document(
                "UnattendedInstallConfig",
                ("reboot", YamlBuilder.True),
                ("installer", YamlBuilder.Map(("image", YamlBuilder.Text(image)))),
                (
                    "provisioning",
                    YamlBuilder.Map(
                        ("diskSelector", YamlBuilder.Map(("match", YamlBuilder.Text(Expression(install))))),
                        ("wipe", install.Wipe ? YamlBuilder.True : YamlBuilder.False)
                    )
                )
            );
            yield break;
        }

        foreach (var other in Others(config, install))
        {
            yield return Machine((other, YamlBuilder.Map(("$patch", YamlBuilder.Text("delete")))));
        }

        yield return Machine(
            install.Disk is { } disk ? ("disk", YamlBuilder.Text(disk)) : ("diskSelector", Selector(install)),
            ("image", YamlBuilder.Text(image)),
            ("wipe", install.Wipe ? YamlBuilder.True : YamlBuilder.False),
            ("extraKernelArgs", KernelArguments(request))
        );
    }

    /// <summary>
    /// Lists the base config's disk settings that must be deleted. Otherwise Talos would decide which of two settings wins, or would
    /// require a disk that matches both merged selectors.
    /// </summary>
    private static IEnumerable<string> Others(BaseConfig config, InstallSpec install)
    {
        if (install.Disk is null && config.Find(ConfigDocument.LegacyKind, "machine.install.disk") is not null)
        {
            yield return "disk";
        }

        if (
            config.Find(ConfigDocument.LegacyKind, "machine.install.diskSelector") is YamlMappingNode selector
            && (install.Disk is not null || selector.Children.Keys.Any(field => Selector(install).Find(field.KeyText()) is null))
        )
        {
            yield return "diskSelector";
        }
    }

    /// <summary>
    /// Returns the kernel arguments only if GRUB reads them from the config. Otherwise they are in the image, and Talos would ignore or
    /// reject them here.
    /// </summary>
    private static YamlSequenceNode? KernelArguments(RenderRequest request) =>
        ArgumentPlaces.Find(request.Spec, request.Node) == ArgumentPlace.MachineConfig
        && NodeLayout.Create(request.Node).KernelArguments is { Count: > 0 } arguments
            ? YamlBuilder.Texts(arguments)
            : null;

    private static YamlMappingNode Machine(params IEnumerable<(string, YamlNode?)> fields) =>
        YamlBuilder.Map(("machine", YamlBuilder.Map(("install", YamlBuilder.Map(fields)))));

    internal static YamlMappingNode Selector(InstallSpec install) =>
        YamlBuilder.Map(
            ("serial", install.Serial is { } serial ? YamlBuilder.Text(serial) : null),
            ("wwid", install.Wwid is { } wwid ? YamlBuilder.Text(wwid) : null)
        );

    /// <summary>
    /// Builds a CEL expression over the fields of Talos' disk resource (api/resource/definitions/block/block.proto, DiskSpec).
    /// </summary>
    internal static string Expression(DiskMark mark) =>
        mark switch
        {
            { Serial: { } serial } => $"disk.serial == {Quoted(serial)}",
            { Wwid: { } wwid } => $"disk.wwid == {Quoted(wwid)}",
            { Path: { } link } when link.StartsWith(DiskMark.Links, StringComparison.Ordinal) => $"{Quoted(link)} in disk.symlinks",
            _ => $"disk.dev_path == {Quoted(mark.Path ?? "")}",
        };

    private static string Quoted(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
}
