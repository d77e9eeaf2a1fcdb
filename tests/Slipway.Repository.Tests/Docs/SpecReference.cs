using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Spec.Keys;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using Slipway.Testing.Docs;
using static Slipway.Testing.Docs.Page;

namespace Slipway.Repository.Tests.Docs;

/// <summary>Generates docs/reference/cluster-yaml.md from the key tables that the spec's reader uses.</summary>
internal static class SpecReference
{
    private static readonly string[] s_columns = ["Key", "Type", "Default", "Description"];

    public static string Generate()
    {
        var page = new Page("Keys of cluster.yaml").Add(
            """
            This page lists every key of the spec, `cluster.yaml`. `slipway init` and `slipway import` write a spec, `slipway validate`
            checks it, and `slipway schema` prints these keys as a JSON Schema for editors. The
            [glossary](../concepts/overview.md#glossary) defines Slipway's terms, and [Types](#types) gives the format of each type.

            - A key that is not listed here is an error.
            - In a key's path, `[]` stands for each item of a list, and `NAME` for a key that you choose.
            - A required key inside an optional mapping is required only if that mapping is present.
            - Values from a fixed set of choices are case-insensitive.
            - `yes`, `on` and `true` are equivalent, and so are `no`, `off` and `false`.
            """
        );
        var keys = ((MappingShape)ClusterKeys.Root.Shape).Keys;
        page.AddTable(s_columns, keys.Select(key => Row(key.Name, key)));
        foreach (var key in keys.Where(key => Below(key.Name, key.Shape).Any()))
        {
            page.Add($"## {key.Name}").AddTable(s_columns, Below(key.Name, key.Shape).Select(entry => Row(entry.Path, entry.Key)));
        }

        var formats = Formats(ClusterKeys.Root.Shape).Select(format => (Name: FormatName(format), format.Expected)).Distinct();
        return page.Add("## Types")
            .AddTable(
                ["Type", "Format"],
                formats
                    .Select(format => new[] { Bare(format.Name), Escape(format.Expected) })
                    .OrderBy(row => row[0], StringComparer.OrdinalIgnoreCase)
            )
            .ToString();
    }

    private static IEnumerable<(string Path, KeyShape Key)> Below(string path, ValueShape shape) =>
        shape switch
        {
            MappingShape mapping => mapping.Keys.SelectMany(key =>
                Below($"{path}.{key.Name}", key.Shape).Prepend(($"{path}.{key.Name}", key))
            ),
            ListShape list => Below($"{path}[]", list.Item),
            MapShape map => Below($"{path}.NAME", map.Value),
            EitherShape either => Below(path, either.Mapping),
            _ => [],
        };

    private static IEnumerable<TextFormat> Formats(ValueShape shape) =>
        shape switch
        {
            TextShape text => [text.Format],
            EitherShape either => Formats(either.Mapping).Prepend(either.Text.Format),
            MappingShape mapping => mapping.Keys.SelectMany(key => Formats(key.Shape)),
            ListShape list => Formats(list.Item),
            MapShape map => Formats(map.Value).Prepend(map.Key),
            _ => [],
        };

    private static string[] Row(string path, KeyShape key) => [Code(path), TypeName(key.Shape), Default(key), Escape(key.Description)];

    private static string Default(KeyShape key) =>
        key.Required ? "**required**"
        : key.Default is null or "[]" or "{}" ? ""
        : Code(JsonNode.Parse(key.Default)!.ToString().ReplaceLineEndings("").Replace("  ", "", StringComparison.Ordinal));

    private static string TypeName(ValueShape shape) =>
        shape switch
        {
            ChoiceShape choice => CodeList(choice.Choices),
            IntegerShape integer => string.Create(CultureInfo.InvariantCulture, $"{integer.Minimum} to {integer.Maximum}"),
            ListShape { Least: 0 } list => $"list of up to {list.Most}: {TypeName(list.Item)}",
            ListShape list => $"list of {list.Least} to {list.Most}: {TypeName(list.Item)}",
            MapShape map => $"{Bare(map.Key.Name)} → {TypeName(map.Value)}",
            MappingShape { ExactlyOne.Count: > 0 } mapping => $"mapping with one of {CodeList(mapping.ExactlyOne)}",
            TextShape text => Bare(FormatName(text.Format)),
            _ => Bare(shape.Kind),
        };

    /// <summary>Messages call two formats "a link name", but the table of types needs a distinct name for each.</summary>
    private static string FormatName(TextFormat format) => format == NameFormats.DevicePattern ? "a link name or pattern" : format.Name;

    private static string Bare(string name) => name.Split(' ', 2) is ["a" or "an" or "the", var rest] ? rest : name;
}
