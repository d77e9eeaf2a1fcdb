using System.ComponentModel;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Installers;

/// <summary>Parses a schematic that a node or an image factory reports.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SchematicReader
{
    /// <summary>
    /// Returns null if the text is not a schematic, or has settings that Slipway does not model, such as an overlay or META values.
    /// Ignoring those settings would misrepresent the image.
    /// </summary>
    public static Schematic? Read(string yaml)
    {
        var findings = new List<Diagnostic>();
        var roots = YamlText.Load("schematic", yaml, findings);
        if (findings.Count > 0 || roots is not [YamlMappingNode root] || root.Find("customization") is not YamlMappingNode customization)
        {
            return null;
        }

        var schematic = new Schematic
        {
            KernelArguments = Texts(customization.Find("extraKernelArgs")),
            Extensions = Texts((customization.Find("systemExtensions") as YamlMappingNode)?.Find("officialExtensions")),
        };
        return schematic.ToYaml() == yaml ? schematic : null;
    }

    private static IReadOnlyList<string> Texts(YamlNode? node) =>
        node is YamlSequenceNode list ? [.. list.Children.Select(item => item.Text() ?? "")] : [];
}
