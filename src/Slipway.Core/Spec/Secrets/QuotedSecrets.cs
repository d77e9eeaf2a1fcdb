using System.ComponentModel;
using System.Text;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Comparing;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Secrets;

/// <summary>
/// An error about a config or chart values may quote them. Masks in a response everything that <see cref="ConfigRedactor"/> masks in the
/// text that was sent: whole values, their lines, and those of their words that look like no word of a language.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class QuotedSecrets
{
    /// <summary>Shorter values turn up by chance.</summary>
    private const int Shortest = 6;

    private readonly Lazy<IReadOnlyList<string>> _secrets;

    private QuotedSecrets(Func<IEnumerable<(YamlNode Root, ShownField Field)>> documents) => _secrets = new(() => Hidden([.. documents()]));

    /// <param name="config">Documents of a machine config. It is read when there is something to mask.</param>
    public static QuotedSecrets InConfig(Sensitive config) =>
        new(() =>
            MachineConfigText
                .Parse("config", config.Reveal(), new List<Diagnostic>())
                .Select(document => ((YamlNode)document.Root, ShownField.Document(document.Kind)))
        );

    /// <param name="values">Values of a chart, as YAML.</param>
    public static QuotedSecrets InValues(Sensitive values) =>
        new(() => MachineConfigText.Roots("values", values.Reveal(), new List<Diagnostic>()).Select(root => (root, ShownField.Untyped)));

    public string Mask(string answer) =>
        _secrets.Value.Aggregate(new StringBuilder(answer), (text, secret) => text.Replace(secret, Sensitive.Mask)).ToString();

    /// <summary>The same failure; when it quotes a secret, without the exception behind it, which quotes it too.</summary>
    public SlipwayException Mask(SlipwayException error) =>
        Mask(error.Message) == error.Message && Mask(error.Found ?? "") == (error.Found ?? "")
            ? error
            : new SlipwayException(error.Reason, Mask(error.Message))
            {
                Node = error.Node,
                Phase = error.Phase,
                Expected = error.Expected,
                Found = error.Found is null ? null : Mask(error.Found),
                Hint = error.Hint,
            };

    private static IReadOnlyList<string> Hidden(IReadOnlyList<(YamlNode Root, ShownField Field)> documents)
    {
        var pairs = documents.Select(document => (document.Root, Masked: document.Field.Mask(document.Root))).ToList();
        var shown = string.Join('\n', pairs.Select(pair => ConfigWriter.WriteFlow(pair.Masked)));
        return
        [
            .. pairs
                .SelectMany(pair => Different(pair.Root, pair.Masked))
                .SelectMany(Pieces)
                .Where(piece => piece.Length >= Shortest && !shown.Contains(piece, StringComparison.Ordinal))
                .Distinct(StringComparer.Ordinal)
                // A secret that holds another must go as a whole.
                .OrderByDescending(piece => piece.Length),
        ];
    }

    /// <summary>Texts of which the masked copy shows less.</summary>
    private static IEnumerable<string> Different(YamlNode raw, YamlNode masked) =>
        (raw, masked) switch
        {
            (YamlMappingNode left, YamlMappingNode right) => left
                .Children.Zip(right.Children)
                .SelectMany(pair => Different(pair.First.Key, pair.Second.Key).Concat(Different(pair.First.Value, pair.Second.Value))),
            (YamlSequenceNode left, YamlSequenceNode right) => left
                .Children.Zip(right.Children)
                .SelectMany(pair => Different(pair.First, pair.Second)),
            (YamlScalarNode { Value: { } left }, YamlScalarNode right) when left != right.Value => [left],
            _ => [],
        };

    private static IEnumerable<string> Pieces(string value) =>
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
