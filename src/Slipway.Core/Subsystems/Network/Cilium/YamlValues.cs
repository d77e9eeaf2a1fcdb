using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.MachineConfig.Patching;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Cilium;

/// <summary>
/// Converts YAML to JSON as helm does, by go-yaml's rules: a quoted "8000" stays text, 0400 is 256, 1_000 is 1000, and yes is true.
/// </summary>
internal sealed class YamlValues(string file, int lineOffset, ICollection<Diagnostic> findings)
{
    /// <summary>
    /// The maximum number of values after resolving aliases. A few lines of nested aliases can expand to billions of values.
    /// </summary>
    private const int Limit = 100_000;

    private readonly Dictionary<string, (int Line, int Column)> _places = [];
    private int _count;

    /// <summary>The source position of each path (keys joined by '/').</summary>
    public IReadOnlyDictionary<string, (int Line, int Column)> Places => _places;

    /// <summary>Parses the mapping in <paramref name="text"/>. The result is empty if the text has no mapping or is invalid.</summary>
    public static (JsonObject Values, IReadOnlyDictionary<string, (int Line, int Column)> Places) Read(
        string file,
        string text,
        int lineOffset,
        ICollection<Diagnostic> findings
    )
    {
        var reader = new YamlValues(file, lineOffset, findings);
        var own = new List<Diagnostic>();
        var roots = YamlText.Load(file, text, own);
        foreach (var finding in own)
        {
            findings.Add(finding with { Line = finding.Line > 0 ? finding.Line + lineOffset : lineOffset + 1 });
        }

        switch (roots)
        {
            case []:
                return ([], reader.Places);
            case [YamlMappingNode mapping]:
                var before = findings.Count;
                var values = reader.Map(mapping, "");
                return (findings.Skip(before).Any(finding => finding.Severity == Severity.Error) ? [] : values, reader.Places);
            default:
                reader.Add(
                    Severity.Error,
                    roots[^1],
                    "",
                    roots.Count > 1 ? $"{roots.Count} YAML documents" : $"a {Name(roots[0])}",
                    "one mapping of chart values",
                    null
                );
                return ([], reader.Places);
        }
    }

    /// <summary>The mappings in all documents of a file, such as Kubernetes objects.</summary>
    public static IReadOnlyList<JsonObject> ReadAll(string file, string text, ICollection<Diagnostic> findings, YamlLimits? limits = null)
    {
        var own = new List<Diagnostic>();
        var reader = new YamlValues(file, 0, own);
        var roots = YamlText.Load(file, text, own, limits).OfType<YamlMappingNode>().Select(root => reader.Map(root, "")).ToList();
        own.ForEach(finding => findings.Add(finding with { Path = "" }));
        return roots;
    }

    private JsonObject Map(YamlMappingNode node, string path)
    {
        var map = new JsonObject();
        foreach (var (key, value) in node.Children)
        {
            if (key is not YamlScalarNode { Value: { } name } || name == "<<")
            {
                Add(
                    Severity.Error,
                    key,
                    path,
                    key is YamlScalarNode ? "a merge key '<<'" : $"a key that is a {Name(key)}",
                    "a plain key",
                    "write the keys out"
                );
                continue;
            }

            var at = path.Length > 0 ? $"{path}/{name}" : name;
            _places.TryAdd(at, ((int)key.Start.Line + lineOffset, (int)key.Start.Column));
            map[name] = Node(value, at);
        }

        return map;
    }

    private JsonNode? Node(YamlNode node, string path)
    {
        if (++_count > Limit)
        {
            if (_count == Limit + 1)
            {
                Add(Severity.Error, node, path, $"more than {Limit:N0} values after resolving aliases", null, "write fewer aliases");
            }

            return null;
        }

        return node switch
        {
            YamlMappingNode mapping => Map(mapping, path),
            YamlSequenceNode sequence => new JsonArray([.. sequence.Children.Select((child, index) => Node(child, $"{path}/{index}"))]),
            YamlScalarNode scalar => Scalar(scalar, path),
            _ => null,
        };
    }

    private JsonValue? Scalar(YamlScalarNode node, string path)
    {
        var text = node.Value ?? "";
        var tag = node.Tag.IsEmpty ? "" : node.Tag.Value;
        if (tag == "!" || tag == "tag:yaml.org,2002:str" || (tag.Length == 0 && node.Style is not (ScalarStyle.Plain or ScalarStyle.Any)))
        {
            return JsonValue.Create(text);
        }

        if (tag.Length > 0)
        {
            Add(Severity.Error, node, path, $"the YAML tag '{tag}'", "no tag, or !!str", null);
            return null;
        }

        return Scalars.Resolve(text) switch
        {
            YamlScalarKind.Null => null,
            YamlScalarKind.Boolean => JsonValue.Create(bool.Parse(text)),
            YamlScalarKind.Text => Scalars.ParseBoolean(text) is { } flag ? JsonValue.Create(flag) : JsonValue.Create(text),
            _ => Number(NodeComparer.Canonical(node).Text) ?? JsonValue.Create(text),
        };
    }

    /// <summary>Parses a number through JSON, so that callers can read it as any numeric type that it fits in.</summary>
    private static JsonValue? Number(string text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var integer)
            ? JsonNode.Parse(integer.ToString(CultureInfo.InvariantCulture))!.AsValue()
        : double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var real) && double.IsFinite(real)
            ? JsonNode.Parse(real.ToString("R", CultureInfo.InvariantCulture))!.AsValue()
        : null;

    private void Add(Severity severity, YamlNode node, string path, string found, string? expected, string? hint) =>
        findings.Add(
            new Diagnostic
            {
                Severity = severity,
                File = file,
                Line = (int)node.Start.Line + lineOffset,
                Column = (int)node.Start.Column,
                Path = Dotted(path),
                Message = found,
                Expected = expected,
                Hint = hint,
            }
        );

    private static string Name(YamlNode node) =>
        node switch
        {
            YamlMappingNode => "mapping",
            YamlSequenceNode => "list",
            _ => "scalar",
        };

    /// <summary>Converts a path of keys to its dotted form in the spec.</summary>
    internal static string Dotted(string path) => path.Length > 0 ? $"cilium.values.{path.Replace('/', '.')}" : "cilium.values";
}
