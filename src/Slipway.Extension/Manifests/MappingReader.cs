using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Extension.Manifests;

/// <summary>
/// Reads a mapping of a file that Talos parses leniently: unknown keys are warnings, because Talos ignores them; values of the wrong type
/// are errors.
/// </summary>
internal sealed class MappingReader(string file, string path, YamlMappingNode mapping, ICollection<Diagnostic> findings)
{
    private readonly HashSet<string> _asked = new(StringComparer.Ordinal);

    /// <returns>Null when there are errors; every finding is added to <paramref name="findings"/>.</returns>
    public static T? Read<T>(string file, string text, ICollection<Diagnostic> findings, Func<MappingReader, T?> read)
        where T : class
    {
        var own = new List<Diagnostic>();
        var value = Open(file, text, own) is { } root ? read(root) : null;
        own.ForEach(findings.Add);
        return own.Any(finding => finding.Severity == Severity.Error) ? null : value;
    }

    /// <summary>Parses a text with one document as a mapping; null when there are errors.</summary>
    private static MappingReader? Open(string file, string text, List<Diagnostic> findings)
    {
        var roots = YamlText.Load(
            file,
            text,
            findings,
            new YamlLimits
            {
                Characters = 1024 * 1024,
                Depth = 20,
                Nodes = 10_000,
            }
        );
        if (findings.Any(finding => finding.File == file && finding.Severity == Severity.Error))
        {
            return null;
        }

        if (roots.Count == 0 || roots[0] is not YamlMappingNode mapping)
        {
            findings.Add(Diagnostic.ForFile(file, "not a mapping", "one YAML document"));
            return null;
        }

        // Talos reads only the first document.
        if (roots.Count > 1)
        {
            findings.Add(
                Diagnostic.At(file, roots[1], "", "Talos ignores all documents after the first") with
                {
                    Severity = Severity.Warning,
                }
            );
        }

        return new MappingReader(file, "", mapping, findings);
    }

    public string? Text(string key, bool required = false) =>
        Find<YamlScalarNode>(key, required, "a text") is { } scalar ? scalar.Value ?? "" : null;

    public bool? Flag(string key)
    {
        if (Text(key) is not { } text)
        {
            return null;
        }

        if (text is "true" or "false")
        {
            return text == "true";
        }

        Error(key, $"'{text}' is not true or false");
        return null;
    }

    public MappingReader? Mapping(string key, bool required = false) =>
        Find<YamlMappingNode>(key, required, "a mapping") is { } inner ? new MappingReader(file, PathOf(key), inner, findings) : null;

    public IReadOnlyList<string> Texts(string key) => [.. Items(key).OfType<YamlScalarNode>().Select(node => node.Value ?? "")];

    public IReadOnlyList<MappingReader> Mappings(string key) =>
        [
            .. Items(key)
                .OfType<YamlMappingNode>()
                .Select((node, index) => new MappingReader(file, $"{PathOf(key)}[{index}]", node, findings)),
        ];

    public bool Has(string key) => mapping.Children.ContainsKey(new YamlScalarNode(key));

    public void Error(string key, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Error, key, Has(key) ? mapping.Children[new YamlScalarNode(key)] : mapping, message, expected, hint);

    public void Warning(string key, string message, string? expected = null, string? hint = null) =>
        Add(Severity.Warning, key, Has(key) ? mapping.Children[new YamlScalarNode(key)] : mapping, message, expected, hint);

    /// <summary>Adds a warning for each unknown key.</summary>
    public void WarnOfUnknownKeys()
    {
        foreach (var key in mapping.Children.Keys.OfType<YamlScalarNode>().Where(key => !_asked.Contains(key.Value ?? "")))
        {
            Add(
                Severity.Warning,
                key.Value ?? "",
                key,
                "unknown key; Talos ignores it",
                $"one of {string.Join(", ", _asked.Order(StringComparer.Ordinal))}",
                null
            );
        }
    }

    private IEnumerable<YamlNode> Items(string key) => Find<YamlSequenceNode>(key, required: false, "a list")?.Children ?? [];

    private T? Find<T>(string key, bool required, string kind)
        where T : YamlNode
    {
        _asked.Add(key);
        var found = mapping.Children.TryGetValue(new YamlScalarNode(key), out var node) && !YamlText.IsEmpty(node) ? node : null;
        if (found is null && required)
        {
            Add(Severity.Error, key, mapping, "is missing", null, null);
        }
        else if (found is not (null or T))
        {
            Error(key, $"is not {kind}");
        }

        return found as T;
    }

    private string PathOf(string key) => path.Length > 0 ? $"{path}.{key}" : key;

    private void Add(Severity severity, string key, YamlNode node, string message, string? expected, string? hint) =>
        findings.Add(Diagnostic.At(file, node, PathOf(key), message, expected, hint) with { Severity = severity });
}
