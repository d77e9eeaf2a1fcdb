using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Secrets;

/// <summary>Loads YAML that contains secrets. The parser's messages are hidden, because they may quote the text.</summary>
internal static class SecretsYamlText
{
    public static IReadOnlyList<YamlNode> Load(string file, string text, ICollection<Diagnostic> findings)
    {
        if (SopsFile.Finding(file, text) is { } encrypted)
        {
            findings.Add(encrypted);
            return [];
        }

        var found = new List<Diagnostic>();
        var roots = YamlText.Load(file, text, found);
        foreach (var finding in found)
        {
            findings.Add(
                finding with
                {
                    Message = "not valid YAML",
                    Expected = "a YAML mapping without duplicate keys",
                    Hint = "details are hidden, because they could contain a secret",
                }
            );
        }

        return roots;
    }

    /// <summary>Returns the node at a dotted path, if any, and the deepest existing node on that path.</summary>
    public static (YamlNode? Node, YamlNode Near) Find(YamlNode root, string path)
    {
        var near = root;
        foreach (var key in path.Split('.'))
        {
            if (near is not YamlMappingNode mapping || !mapping.Children.TryGetValue(new YamlScalarNode(key), out var child))
            {
                return (null, near);
            }

            near = child;
        }

        return (near, near);
    }
}
