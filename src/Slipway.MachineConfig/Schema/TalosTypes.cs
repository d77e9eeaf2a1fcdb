using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Slipway.MachineConfig.Schema;

/// <summary>
/// The type table in merge-types.txt. A <c>kind KIND STRUCT</c> line names the struct of a document kind, an unindented line starts a
/// struct, and an indented line is a field and its type. The types are <c>*T</c> (pointer), <c>list T</c> (appended list), <c>replace T</c>
/// (replaced list), <c>map T</c>, <c>replace-map T</c>, <c>optional T</c> (list where empty differs from absent), <c>merge KEYS T</c> and
/// <c>swap KEYS T</c> (keyed lists), <c>pem FIELDS</c>, <c>enum:ZERO,NAMES</c>, or a single word. An additional <c>NAME@1.11 TYPE</c> line
/// gives the field's type up to that release.
/// </summary>
internal sealed partial class TalosTypes
{
    private static readonly ConcurrentDictionary<ReleaseLine, TalosTypes> s_releases = new();

    private readonly Dictionary<string, MergeStruct> _kinds = new(StringComparer.Ordinal);
    private readonly Dictionary<string, MergeStruct> _structs = new(StringComparer.Ordinal);

    public TalosTypes(IEnumerable<string> lines, ReleaseLine talos)
    {
        MergeStruct? current = null;
        foreach (var line in lines)
        {
            if (line.StartsWith("kind ", StringComparison.Ordinal))
            {
                var words = line.Split(' ');
                _kinds[words[1]] = Struct(words[2]);
            }
            else if (line.StartsWith(' '))
            {
                var (name, type) = Cut(line.TrimStart());
                var (field, until) = Cut(name, '@');
                if (until.Length == 0 || ReleaseLine.Parse(until) >= talos)
                {
                    current!.Add(field, Parse(type));
                }
            }
            else
            {
                current = Struct(line);
            }
        }
    }

    /// <summary>The types of the newest Talos.</summary>
    public static TalosTypes Talos { get; } = For(new ReleaseLine(int.MaxValue, 0));

    /// <summary>Returns the types of a given Talos minor version.</summary>
    public static TalosTypes For(ReleaseLine talos) =>
        s_releases.GetOrAdd(talos, line => new TalosTypes(EmbeddedTable.Lines("merge-types.txt"), line));

    public IEnumerable<string> Kinds => _kinds.Keys;

    /// <summary>The struct of a document kind, or null for a kind that is not in the table.</summary>
    public MergeStruct? OfKind(string kind) => _kinds.GetValueOrDefault(kind);

    /// <summary>The type of a whole document.</summary>
    public MergeType Document(string kind) =>
        OfKind(kind) is { } known ? new MergeType(MergeForm.Struct) { Struct = known } : MergeType.Unknown;

    private MergeStruct Struct(string name)
    {
        if (!_structs.TryGetValue(name, out var known))
        {
            _structs[name] = known = new MergeStruct(name);
        }

        return known;
    }

    private MergeType Parse(string text)
    {
        if (text.StartsWith('*'))
        {
            return Parse(text[1..]) with { Pointer = true };
        }

        var (word, rest) = Cut(text);
        return word switch
        {
            "optional" => Parse(rest) with { Optional = true },
            "list" or "replace" => new MergeType(MergeForm.List) { Of = Parse(rest), Replace = word == "replace" },
            "map" or "replace-map" => new MergeType(MergeForm.Map) { Of = Parse(rest), Replace = word == "replace-map" },
            "merge" or "swap" => new MergeType(word == "merge" ? MergeForm.KeyedMerge : MergeForm.KeyedSwap)
            {
                Names = Cut(rest).Word.Split(','),
                Of = Parse(Cut(rest).Tail),
            },
            "pem" => new MergeType(MergeForm.Pem) { Names = rest.Split(',') },
            _ => ParseWord(word),
        };
    }

