using System.ComponentModel;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Support;

/// <summary>An operator's files may hold secrets of any form: in chart values, patches and files of a node.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class OperatorFiles
{
    /// <summary>
    /// cluster.yaml without comments and with URLs up to their host; chart values and patches in it show only what is known to be harmless.
    /// </summary>
    public static string CleanSpec(string yaml)
    {
        foreach (var root in Load(yaml))
        {
            Clean(root, inPatches: false);
            return YamlOutput.Write(root);
        }

        return "";
    }

    /// <summary>Texts that <paramref name="masked"/> hides. Nodes and pods may repeat them in any place.</summary>
    /// <param name="masked">The same YAML by <see cref="ConfigRedactor"/>.</param>
    public static IReadOnlyList<Sensitive> FindHidden(string yaml, string masked) =>
        [
            .. Texts(yaml)
                .Zip(Texts(masked))
                .Where(pair => pair.First != pair.Second)
                .Select(pair => pair.First)
                .Distinct()
                .Select(text => new Sensitive(text)),
        ];

    private static IEnumerable<string> Texts(string yaml) =>
        Load(yaml).SelectMany(root => root.AllNodes).OfType<YamlScalarNode>().Select(scalar => scalar.Value ?? "");

    private static IReadOnlyList<YamlNode> Load(string yaml) => YamlText.Load("", yaml, new List<Diagnostic>());

    private static void Clean(YamlNode node, bool inPatches)
    {
        if (node is YamlScalarNode { Value: { } text } scalar && text.Contains("://", StringComparison.Ordinal))
        {
            scalar.Value = SecretText.MaskAfterHost(text);
        }
        else if (node is YamlSequenceNode list)
        {
            for (var i = 0; i < list.Children.Count; i++)
            {
                // Others are paths of files.
                if (inPatches && list.Children[i] is YamlMappingNode patch)
                {
                    list.Children[i] = ShownField.Untyped.Mask(patch);
                }

                Clean(list.Children[i], inPatches);
            }
        }
        else if (node is YamlMappingNode map)
        {
            foreach (var (key, value) in map.Children.ToList())
            {
                if (key.ToString() == "values")
                {
                    map.Children[key] = ShownField.Untyped.Mask(value);
                }
                else
                {
                    Clean(value, inPatches || key.ToString() == "patches");
                }
            }
        }
    }
}
