using System.Globalization;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Formats;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Schema;

/// <summary>
/// Checks whether Talos can decode a value into a field. Both go-yaml and the Go type's own UnmarshalText or UnmarshalYAML must accept the
/// value (pkg/machinery/config/types, pkg/machinery/nethelpers).
/// </summary>
internal static partial class FieldValue
{
    /// <summary>The first release whose YAML library reads an unquoted date as a date even in a string field.</summary>
    private static readonly ReleaseLine s_dates = new(1, 14);

    /// <summary>The first release whose YAML library does not truncate 1.5 to 1.</summary>
    private static readonly ReleaseLine s_wholeNumbers = new(1, 13);

    /// <summary>The first release that accepts a negative size, which means the space to leave free.</summary>
    private static readonly ReleaseLine s_negativeSizes = new(1, 13);

    /// <summary>Describes the expected value; null when the value is valid.</summary>
    public static string? Expected(MergeType type, YamlScalarNode scalar, ReleaseLine talos)
    {
        if (scalar.Value == Sensitive.Mask)
        {
            // Accept the mask so that a redacted config can be validated.
            return null;
        }

        if (type.Format is ScalarFormat.Text or ScalarFormat.Url or ScalarFormat.Base64 && talos >= s_dates && Scalars.IsDate(scalar))
        {
            return "text; put the date in quotes";
        }

        return Fits(type, scalar, scalar.Value ?? "", talos) ? null : Describe(type);
    }

    private static bool Fits(MergeType type, YamlScalarNode scalar, string text, ReleaseLine talos) =>
        type.Format switch
        {
            ScalarFormat.Integer => IsInteger(type, scalar, talos),
            ScalarFormat.Boolean => Scalars.IsBoolean(scalar),
            ScalarFormat.Duration => GoDuration.Nanoseconds(text) is not null,
            ScalarFormat.Address => text.Length == 0 || IsAddress(text),
            ScalarFormat.AddressAndPort => text.Length == 0 || IsAddressAndPort(text),
            ScalarFormat.Prefix => text.Length == 0 || IsPrefix(text),
            ScalarFormat.Hex => IsHex(text.Replace(":", "", StringComparison.Ordinal)),
            ScalarFormat.Base64 => Base64Text.ToBytesWithoutBlanks(text) is not null,
            ScalarFormat.Url => GoUrl.IsValid(text),
            ScalarFormat.ByteSize when type.Form == MergeForm.Always => text.Length == 0 || ByteSize.TryParse(Positive(text, talos), out _),
            ScalarFormat.ByteSize => ByteSize.TryParse(text, out _),
            ScalarFormat.Size when text.Contains('%', StringComparison.Ordinal) => IsPercentage(Positive(text, talos)),
            ScalarFormat.Size => text.Length == 0 || ByteSize.TryParse(Positive(text, talos), out _),
            ScalarFormat.SizeCondition => ByteSize.TryParse(Comparison().Replace(text.Trim(), ""), out _),
            ScalarFormat.PortRange => Scalars.PortRange(scalar) is not null,
            ScalarFormat.Name => type.Names.Contains(text, StringComparer.OrdinalIgnoreCase),
            _ => true,
        };

    private static bool IsHex(string digits) => digits.Length % 2 == 0 && digits.All(char.IsAsciiHexDigit);

    private static bool IsInteger(MergeType type, YamlScalarNode scalar, ReleaseLine talos) =>
        Scalars.Number(scalar) is { } number
        && (number == decimal.Truncate(number) || talos < s_wholeNumbers)
        && number >= type.Least
        && decimal.Truncate(number) <= type.Most;

    /// <summary>True for an IP address. An IPv6 address may include a zone.</summary>
    public static bool IsAddress(string text) =>
        text.Split('%', 2) is [var address, { Length: > 0 }]
            ? address.Contains(':', StringComparison.Ordinal) && IpText.TryParse(address, out _)
            : IpText.TryParse(text, out _);

    public static bool IsAddressAndPort(string text)
    {
        var at = text.LastIndexOf(':');
        var host = at < 0 ? "" : text[..at];
        var bracketed = host.StartsWith('[') && host.EndsWith(']');
        return ushort.TryParse(text.AsSpan(at + 1), NumberStyles.None, CultureInfo.InvariantCulture, out _)
            && IsAddress(bracketed ? host[1..^1] : host)
            && bracketed == host.Contains(':', StringComparison.Ordinal);
    }

    public static bool IsPrefix(string text) => Cidr.TryParse(text, out _);

    private static string Positive(string text, ReleaseLine talos) => text.StartsWith('-') && talos >= s_negativeSizes ? text[1..] : text;

    private static bool IsPercentage(string text) =>
        text.EndsWith('%')
        && double.TryParse(
            text.AsSpan()[..^1],
            NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent,
            CultureInfo.InvariantCulture,
            out var value
        )
        && value <= 100;

    private static string Describe(MergeType type) =>
        type.Format switch
        {
            ScalarFormat.Integer => string.Create(
                CultureInfo.InvariantCulture,
                $"a whole number from {type.Least} to {type.Most}, without quotes"
            ),
            ScalarFormat.Boolean => "true or false, without quotes",
            ScalarFormat.Duration => "a duration such as 30s or 1h30m",
            ScalarFormat.Address => "an IP address",
            ScalarFormat.AddressAndPort => "an IP address and a port, such as 10.0.0.1:51820 or [fd00::1]:51820",
            ScalarFormat.Prefix => "a network such as 10.0.0.0/8",
            ScalarFormat.Hex => "pairs of hexadecimal digits, such as 02:00:00:00:00:01",
            ScalarFormat.Base64 => "text in base64",
            ScalarFormat.Url => "a URL",
            ScalarFormat.ByteSize => "a size such as 100GB",
            ScalarFormat.Size => "a size such as 100GB, or a percentage",
            ScalarFormat.SizeCondition => "a size such as 1TB, or a comparison such as '>= 1TB'",
            ScalarFormat.PortRange => "a port without quotes, or a range such as 8000-8010",
            ScalarFormat.Name when type.Names.Count > 20 =>
                $"{string.Join(", ", type.Names.Where(name => !char.IsAsciiDigit(name[0])))} or a number up to "
                    + $"{type.Names.Last(name => char.IsAsciiDigit(name[0]))}",
            ScalarFormat.Name => $"one of {string.Join(", ", type.Names.Where(name => name.Length > 0))}",
            _ => "text",
        };

    [GeneratedRegex(@"^(>=|<=|>|<|==)?\s*", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Comparison();
}
