using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>Reads the embedded talos-patches. An invalid file is a bug in Slipway, and a test reads them all.</summary>
internal static class TalosPatchReader
{
    private const string Folder = "talos-patches/";

    private static readonly string[] s_conditions =
    [
        "style",
        "talos",
        "role",
        "client",
        "masquerade",
        "interface",
        "link",
        "members",
        "lacp",
        "hash",
        "addressing",
        "vlan",
        "vip",
        "private",
        "labels",
        "taints",
        "scheduling",
        "cpus",
        "cores",
        "sysfs",
        "rings",
        "channels",
        "features",
        "jit",
        "agent",
        "stake",
    ];

    public static IReadOnlyList<TalosPatchFile> ReadAll()
    {
        var assembly = typeof(TalosPatchReader).Assembly;
        return
        [
            .. assembly
                .GetManifestResourceNames()
                .Where(name => name.StartsWith(Folder, StringComparison.Ordinal))
                .Order(StringComparer.Ordinal)
                .Select(name =>
                {
                    using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
                    return Read(name, reader.ReadToEnd());
                }),
        ];
    }

    /// <exception cref="InvalidOperationException">The file does not have the format that talos-patches/README.md describes.</exception>
    public static TalosPatchFile Read(string file, string text)
    {
        var findings = new List<Diagnostic>();
        var roots = YamlText.Load(file, text, findings);
        if (findings.Count > 0 || roots.Count < 2 || roots.Any(root => root is not YamlMappingNode))
        {
            throw new InvalidOperationException(
                $"{file}: {(findings.Count > 0 ? findings[0] : "a header and at least one variant are needed, each a map")}"
            );
        }

        var header = Required<YamlMappingNode>(file, (YamlMappingNode)roots[0], "slipway");
        var documents = Required<YamlMappingNode>(file, header, "documents");
        return new TalosPatchFile(
            file,
            Required<YamlScalarNode>(file, header, "name").Value!,
            header.Find("minimums").Text() == "true",
            Required<YamlScalarNode>(file, documents, "since").Value is { } since && since != "never" ? Line(since) : null,
            Texts(documents.Find("unless")),
            [.. roots.Skip(1).Select(root => Variant(file, (YamlMappingNode)root))]
        )
        {
            IsPerInterface = header.Find("perInterface").Text() == "true",
        };
    }

    /// <summary>Parses a minor version such as <c>1.14</c>.</summary>
    public static ReleaseVersion Line(string text) => ReleaseVersion.Parse(text + ".0");

    private static TalosPatchVariant Variant(string file, YamlMappingNode root)
    {
        var when = Required<YamlMappingNode>(file, root, "when")
            .Children.ToDictionary(pair => pair.Key.KeyText(), pair => Texts(pair.Value));
        if (when.Keys.FirstOrDefault(key => !s_conditions.Contains(key)) is { } unknown)
        {
            throw new InvalidOperationException($"{file}: there is no condition '{unknown}'");
        }

        var each = root.Find("each").Text();
        if (each is not (null or PatchVariables.EachNic or PatchVariables.EachMember or PatchVariables.EachDisk))
        {
            throw new InvalidOperationException($"{file}: there is no list '{each}'");
        }

        return new TalosPatchVariant(when, each, [.. Required<YamlSequenceNode>(file, root, "patch").Children.Cast<YamlMappingNode>()]);
    }

    private static IReadOnlyList<string> Texts(YamlNode? node) =>
        node switch
        {
            null => [],
            YamlSequenceNode list => [.. list.Children.Select(item => item.Text() ?? "")],
            _ => [node.Text() ?? ""],
        };

    private static T Required<T>(string file, YamlMappingNode map, string key)
        where T : YamlNode => map.Find(key) as T ?? throw new InvalidOperationException($"{file}: '{key}' is missing or has another form");
}

/// <summary>One file of talos-patches.</summary>
/// <param name="File">Such as <c>talos-patches/10-cni-none.yaml</c>.</param>
/// <param name="DocumentsSince">The Talos version from which the setting has its own document; null if it has none in any version.</param>
/// <param name="Minimums">True if the file's kernel parameters are minimums, which never lower a value of the base config.</param>
/// <param name="Unless">The legacy v1alpha1 fields that conflict with the setting's document.</param>
internal sealed record TalosPatchFile(
    string File,
    string Name,
    bool Minimums,
    ReleaseVersion? DocumentsSince,
    IReadOnlyList<string> Unless,
    IReadOnlyList<TalosPatchVariant> Variants
)
{
    /// <summary>True if the file is applied once for the node's main interface and once for its private interface.</summary>
    public bool IsPerInterface { get; init; }
}

/// <param name="When">Each condition and the values that satisfy it; all must hold.</param>
/// <param name="Each">The list to iterate over: the node's NICs, bond members or disks. Null to apply the variant once.</param>
/// <param name="Patch">The documents, with their <c>${…}</c> references not yet replaced.</param>
internal sealed record TalosPatchVariant(
    IReadOnlyDictionary<string, IReadOnlyList<string>> When,
    string? Each,
    IReadOnlyList<YamlMappingNode> Patch
);
