using System.Text.Json.Nodes;
using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Reading;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Spec.Shapes;

/// <summary>The types that keys of cluster.yaml have.</summary>
internal static class KeyTypes
{
    public static KeyType<ReleaseVersion> Release { get; } =
        Text(MiscFormats.Version, ReleaseVersion.Parse, version => version.ToString().TrimStart('v'));

    public static KeyType<bool> Flag { get; } =
        new SimpleType<bool>(new BooleanShape(), value => value.BooleanOf()!.Value, value => JsonValue.Create(value));

    /// <summary>Accepts any scalar, and reads numbers and booleans as text.</summary>
    public static KeyType<string> AnyText(TextFormat format) => Text(format, text => text, text => text, anyScalar: true);

    public static KeyType<string> Text(TextFormat format) => Text(format, text => text, text => text);

    public static KeyType<T> Text<T>(TextFormat format, Func<string, T> parse, Func<T, string?>? write = null, bool anyScalar = false) =>
        new SimpleType<T>(
            new TextShape(format, anyScalar),
            value => parse(value.Text),
            value => JsonValue.Create(write is null ? value?.ToString() : write(value))
        );

    /// <param name="minimum">The lowest allowed value. The maximum is also inclusive.</param>
    public static KeyType<int> Integer(int minimum, int maximum) =>
        new SimpleType<int>(new IntegerShape(minimum, maximum), value => value.IntegerOf()!.Value, value => JsonValue.Create(value));

    /// <summary>Accepts one of the words, and returns it as a string.</summary>
    public static KeyType<string> Choice(params string[] words) => Choice([.. words.Select(word => (word, word))]);

    /// <summary>Accepts one of the words, and returns its associated value.</summary>
    public static KeyType<T> Choice<T>(params IReadOnlyList<(string Word, T Value)> choices) =>
        new SimpleType<T>(
            new ChoiceShape([.. choices.Select(choice => choice.Word)]),
            value => choices.First(choice => choice.Word == value.Text).Value,
            value => JsonValue.Create(choices.First(choice => Equals(choice.Value, value)).Word)
        );

    public static KeyType<IReadOnlyList<T>> List<T>(KeyType<T> item, int least = 0, int most = 256) =>
        new SimpleType<IReadOnlyList<T>>(
            new ListShape(item.Shape, least, most),
            value => [.. value.Items.Select(item.Read)],
            values => new JsonArray([.. values.Select(item.Write)])
        );

    /// <summary>A mapping whose keys the user chooses.</summary>
    public static KeyType<IReadOnlyDictionary<string, T>> Map<T>(TextFormat key, KeyType<T> item) =>
        new SimpleType<IReadOnlyDictionary<string, T>>(
            new MapShape(key, item.Shape),
            value => value.Entries.ToDictionary(entry => entry.Key, entry => item.Read(entry.Value)),
            values => new JsonObject(values.Select(entry => KeyValuePair.Create(entry.Key, item.Write(entry.Value))))
        );

    public static KeyType<PatchRef?> Free(string what) => new SimpleType<PatchRef?>(new FreeShape(what), Inline, _ => new JsonObject());

    /// <summary>Networks of senders, in CIDR form or as single addresses.</summary>
    public static KeyType<IReadOnlyList<string>> Networks(int most = 256) =>
        List(Text(AddressFormats.NetworkOrAddress, Cidrs.Canonical), most: most);

    /// <summary>Networks from which addresses are assigned, as CIDRs with zero host bits.</summary>
    public static KeyType<IReadOnlyList<string>> AddressRanges(int least = 0, int most = 256) =>
        List(Text(AddressFormats.Network, Cidrs.Canonical), least, most);

    /// <summary>The path of a file, with the line that names it.</summary>
    public static KeyType<(string Path, int Line)> FileName { get; } =
        new SimpleType<(string Path, int Line)>(new TextShape(MiscFormats.Path), value => (value.Text, value.Line), _ => null);

    /// <summary>Machine config patches, each a file path or inline YAML.</summary>
    public static KeyType<IReadOnlyList<PatchRef>> Patches { get; } =
        List(
            new SimpleType<PatchRef>(
                new EitherShape(new TextShape(MiscFormats.Path), new FreeShape("a piece of machine config")),
                value => value.Node is YamlMappingNode ? Inline(value) : new PatchRef(value.Text, null, value.Line),
                _ => null
            )
        );

    /// <summary>Variables for config patches, by name.</summary>
    public static KeyType<IReadOnlyDictionary<string, Variable>> Variables { get; } =
        Map(
            MiscFormats.VariableName,
            new SimpleType<Variable>(
                new TextShape(MiscFormats.VariableValue, AnyScalar: true),
                value => Variable.Read((YamlScalarNode)value.Node),
                variable => JsonValue.Create(variable.Text)
            )
        );

    private static PatchRef Inline(SpecValue value) =>
        new(null, YamlOutput.Write(value.Node), value.Line) { Placed = PositionPreservingYamlWriter.Write(value.Node) };
}
