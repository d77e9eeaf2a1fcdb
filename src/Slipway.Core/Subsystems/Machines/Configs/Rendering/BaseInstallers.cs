using System.ComponentModel;
using Slipway.Core.Configs.Generation;
using Slipway.Core.Configs.Rendering;

namespace Slipway.Core.Installers;

/// <summary>
/// Keeps the installer of a user's base config if the spec asks only for plain Talos. Replacing it with a plain installer would remove the
/// node's extensions and firmware, and with Secure Boot the node would not boot.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class BaseInstallers
{
    /// <summary>
    /// Returns a spec in which each affected node uses the base config's installer, tagged with the node's Talos version.
    /// </summary>
    /// <param name="baseConfigs">The user's base config for each role; null if Slipway generates the config.</param>
    /// <param name="findings">Receives a warning for each image that the spec replaces.</param>
    public static ClusterSpec Keep(
        ClusterSpec spec,
        IReadOnlyDictionary<NodeRole, PatchSource?> baseConfigs,
        ICollection<Diagnostic> findings
    )
    {
        var images = baseConfigs.Where(pair => pair.Value is not null).ToDictionary(pair => pair.Key, pair => Custom(spec, pair.Value!));
        return spec with { Nodes = [.. spec.Nodes.Select(Node)] };

        NodeSpec Node(NodeSpec node)
        {
            if (images.GetValueOrDefault(node.Role) is not { } image)
            {
                return node;
            }

            var wanted = NodeImage.Select(spec, node);
            if (wanted is { Archive: null } and ({ IsStock: true } or { Schematic.IsEmpty: true }))
            {
                var talos = spec.TalosOf(node);
                // A digest pins one version, so keep it only while that is the wanted version.
                return node with
                {
                    InstallerImage = image.Split('@')[0].EndsWith($":{talos}", StringComparison.Ordinal)
                        ? image
                        : Images.Retag(image, talos),
                };
            }

            if (Images.Repository(wanted.Reference) != Images.Repository(image))
            {
                findings.Add(
                    Diagnostic.ForFile(
                        baseConfigs[node.Role]!.Name,
                        $"{node.Name}: the installer {image} in this config is replaced by {wanted.Reference} from the spec",
                        hint: "the new image must include all extensions of the old one"
                    ) with
                    {
                        Severity = Severity.Warning,
                    }
                );
            }

            return node;
        }
    }

    private static string? Custom(ClusterSpec spec, PatchSource config)
    {
        // Errors in the text are reported when the config is rendered.
        var documents = MachineConfigText.Parse(config.Name, config.Text, new List<Diagnostic>());
        var read = new BaseConfig(spec.Talos, documents);
        var image = read.Text("UnattendedInstallConfig", "installer.image")
            ?? read.Text(ConfigDocument.LegacyKind, "machine.install.image");
        return string.IsNullOrEmpty(image) || IsPlain(image) ? null : image;
    }

    /// <summary>True for an uncustomized Talos installer from Sidero Labs or its Image Factory.</summary>
    private static bool IsPlain(string image) =>
        Images.Repository(image) == Images.PlainInstaller
        || (NodeImage.IdIn(image) == Schematic.Empty.Id && !image.Contains("-secureboot/", StringComparison.Ordinal));
}
