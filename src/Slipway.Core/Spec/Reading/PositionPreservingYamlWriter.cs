using System.Text;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec.Reading;

/// <summary>
/// Writes part of cluster.yaml as separate YAML text in which every key and value keeps its original line and column. Errors in that text
/// then point to the right place in cluster.yaml. The output uses flow style, which allows tokens at any position.
/// </summary>
internal sealed class PositionPreservingYamlWriter
{
    private readonly StringBuilder _text = new();
    private int _line = 1;
    private int _column = 1;

    public static string Write(YamlNode node)
    {
        var writer = new PositionPreservingYamlWriter();
        writer.Node(node);
        return writer._text.Append('\n').ToString();
    }

    /// <summary>Writes the documents of a file. Each '---' separator goes on the line after the previous document.</summary>
    public static string Write(IReadOnlyList<YamlNode> documents)
    {
        var writer = new PositionPreservingYamlWriter();
        foreach (var (index, document) in documents.Index())
        {
            if (index > 0)
            {
                writer._text.Append("\n---\n");
                writer._line += 2;
                writer._column = 1;
            }

            writer.Node(document);
        }

        return writer._text.Append('\n').ToString();
    }

    private void Node(YamlNode node)
    {
        switch (node)
        {
            case YamlMappingNode map:
                // The brace goes in the column before the first key, which is unused in block style.
                MoveTo(map.Children.Count > 0 ? map.Children.First().Key : map, before: 1);
                Append("{");
                foreach (var (key, value) in map.Children)
                {
                    MoveTo(key);
                    Append(ScalarWriter.Inline((YamlScalarNode)key, inFlow: true));
                    Append(": ");
                    Node(value);
                    Append(",");
                }

                Append("}");
                break;
            case YamlSequenceNode list:
                Append("[");
                foreach (var item in list.Children)
                {
                    Node(item);
                    Append(",");
                }

                Append("]");
                break;
            case YamlScalarNode scalar:
                MoveTo(scalar);
                Append(ScalarWriter.Inline(scalar, inFlow: true) is { Length: > 0 } text ? text : "null");
                break;
        }
    }

    /// <summary>
    /// Pads with line breaks and spaces up to the node's position. Adds nothing if the output is already past it, as with an alias.
    /// </summary>
    private void MoveTo(YamlNode node, int before = 0)
    {
        for (; _line < node.Start.Line; _line++)
        {
            _text.Append('\n');
            _column = 1;
        }

        if (_line == node.Start.Line && node.Start.Column - before > _column)
        {
            Append(new string(' ', (int)node.Start.Column - before - _column));
        }
    }

    private void Append(string text)
    {
        _text.Append(text);
        _column += text.Length;
    }
}
