using System.Text.RegularExpressions;
using Slipway.MachineConfig.Documents;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Yaml;

/// <summary>Determines the types of scalars and formats them.</summary>
internal static partial class YamlScalars
{
    public static YamlScalarKind KindOf(YamlScalarNode scalar) =>
        scalar.Style is ScalarStyle.Plain or ScalarStyle.Any ? KindOf(scalar.Value ?? "") : YamlScalarKind.Text;

    /// <summary>
    /// Returns the scalar's YAML 1.2 type, which Slipway uses when it reads a spec. go-yaml differs only by accepting more number formats.
    /// </summary>
    /// <param name="plain">Unquoted text.</param>
    public static YamlScalarKind KindOf(string plain) =>
        plain.Length > 1000 || NumberOfGoOnly().IsMatch(plain) ? YamlScalarKind.Text : Scalars.Resolve(plain);

    /// <summary>True for a word, in any letter case, that some YAML parser treats as a boolean or null.</summary>
    public static bool IsKeyword(string text)
    {
        var word = text.ToLowerInvariant();
        return word is "true" or "false" or "null" || Scalars.ParseBoolean(word) is not null;
    }

    /// <summary>
    /// Formats a string as a YAML scalar: unquoted if every parser, including YAML 1.1, reads the same string, and double-quoted otherwise.
    /// </summary>
    public static string Write(string text) => IsSafePlain(text) ? text : ScalarWriter.DoubleQuoted(text);

    private static bool IsSafePlain(string text) =>
        SafePlain().IsMatch(text)
        && Scalars.Resolve(text) == YamlScalarKind.Text
        && !IsKeyword(text)
        && !text.Contains(": ", StringComparison.Ordinal)
        && !text.EndsWith(':')
        // YAML 1.1 reads 1:30 as a number in base 60 and 2026-01-01 as a date.
        && !Yaml11().IsMatch(text);

    [GeneratedRegex("_|^[-+]?0b|^[-+]0[xo]", RegexOptions.CultureInvariant)]
    private static partial Regex NumberOfGoOnly();

    [GeneratedRegex(@"^[A-Za-z0-9_./][A-Za-z0-9_./:+=@*~()-]*(?: [A-Za-z0-9_./:+=@*~()-]+)*\z", RegexOptions.CultureInvariant)]
    private static partial Regex SafePlain();

    [GeneratedRegex(
        @"^(?:[-+]?[0-9][0-9_]*(?::[0-5]?[0-9])+"
            + @"(?:\.[0-9_]*)?|[-+]?[0-9][0-9_]*\.[0-9_]*|[-+]?0b[01_]+|[-+]?[0-9][0-9_,]*|[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}.*)\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Yaml11();
}
