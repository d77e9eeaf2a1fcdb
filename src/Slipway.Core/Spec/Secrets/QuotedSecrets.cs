using System.ComponentModel;
using System.Text;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Comparing;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Secrets;

/// <summary>
/// Masks secrets in an error that quotes a machine config or Helm values. It masks everything that <see cref="ConfigRedactor"/> masks in
/// the original text: whole values, their lines, and their words that resemble tokens.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class QuotedSecrets
{
    /// <summary>The minimum length of a secret to mask. Shorter values would match unrelated text.</summary>
    private const int MinLength = 6;

    private readonly Lazy<IReadOnlyList<string>> _secrets;

    private QuotedSecrets(Func<IEnumerable<(YamlNode Root, FieldRedactionRule Field)>> documents) =>
        _secrets = new(() => FindSecrets([.. documents()]));

    /// <param name="config">The documents of a machine config. They are parsed only when there is something to mask.</param>
    public static QuotedSecrets InConfig(Sensitive config) =>
        new(() =>
            MachineConfigText
                .ReadShared(config.Reveal())
                .Select(document => ((YamlNode)document.Root, FieldRedactionRule.Document(document.Kind)))
        );

    /// <param name="values">Values of a chart, as YAML.</param>
    public static QuotedSecrets InValues(Sensitive values) =>
        new(() =>
            MachineConfigText.Roots("values", values.Reveal(), new List<Diagnostic>()).Select(root => (root, FieldRedactionRule.Untyped))
        );

    public string Mask(string answer) =>
        _secrets.Value.Aggregate(new StringBuilder(answer), (text, secret) => text.Replace(secret, Sensitive.Mask)).ToString();

    /// <summary>Returns the error itself if it quotes no secret. A masked copy omits the inner exception, which quotes it too.</summary>
    public SlipwayException Mask(SlipwayException error)
    {
        var message = Mask(error.Message);
        var found = error.Found is null ? null : Mask(error.Found);
        if (message == error.Message && found == error.Found)
        {
            return error;
        }

        return new SlipwayException(error.Reason, message)
        {
            Node = error.Node,
            Phase = error.Phase,
            Expected = error.Expected,
            Found = found,
            Hint = error.Hint,
        };
    }

    private static IReadOnlyList<string> FindSecrets(IReadOnlyList<(YamlNode Root, FieldRedactionRule Field)> documents)
    {
        var pairs = documents.Select(document => (document.Root, Masked: document.Field.Mask(document.Root))).ToList();
        var shown = string.Join('\n', pairs.Select(pair => ConfigWriter.WriteFlow(pair.Masked)));
        return
        [
            .. pairs
                .SelectMany(pair => FindMasked(pair.Root, pair.Masked))
                .SelectMany(Split)
                .Where(piece => piece.Length >= MinLength && !shown.Contains(piece, StringComparison.Ordinal))
                .Distinct(StringComparer.Ordinal)
                // Longest first, because a secret may contain another one.
                .OrderByDescending(piece => piece.Length),
        ];
    }

    /// <summary>Returns the original of each key and value that differs in the masked copy.</summary>
    private static IEnumerable<string> FindMasked(YamlNode raw, YamlNode masked) =>
        (raw, masked) switch
        {
            (YamlMappingNode left, YamlMappingNode right) => left
                .Children.Zip(right.Children)
                .SelectMany(pair => FindMasked(pair.First.Key, pair.Second.Key).Concat(FindMasked(pair.First.Value, pair.Second.Value))),
            (YamlSequenceNode left, YamlSequenceNode right) => left
                .Children.Zip(right.Children)
                .SelectMany(pair => FindMasked(pair.First, pair.Second)),
            (YamlScalarNode { Value: { } left }, YamlScalarNode right) when left != right.Value => [left],
            _ => [],
        };

    private static IEnumerable<string> Split(string value) =>
        [
            value,
            .. value.Split('\n', StringSplitOptions.TrimEntries),
            .. SecretPattern().Matches(value).Select(match => match.Value).Where(ResemblesToken),
        ];

    private static bool ResemblesToken(string word) =>
        word.Length >= 20 || word.Any(char.IsAsciiDigit) || word.Skip(1).Any(char.IsAsciiLetterUpper);

    [GeneratedRegex(@"[^\s""'{}\[\](),:;=@/?&#\\]{6,}", RegexOptions.CultureInvariant)]
    private static partial Regex SecretPattern();
}
