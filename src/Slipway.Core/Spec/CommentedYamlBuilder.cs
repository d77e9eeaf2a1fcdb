using System.Text;
using System.Text.Json.Nodes;
using Slipway.Core.Spec.Keys;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Drafting;

/// <summary>Builds a commented YAML file.</summary>
internal sealed class CommentedYamlBuilder
{
    private const int Width = 110;

    private readonly StringBuilder _text = new();

    public void Blank() => _text.Append('\n');

    /// <summary>Appends a word-wrapped comment, with control characters escaped.</summary>
    public void Comment(int indent, string words)
    {
        var line = new StringBuilder();
        // The text may come from a machine, and a line break in it would end the comment.
        foreach (var word in PlainText.Escape(words.ReplaceLineEndings(" ")).Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.Length > 0 && indent + line.Length + word.Length + 3 > Width)
            {
                Append(indent, "#" + line);
                line.Clear();
            }

            line.Append(' ').Append(word);
        }

        Append(indent, "#" + line);
    }

    /// <summary>Appends a key with its default value.</summary>
    public void Default(int indent, params ReadOnlySpan<string> keys) =>
        Append(indent, $"{keys[^1]}: {JsonNode.Parse(Find(keys).Default!)}");

    public void Append(int indent, string line) => _text.Append(' ', indent).Append(line).Append('\n');

    public void Text(int indent, string key, string value) => Append(indent, $"{key}: {YamlScalars.Write(value)}");

    private static KeyShape Find(ReadOnlySpan<string> keys)
    {
        KeyShape? key = null;
        foreach (var name in keys)
        {
            var shape = key?.Shape ?? ClusterKeys.Root.Shape;
            key = ((shape is ListShape list ? list.Item : shape) as MappingShape)?.Find(name)
                ?? throw new InvalidOperationException($"cluster.yaml has no key '{name}'");
        }

        return key!;
    }

    public override string ToString() => _text.ToString();
}
