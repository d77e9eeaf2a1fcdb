using System.Globalization;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Patching;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Documents;

/// <summary>
/// Scalar types in Talos, which decodes with go-yaml: the YAML 1.2 core schema plus octal with a bare leading zero,
/// binary, and underscores in numbers. <c>yes</c> and <c>on</c> are text unless the field itself is a boolean.
/// </summary>
internal static partial class Scalars
{
    public static YamlScalarKind TypeOf(YamlScalarNode scalar)
    {
        var tag = scalar.Tag.IsEmpty || scalar.Tag.IsNonSpecific ? "" : scalar.Tag.Value;
        return tag switch
        {
            "tag:yaml.org,2002:str" or "tag:yaml.org,2002:binary" => YamlScalarKind.Text,
            "tag:yaml.org,2002:null" => YamlScalarKind.Null,
            "tag:yaml.org,2002:bool" => YamlScalarKind.Boolean,
            "tag:yaml.org,2002:int" => YamlScalarKind.Integer,
            "tag:yaml.org,2002:float" => YamlScalarKind.Float,
            _ => scalar.Style is ScalarStyle.Plain or ScalarStyle.Any ? Resolve(scalar.Value ?? "") : YamlScalarKind.Text,
        };
    }

    /// <summary>The type of an unquoted scalar.</summary>
    public static YamlScalarKind Resolve(string text) =>
        text switch
        {
            "" or "~" or "null" or "Null" or "NULL" => YamlScalarKind.Null,
            "true" or "True" or "TRUE" or "false" or "False" or "FALSE" => YamlScalarKind.Boolean,
            _ when text[0] is not ((>= '0' and <= '9') or '+' or '-' or '.') => YamlScalarKind.Text,
            // Fast path for addresses and networks, of which a config may have thousands.
            _ when text.AsSpan().ContainsAny('/', ':') => YamlScalarKind.Text,
            _ when IntegerPattern().IsMatch(text) => YamlScalarKind.Integer,
            _ when FloatPattern().IsMatch(text) => YamlScalarKind.Float,
            _ => YamlScalarKind.Text,
        };

    /// <summary>
    /// True if go-yaml accepts the scalar in a boolean field. Such fields also accept the YAML 1.1 boolean words, quoted or not.
    /// </summary>
    public static bool IsBoolean(YamlScalarNode scalar) =>
        TypeOf(scalar) == YamlScalarKind.Boolean || ParseBoolean(scalar.Value) is not null;

    /// <summary>Parses a YAML 1.1 boolean word, such as <c>yes</c> or <c>off</c>; null for other text.</summary>
    public static bool? ParseBoolean(string? text) =>
        text switch
        {
            "y" or "Y" or "yes" or "Yes" or "YES" or "on" or "On" or "ON" => true,
            "n" or "N" or "no" or "No" or "NO" or "off" or "Off" or "OFF" => false,
            _ => null,
        };

    /// <summary>True if go-yaml reads the node as true in a boolean field; false for any other value or a missing node.</summary>
    public static bool IsTrue(YamlNode? node) =>
        node is YamlScalarNode scalar && (ParseBoolean(scalar.Value) ?? scalar.Value is "true" or "True" or "TRUE");

    /// <summary>Returns the numeric value of an unquoted scalar; null if it is not a number or does not fit in a decimal.</summary>
    public static decimal? Number(YamlScalarNode scalar) =>
        TypeOf(scalar) is YamlScalarKind.Integer or YamlScalarKind.Float
        && decimal.TryParse(NodeComparer.Canonical(scalar).Text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    /// <summary>Normalizes a port or a <c>FROM-TO</c> range to the form that Talos writes; null if the scalar is neither.</summary>
    public static string? PortRange(YamlScalarNode scalar)
    {
        if (Number(scalar) is { } port)
        {
            return port is >= 0 and <= ushort.MaxValue && port == decimal.Truncate(port)
                ? port.ToString("0", CultureInfo.InvariantCulture)
                : null;
        }

        if ((scalar.Value ?? "").Split('-', 2) is not [var low, var high])
        {
            return null;
        }

        if (!TryParsePort(low, out var from) || !TryParsePort(high, out var to))
        {
            return null;
        }

        return from == to ? from.ToString(CultureInfo.InvariantCulture) : string.Create(CultureInfo.InvariantCulture, $"{from}-{to}");
    }

    private static bool TryParsePort(string text, out ushort port) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out port);

    /// <summary>True for an unquoted date, with or without a time.</summary>
    public static bool IsDate(YamlScalarNode scalar) =>
        scalar.Style is ScalarStyle.Plain or ScalarStyle.Any
        && scalar.Value is { Length: >= 8 and < 40 } text
        && (scalar.Tag.IsEmpty || scalar.Tag.IsNonSpecific)
        && DatePattern().Match(text) is { Success: true } match
        && DateTime.TryParseExact(match.Groups["date"].Value, "yyyy-M-d", CultureInfo.InvariantCulture, DateTimeStyles.None, out _);

    /// <summary>True for 0 in any of its spellings.</summary>
    public static bool IsZeroNumber(string text) => text.Length > 0 && !text.AsSpan(DigitsFrom(text)).ContainsAnyExcept("0_.");

    /// <summary>True for a zero Go duration: <c>0</c>, <c>0s</c>, <c>0h0m0s</c>.</summary>
    public static bool IsZeroDuration(string text) => text.Length > 0 && !text.AsSpan().ContainsAnyInRange('1', '9');

    private static int DigitsFrom(string text)
    {
        var sign = text[0] is '+' or '-' ? 1 : 0;
        return text.Length > sign + 2 && text[sign] == '0' && text[sign + 1] is 'x' or 'o' or 'b' ? sign + 2 : sign;
    }

    [GeneratedRegex(
        @"^(?<date>[0-9]{4}-[0-9]{1,2}-[0-9]{1,2})([Tt ][0-9]{1,2}:[0-9]{1,2}:[0-9]{1,2}(\.[0-9]+)?(Z|[-+][0-9]{2}:[0-9]{2})?)?$",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
    )]
    private static partial Regex DatePattern();

    [GeneratedRegex(@"^[-+]?(0b[01_]+|0x[0-9a-fA-F_]+|0o[0-7_]+|[0-9][0-9_]*)$", RegexOptions.CultureInvariant)]
    private static partial Regex IntegerPattern();

    [GeneratedRegex(
        @"^([-+]?(\.[0-9]+|[0-9][0-9_]*(\.[0-9_]*)?)([eE][-+]?[0-9]+)?|[-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex FloatPattern();
}