    private MergeType ParseWord(string word) =>
        word switch
        {
            "string" => Scalar(MergeForm.Text, ScalarFormat.Text),
            "expression" => Scalar(MergeForm.Always, ScalarFormat.Any),
            "amount" => Scalar(MergeForm.Amount, ScalarFormat.Any),
            "duration" => Scalar(MergeForm.Duration, ScalarFormat.Duration),
            "bool" => Scalar(MergeForm.Boolean, ScalarFormat.Boolean),
            "hex" => Scalar(MergeForm.Bytes, ScalarFormat.Hex),
            "base64" => Scalar(MergeForm.Bytes, ScalarFormat.Base64),
            "url" => Scalar(MergeForm.Url, ScalarFormat.Url),
            "addr" => Scalar(MergeForm.Text, ScalarFormat.Address),
            "addr-port" => Scalar(MergeForm.Text, ScalarFormat.AddressAndPort),
            "prefix" => Scalar(MergeForm.Text, ScalarFormat.Prefix),
            "fixed-prefix" => Scalar(MergeForm.Fixed, ScalarFormat.Prefix),
            "size" => Scalar(MergeForm.Text, ScalarFormat.Size),
            "byte-size" => Scalar(MergeForm.Always, ScalarFormat.ByteSize),
            "disk-size" => Scalar(MergeForm.Amount, ScalarFormat.ByteSize),
            "fixed-size" => Scalar(MergeForm.Fixed, ScalarFormat.SizeCondition),
            "port-range" => Scalar(MergeForm.Text, ScalarFormat.PortRange),
            "any" => MergeType.Any,
            "args" => new MergeType(MergeForm.Arguments),
            _ when word.StartsWith("enum:", StringComparison.Ordinal) => Enumeration(word["enum:".Length..].Split(',')),
            _ when IntegerWord().Match(word) is { Success: true } match => Integer(
                match.Groups["unsigned"].Success,
                int.Parse(match.Groups["bits"].Value, CultureInfo.InvariantCulture)
            ),
            _ => new MergeType(MergeForm.Struct) { Struct = Struct(word) },
        };

    private static MergeType Scalar(MergeForm form, ScalarFormat format) => new(form) { Format = format };

    private static MergeType Integer(bool unsigned, int bits)
    {
        var half = (decimal)Math.Pow(2, bits - 1);
        return new MergeType(MergeForm.Integer)
        {
            Format = ScalarFormat.Integer,
            Least = unsigned ? 0 : -half,
            Most = (unsigned ? half * 2 : half) - 1,
        };
    }

    /// <summary>
    /// Builds an enumeration. The first word names the zero value and is empty if zero has no name. A range such as <c>1-252</c> expands to
    /// one name per number.
    /// </summary>
    private static MergeType Enumeration(string[] words)
    {
        var names = words
            .Skip(words[0].Length == 0 ? 1 : 0)
            .SelectMany(word =>
                RangeWord().Match(word) is { Success: true } match
                    ? Enumerable
                        .Range(Number(match, "from"), Number(match, "to") - Number(match, "from") + 1)
                        .Select(number => number.ToString(CultureInfo.InvariantCulture))
                    : [word]
            );
        return new MergeType(MergeForm.Enumeration)
        {
            Format = ScalarFormat.Name,
            Zero = words[0],
            Names = [.. names],
        };
    }

    private static int Number(Match match, string group) => int.Parse(match.Groups[group].Value, CultureInfo.InvariantCulture);

    private static (string Word, string Tail) Cut(string text, char at = ' ') =>
        text.IndexOf(at, StringComparison.Ordinal) is >= 0 and var end ? (text[..end], text[(end + 1)..]) : (text, "");

    [GeneratedRegex("^(?<unsigned>u)?int(?<bits>8|16|32|64)$", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex IntegerWord();

    [GeneratedRegex("^(?<from>[0-9]+)-(?<to>[0-9]+)$", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex RangeWord();
}
