using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Cilium;

/// <summary>The objects that helm recorded for a release.</summary>
internal static partial class ReleaseManifest
{
    /// <summary>The maximum number of objects in a release. Cilium's chart has about 30.</summary>
    private const int MaxObjects = 300;

    /// <summary>Allows duplicate keys, because the chart repeats the cilium-config keys that extraConfig overrides.</summary>
    private static readonly YamlLimits s_limits = new()
    {
        Depth = 50,
        Nodes = 100_000,
        LastKeyWins = true,
    };

    /// <summary>Reads all objects except Jobs, which are deleted when they finish.</summary>
    /// <returns>The objects, or an empty list and a problem if the manifest is invalid.</returns>
    public static (IReadOnlyList<Manifest> Objects, string? Problem) Read(ReleaseObservation release)
    {
        var findings = new List<Diagnostic>();
        var objects = YamlValues.ReadAll("manifest", release.Manifest.Reveal(), findings, s_limits).Select(Manifest.Read).ToList();
        // Omit the finding's text, because it may quote a Secret.
        var problem =
            findings.Find(finding => finding.Severity == Severity.Error) is { } error ? $"cannot be read at line {error.Line}"
            : objects.Count > MaxObjects ? $"has more than {MaxObjects} objects"
            : !objects.All(manifest => ValidId().IsMatch($"{manifest.Id.ApiVersion} {manifest.Id}")) ? "has an object with an invalid name"
            : null;
        return problem is null
            ? ([.. objects.Where(manifest => manifest.Id.Kind != "Job")], null)
            : ([], $"the output of 'helm get manifest {release.Name}' {problem}");
    }

    /// <summary>
    /// True if edits to the object are not drift: either it has the annotation to ignore edits, or it is a ConfigMap that the chart ships
    /// empty for a program to fill, such as SPIRE's trust bundle.
    /// </summary>
    public static bool IsIgnored(Manifest recorded, JsonObject live) =>
        (recorded.Id.Name != "cilium-config" && $"{Find(live, "metadata", "annotations", ReleaseDrift.IgnoreEdits)}" == "true")
        || (recorded.Id.Kind == "ConfigMap" && recorded.Content["data"] is null);

    /// <summary>Returns the manual edits. Both objects come from the API server, so they have the same defaults and units.</summary>
    public static IReadOnlyList<ConfigChange> FindEdits(ManifestId id, JsonObject unedited, JsonObject live)
    {
        var before = ToComparable(unedited);
        var after = ToComparable(live);
        // A diff masks everything under 'data'. Compare a ConfigMap's data separately, so that it is masked like chart values instead.
        var settings = id.Kind == "ConfigMap" ? ValueDiff.Between(RemoveData(before), RemoveData(after)) : [];
        return
        [
            .. settings
                .Select(change => change with { Path = $"data.{change.Path}" })
                .Concat(ValueDiff.Between(before, after))
                // The API server sets this default only when it creates an Ingress.
                .Where(change => change is not { Kind: ChangeKind.Added, Path: "spec.ingressClassName" })
                .Select(change => id.Kind == "Secret" ? change with { Before = null, After = null } : change)
                .Select(change => change with { Document = $"{id}", Path = Excerpt.Clean(change.Path, 200) }),
        ];

        static JsonObject RemoveData(JsonObject configMap) => configMap.Remove("data", out var data) && data is JsonObject map ? map : [];
    }

    private static JsonObject ToComparable(JsonObject answer)
    {
        var copy = KeyByName(answer)!.AsObject();
        copy.Remove("status");
        // These fields change with every write.
        Array.ForEach(["resourceVersion", "generation", "managedFields"], key => (copy["metadata"] as JsonObject)?.Remove(key));
        Array.ForEach(["deprecated.daemonset.template.generation", "deployment.kubernetes.io/revision"], key =>
            (Find(copy, "metadata", "annotations") as JsonObject)?.Remove(key)
        );
        if (Find(answer, "spec", "template", "spec", "initContainers") is JsonArray steps)
        {
            copy["order of initContainers"] = new JsonArray([
                .. steps.Select(step => new JsonObject { ["name"] = $"{Find(step, "name")}" }),
            ]);
        }

        return copy;
    }

    /// <summary>Turns lists of named items into maps, so that a change reads <c>containers.cilium-agent.image</c>.</summary>
    private static JsonNode? KeyByName(JsonNode? node) =>
        node switch
        {
            JsonObject map => new JsonObject(map.Select(field => KeyValuePair.Create(field.Key, KeyByName(field.Value)))),
            JsonArray list when list.Select(item => Find(item, "name")?.ToString()).OfType<string>().Distinct().Count() == list.Count =>
                new JsonObject(list.Select(item => KeyValuePair.Create($"{item!["name"]}", KeyByName(item)))),
            // A ConfigMap holds only strings, which a diff masks. Convert booleans so that they stay visible.
            JsonValue value when $"{value}" is "true" or "false" => bool.Parse($"{value}"),
            _ => node?.DeepClone(),
        };

    private static JsonNode? Find(JsonNode? node, params string[] path) => path.Aggregate(node, (at, key) => (at as JsonObject)?[key]);

    /// <summary>Matches a valid ID. IDs are validated because they are used in request paths and printed in plans.</summary>
    [GeneratedRegex(@"\A([a-z][a-z0-9.-]{0,252}/)?[a-z0-9]{1,63} [A-Za-z0-9]{1,63}(/[A-Za-z0-9][A-Za-z0-9_.:-]{0,252}){1,2}\z")]
    private static partial Regex ValidId();
}
