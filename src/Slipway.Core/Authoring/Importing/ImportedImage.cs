using Slipway.Core.Configs.Generation;
using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Rules;
using Slipway.Core.Upgrades;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing;

/// <summary>
/// A node's installer image and its contents. The image name is enough for the current version, but the next installer is built from the
/// contents that the spec lists.
/// </summary>
/// <param name="Installer">The image reference; null if the spec's default installer fits.</param>
/// <param name="Content">The image's schematic; null if unknown.</param>
internal sealed record ImportedImage(string? Installer, Schematic? Content = null)
{
    public bool SecureBoot
    {
        get => field || (Installer is not null && NodeImage.NamesSecureBoot(Installer));
        init;
    }

    /// <summary>
    /// True if the node runs the XDP filter. If the spec names no installer for such a node, 'up' builds an installer from the listed
    /// extensions and kernel arguments.
    /// </summary>
    private bool HasFilter { get; init; }

    public static ImportedImage OfRunning(string? installer, BootObservation? boot) =>
        new(installer, boot is null ? null : boot.Schematic ?? new() { KernelArguments = [.. ImageLosses.FindAddedArguments(boot)] })
        {
            SecureBoot = boot?.SecureBoot == true,
            HasFilter = boot?.Extensions.Any(extension => extension.Name == FilterExtension.Name) == true,
        };

    /// <summary>Moves an installer that all nodes have to the cluster's 'talos', so that an upgrade is an edit in one place.</summary>
    /// <returns>The same spec.</returns>
    public static YamlMappingNode ShareInstaller(YamlMappingNode spec)
    {
        var nodes = spec.Find("nodes").Maps().ToList();
        if (
            nodes.Select(node => node.FindPath("talos.installer").Text()).Distinct().ToList() is [{ } installer]
            && nodes.TrueForAll(node => node.FindPath("talos.version") is null)
        )
        {
            ((YamlMappingNode)spec["talos"]).Put("installer", YamlBuilder.Text(installer));
            foreach (var node in nodes)
            {
                var own = (YamlMappingNode)node["talos"];
                own.Put("installer", null);
                node.Put("talos", own.Children.Count > 0 ? own : null);
            }
        }

        return spec;
    }

    /// <summary>
    /// Removes Sidero Labs' installer references from the selected nodes, so that 'up' builds installers with the XDP filter for them.
    /// Nothing is lost, because the spec already lists the contents of those installers.
    /// </summary>
    public static void RemovePublicInstallers(YamlMappingNode spec, Func<YamlMappingNode, bool> isSelected)
    {
        var shared = spec.FindPath("talos.installer").Text();
        if (shared is not null && !NodeImage.IsPublic(shared))
        {
            return;
        }

        ((YamlMappingNode)spec["talos"]).Put("installer", null);
        foreach (var node in spec.Find("nodes").Maps())
        {
            var talos = node.Find("talos") as YamlMappingNode ?? [];
            if ((talos.Find("installer").Text() ?? shared) is not { } installer)
            {
                continue;
            }

            var isRemoved = isSelected(node) && NodeImage.IsPublic(installer);
            talos.Put("installer", isRemoved ? null : YamlBuilder.Text(installer));
            if (isRemoved && NodeImage.PlatformIn(installer) is { } platform and not TalosPlatforms.Metal)
            {
                talos.Put("platform", YamlBuilder.Text(platform));
            }

            node.Put("talos", talos.Children.Count > 0 ? talos : null);
        }
    }

    /// <summary>Writes the node's 'talos' key; null if the node has no settings of its own.</summary>
    /// <param name="ownVersion">
    /// The node's Talos version; null if it equals the cluster's. A node with its own version does not follow cluster upgrades.
    /// </param>
    /// <param name="allSecureBoot">True if the spec sets talos.secureBoot.</param>
    public YamlMappingNode? Write(string? ownVersion, bool allSecureBoot = false)
    {
        // List the image's contents only for a node with a named installer or the XDP filter. Other nodes use the default installer, and a
        // list would select a different image. Contents that the spec cannot express are omitted; an upgrade that would lose them is
        // refused.
        var content = (Installer is null && !HasFilter ? null : Content) ?? Schematic.Empty;
        var arguments = content.KernelArguments.Where(word =>
            LayoutFormats.KernelArgument.IsValid(word) && !ProfileRules.IsMandatory(word)
        );
        return YamlBuilder.Section(
            ("version", ownVersion is null ? null : YamlBuilder.Text(ownVersion)),
            ("installer", Installer is null ? null : YamlBuilder.Text(Installer)),
            ("secureBoot", SecureBoot && !allSecureBoot ? YamlBuilder.True : null),
            ("extensions", List(content.Extensions.Where(LayoutFormats.Extension.IsValid))),
            ("kernelArgs", List(arguments))
        );

        static YamlSequenceNode? List(IEnumerable<string> texts) =>
            texts.Distinct().ToList() is { Count: > 0 } all ? YamlBuilder.Texts(all) : null;
    }
}
