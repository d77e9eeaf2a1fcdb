using System.Text.RegularExpressions;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig.Comparing;

/// <summary>Recognizes text that is harmless because of its form, in any field.</summary>
internal static partial class HarmlessText
{
    /// <summary>The maximum length of a number that is shown. A longer number could be a secret key.</summary>
    private const int LongestNumber = 15;

    /// <summary>True for an unquoted boolean or short number.</summary>
    public static bool IsNumberOrBoolean(YamlScalarNode scalar) =>
        Scalars.TypeOf(scalar) switch
        {
            YamlScalarKind.Boolean => true,
            YamlScalarKind.Integer or YamlScalarKind.Float => scalar.Value!.Length <= LongestNumber,
            _ => false,
        };

    /// <summary>True for a number, a boolean, an IP address or range, a size, a duration, a list of CPUs or ports, or a version.</summary>
    /// <remarks>URLs count if they have only an IP address and a port, because a DNS name or a path may contain a key.</remarks>
    public static bool IsPlain(string text) => text.Length <= 64 && (PlainPattern().IsMatch(text) || AddressUrlsPattern().IsMatch(text));

    /// <summary>True for short text with only the characters that non-string types, such as enumerations and durations, use.</summary>
    public static bool IsWord(string text) => text.Length <= 64 && WordPattern().IsMatch(text);

    /// <summary>True for a kernel argument without a value, which is written in lower case.</summary>
    public static bool IsFlag(string text) => text.Length <= 64 && FlagPattern().IsMatch(text);

    /// <summary>
    /// True if the text consists only of PEM certificates and public keys, optionally base64-encoded as in Talos configs.
    /// </summary>
    public static bool IsCertificate(string text) =>
        CertificatePattern().IsMatch(text.StartsWith("LS0tLS1CRUdJTi", StringComparison.Ordinal) ? Base64Text.Decode(text) ?? "" : text);

    [GeneratedRegex(
        """
            ^(true|false
            |[-+]?\d{1,6}(\.\d{1,6})?(%|[mkKMGTPE]i?B?|s|ms|m|h)?
            |(\d{1,4}(h|m|s|ms|us|ns))+
            |v?\d{1,4}(\.\d{1,4}){1,2}
            |\d{1,3}(\.\d{1,3}){3}(/\d{1,2})?(:\d{1,5})?
            |(?=[^:]*:[^:]*:)[0-9a-f]{0,4}(:[0-9a-f]{0,4}){2,7}(/\d{1,3})?
            |\d{1,5}(-\d{1,5})?(,\d{1,5}(-\d{1,5})?)*(/(tcp|udp))?)$
            """,
        RegexOptions.CultureInvariant | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture
    )]
    private static partial Regex PlainPattern();

    [GeneratedRegex(
        @"^(https?://(\d{1,3}(\.\d{1,3}){3}|\[[0-9a-f:]+\]|localhost)(:\d{1,5})?/?(,|\z))+\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
    )]
    private static partial Regex AddressUrlsPattern();

    [GeneratedRegex(@"^[\w.:+/%<>= -]+$", RegexOptions.CultureInvariant)]
    private static partial Regex WordPattern();

    [GeneratedRegex(@"^[a-z0-9_./ -]+$", RegexOptions.CultureInvariant)]
    private static partial Regex FlagPattern();

    [GeneratedRegex(@"^\s*(-----BEGIN (CERTIFICATE|PUBLIC KEY)-----[A-Za-z0-9+/=\s]*-----END \2-----\s*)+$", RegexOptions.CultureInvariant)]
    private static partial Regex CertificatePattern();
}
