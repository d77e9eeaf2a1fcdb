using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Cilium;

/// <summary>
/// Writes values as block YAML in their original order, indented by two spaces. Strings are quoted if a parser could read them as another
/// type.
/// </summary>
internal static partial class ValuesYaml
{
    public static string Write(JsonObject values) =>
        ConfigWriter.WriteIndented((YamlMappingNode)YamlOutput.FromJson(values, ChooseStyle, ChooseStyle), 2);

    private static ScalarStyle ChooseStyle(string text)
    {
        if (Plain().IsMatch(text) && !YamlScalars.IsKeyword(text))
        {
            return ScalarStyle.Plain;
        }

        var isAsciiBlock = text.EndsWith('\n') && text.All(letter => letter is '\n' or (>= ' ' and <= '~'));
        if (isAsciiBlock && (char.IsAsciiLetter(text[0]) || text[0] == '#'))
        {
            return ScalarStyle.Literal;
        }

        return text.AsSpan().ContainsAny('"', '\\') ? ScalarStyle.SingleQuoted : ScalarStyle.DoubleQuoted;
    }

    [GeneratedRegex(@"\A[A-Za-z/][A-Za-z0-9_./-]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex Plain();
}
