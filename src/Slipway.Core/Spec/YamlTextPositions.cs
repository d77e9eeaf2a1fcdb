using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec;

/// <summary>Finds the character positions at which values begin and end in YAML text.</summary>
internal sealed class YamlTextPositions(string text)
{
    /// <summary>Converts a parser mark, whose lines and columns start at 1, to a character index.</summary>
    public int Index(YamlDotNet.Core.Mark mark)
    {
        var at = 0;
        for (var line = 1; line < mark.Line; line++)
        {
            at = text.IndexOf('\n', at) + 1;
        }

        // The parser does not count a byte order mark.
        var hidden = mark.Line == 1 && text.StartsWith('\uFEFF') ? 1 : 0;
        return Math.Min(at + (int)mark.Column - 1 + hidden, text.Length);
    }

    /// <summary>Returns the index after a value's last character. For a collection, the parser reports only where it begins.</summary>
    public int End(YamlNode node)
    {
        var end = node switch
        {
            YamlMappingNode map => map
                .Children.Select(pair => Math.Max(End(pair.Key), End(pair.Value)))
                .DefaultIfEmpty(Index(map.Start))
                .Max(),
            YamlSequenceNode list => list.Children.Select(End).DefaultIfEmpty(Index(list.Start)).Max(),
            _ => Index(node.End),
        };
        if (node is YamlMappingNode { Style: MappingStyle.Flow } or YamlSequenceNode { Style: SequenceStyle.Flow })
        {
            return BehindBracket(end);
        }

        while (end > 0 && char.IsWhiteSpace(text[end - 1]))
        {
            end--;
        }

        return end;
    }

    /// <summary>
    /// Returns the index after a flow collection's closing bracket. Only whitespace, a comma and comments can follow its last value.
    /// </summary>
    private int BehindBracket(int at)
    {
        while (at < text.Length && text[at] is not ('}' or ']'))
        {
            at = text[at] == '#' ? LineEnd(at) : at + 1;
        }

        return Math.Min(at + 1, text.Length);
    }

    public int LineStart(int index) => index == 0 ? 0 : text.LastIndexOf('\n', index - 1) + 1;

    /// <summary>Index of the next line's first character.</summary>
    public int LineEnd(int index) => text.IndexOf('\n', index) is >= 0 and var end ? end + 1 : text.Length;
}
