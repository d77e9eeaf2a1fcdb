using System.Text;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec.Reading;

/// <summary>
/// Writes a part of cluster.yaml as a text of its own in which every key and value stands at the line and column that it has in the file:
/// whoever reads the text reports places that the user finds. It is flow style, which lets tokens stand anywhere.
/// </summary>
internal sealed class PlacedYaml
{
    private readonly StringBuilder _text = new();
    private int _line = 1;
    private int _column = 1;

    public static string Write(YamlNode node)
    {
        var writer = new PlacedYaml();
        writer.Node(node);
        return writer._text.Append('\n').ToString();
    }

    /// <summary>Writes the documents of a file. Each separator takes the line before its document, where the file has it too.</summary>
    public static string Write(IReadOnlyList<YamlNode> documents)
    {
        var writer = new PlacedYaml();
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
                // The brace takes the place before the first key, which in a block is free.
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

    /// <summary>Lines and blanks up to where the node stands; none when that is behind already, as with an alias.</summary>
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
