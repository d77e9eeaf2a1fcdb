using System.Text.Json;
using System.Text.RegularExpressions;

namespace Slipway.Core.Cilium;

/// <summary>
/// Finds the values that a chart reads. Most are in its schema, with their types. Others, such as policyAuditMode, appear only in its
/// templates.
/// </summary>
internal sealed class ChartReader
{
    private const string Schema = "values.schema.json";

    private const string Value = @"\$?\.Values(?<path>(?:\.\w+)*)";

    private const string Opened = @"(?<opened>\{\{-?\s*)?";

    private const string Printed = @"(?<printed>\s*\|\s*quote)?";

    private static readonly Regex s_read = Pattern($@"{Opened}(?:(?:hasKey|get|index)\s+\(?{Value}\)?\s+""(?<key>\w+)""|{Value}){Printed}");

    private static readonly Regex s_dug = Pattern($@"dig(?<keys>(?:\s+""\w+"")+)\s+(?:""""|\(\w+\)|\w+)\s+{Value}");

    private static readonly Regex s_assigned = Pattern($@"\{{\{{-?\s*\$(?<name>\w+)\s*:?=[^}}]*?{Value}");

    private static readonly Regex s_readByVariable = Pattern(
        $@"{Opened}(?:(?:hasKey|get)\s+\$(?<name>\w+)\s+""(?<key>\w+)""|\$(?<name>\w+)\.(?<key>\w+)){Printed}"
    );

    private static readonly Regex s_passedOn = Pattern(
        $@"\b(?:with|range|toYaml|toJson|omit|merge\w*)\b(?:[^}}|]*?:=)?[\s(]+{Value}|{Value}\s*\|\s*to(?:Yaml|Json)"
    );

    private static readonly Regex s_refusal = Pattern(@"\{\{-?\s*if\b[^}]*\}\}\s*(?:\{\{-?\s*/\*[^}]*\}\}\s*)?\{\{-?\s*fail\b[^}]*\}\}");

    /// <summary>Maps that accept any key. Users fill them in as in a Kubernetes object, even if the chart reads only some fields.</summary>
    private static readonly string[] s_kubernetesMaps = ["annotations", "readinessProbe", "securityContext", "updateStrategy"];

    private readonly Dictionary<string, string> _types = new(StringComparer.Ordinal);

    /// <param name="files">The chart's text files, by their path in it.</param>
    /// <returns>Null if the chart has no readable schema, because the templates alone give too little information.</returns>
    public static ValueKeys? Read(ReleaseVersion chart, IReadOnlyDictionary<string, string> files)
    {
        var reader = new ChartReader();
        try
        {
            using var schema = JsonDocument.Parse(files.GetValueOrDefault(Schema, "{}"));
            reader.AddSchema("", schema.RootElement);
        }
        catch (JsonException)
        {
            return null;
        }

        if (reader._types.Count == 0)
        {
            return null;
        }

        // Skip NOTES.txt, which mentions values without using them.
        reader.AddTemplates([
            .. files.Where(file =>
                file.Key.Split('/') is ["templates" or "files", .., var name] && !name.EndsWith(".txt", StringComparison.Ordinal)
            ),
        ]);
        return new ValueKeys(chart, reader._types);
    }

    private void AddSchema(string prefix, JsonElement schema)
    {
        foreach (var property in Properties(schema))
        {
            string[] types = Field(property.Value, "type") switch
            {
                { ValueKind: JsonValueKind.Array } list =>
                [
                    .. list.EnumerateArray().Select(type => $"{type}").Order(StringComparer.Ordinal),
                ],
                { ValueKind: JsonValueKind.String } one => [$"{one}"],
                _ => [],
            };
            // The schema is generated from the defaults, so a value without a default has the type 'null'.
            _types[prefix + property.Name] = types is [] or ["null"] ? "any" : string.Join('|', types);
            if (Properties(property.Value).Count == 0 || s_kubernetesMaps.Contains(property.Name))
            {
                Open(prefix + property.Name);
            }

            AddSchema($"{prefix}{property.Name}/", property.Value);
        }
    }

    private void AddTemplates(IReadOnlyList<KeyValuePair<string, string>> templates)
    {
        var checks = templates.Where(file => file.Key == "templates/validate.yaml").ToList();
        var texts = templates.Except(checks).Select(file => file.Value).ToList();
        foreach (
            var read in texts
                .SelectMany(text => FindReads(s_refusal.Replace(text, "")))
                .GroupBy(read => read.Path)
                .OrderBy(read => read.Key.Length)
        )
        {
            Add(read.Key, read.Any(use => use.IsPrinted) ? "boolean|number|string" : "any");
        }

        var refusals = texts
            .SelectMany(text => s_refusal.Matches(text))
            .Select(match => match.Value)
            .Concat(checks.Select(file => file.Value));
        foreach (var (path, _) in refusals.SelectMany(text => FindReads(text, rootOnly: true)).OrderByDescending(read => read.Path.Length))
        {
            Add(path, ValueKeys.Refused);
        }

        foreach (var match in texts.SelectMany(text => s_passedOn.Matches(text)))
        {
            Open(PathOf(match, []));
        }
    }

    /// <param name="rootOnly">
    /// True to skip 'dig' lookups that start below the root of the values. Use this when searching for rejected values, because the chart
    /// rejects those nested values only in combination with others.
    /// </param>
    private static IEnumerable<(string Path, bool IsPrinted)> FindReads(string text, bool rootOnly = false)
    {
        var variables = s_assigned.Matches(text).ToLookup(match => match.Groups["name"].Value);
        return
        [
            .. s_read.Matches(text).Select(match => (PathOf(match, [match.Groups["key"].Value]), IsPrinted(match))),
            .. from match in s_dug.Matches(text)
            where !rootOnly || PathOf(match, []).Length == 0
            select (PathOf(match, match.Groups["keys"].Value.Split('"', StringSplitOptions.TrimEntries)), false),
            .. from match in s_readByVariable.Matches(text)
            from variable in variables[match.Groups["name"].Value]
            select (PathOf(variable, [match.Groups["key"].Value]), IsPrinted(match)),
        ];
    }

    /// <summary>True if the template prints the value through 'quote', which shows that it is a scalar.</summary>
    private static bool IsPrinted(Match read) => read.Groups["opened"].Success && read.Groups["printed"].Success;

    /// <summary>Adds a path and its parent maps, unless the path is already known.</summary>
    private void Add(string path, string types)
    {
        if (path.Length > 0 && !_types.ContainsKey(path))
        {
            var parent = ValueKeys.ParentOf(path);
            Add(parent, "object");
            if (parent.Length == 0 || _types.GetValueOrDefault(parent, "").Contains("object", StringComparison.Ordinal))
            {
                _types[path] = types;
            }
        }
    }

    private void Open(string path)
    {
        if (_types.TryGetValue(path, out var types))
        {
            _types[path] = string.Join('|', types.Split('|').Select(type => type == "object" ? ValueKeys.OpenMap : type));
        }
    }

    private static string PathOf(Match value, string[] below) =>
        string.Join('/', value.Groups["path"].Value.Split('.').Concat(below).Where(key => key is not ("" or "AsMap")));

    private static List<JsonProperty> Properties(JsonElement schema) =>
        Field(schema, "properties") is { ValueKind: JsonValueKind.Object } properties ? [.. properties.EnumerateObject()] : [];

    private static JsonElement Field(JsonElement schema, string name) =>
        schema.ValueKind == JsonValueKind.Object && schema.TryGetProperty(name, out var field) ? field : default;

    /// <summary>Creates a non-backtracking regex. The input comes from the chart, and backtracking could take hours.</summary>
    private static Regex Pattern(string pattern) => new(pattern, RegexOptions.CultureInvariant | RegexOptions.NonBacktracking);
}
