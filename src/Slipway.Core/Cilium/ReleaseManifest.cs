using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Cilium;

/// <summary>An object of the release that was changed or deleted outside helm.</summary>
/// <param name="Changes">From the live object to helm's version. Secrets are masked.</param>
public sealed record EditedObject(ManifestId Id, IReadOnlyList<ConfigChange> Changes);

/// <summary>The objects that helm recorded for a release.</summary>
internal static partial class ReleaseManifest
{
    /// <summary>
    /// Annotation with the time at which a ConfigMap was restored. Pods read their settings at start, so their templates get the same
    /// annotation. Until then they count as edited, so that a killed run loses no restart.
    /// </summary>
    private const string RestoredAt = "slipway.dev/restored-at";

    /// <summary>Cilium's chart has about 30 objects.</summary>
    private const int MostObjects = 300;

    /// <summary>The chart repeats keys of cilium-config that extraConfig overrides.</summary>
    private static readonly YamlLimits s_limits = new()
    {
        Depth = 50,
        Nodes = 100_000,
        LastKeyWins = true,
    };

    /// <summary>Reads the objects in helm's order: ConfigMaps before workloads. Skips Jobs, which vanish when they are done.</summary>
    /// <returns>No objects and a problem when the manifest is damaged.</returns>
    public static (IReadOnlyList<Manifest> Objects, string? Problem) Read(ReleaseObservation release)
    {
        var findings = new List<Diagnostic>();
        var objects = YamlValues.ReadAll("manifest", release.Manifest.Reveal(), findings, s_limits).Select(Manifest.Read).ToList();
        // Without the finding's text: it can quote a Secret.
        var problem =
            findings.Find(finding => finding.Severity == Severity.Error) is { } error ? $"cannot be read at line {error.Line}"
            : objects.Count > MostObjects ? $"has more than {MostObjects} objects"
            : !objects.All(manifest => ValidId().IsMatch($"{manifest.Id.ApiVersion} {manifest.Id}")) ? "has an object with an invalid name"
            : null;
        if (problem is not null)
        {
            return ([], $"the output of 'helm get manifest {release.Name}' {problem}");
        }

        foreach (var (_, content) in objects)
        {
            // helm adds these when it applies an object, and does not adopt one without them (pkg/action/validate.go).
            EnsureMap(content, "metadata", "labels")["app.kubernetes.io/managed-by"] = "Helm";
            EnsureMap(content, "metadata", "annotations")["meta.helm.sh/release-name"] = release.Name;
            EnsureMap(content, "metadata", "annotations")["meta.helm.sh/release-namespace"] = release.Namespace;
        }

        return ([.. objects.Where(manifest => manifest.Id.Kind != "Job")], null);
    }

    public static void MarkRestored(Manifest configMap, DateTimeOffset now) =>
        EnsureMap(configMap.Content, "metadata", "annotations")[RestoredAt] = $"{now.UtcDateTime:O}";

    /// <summary>Copies the newest mark of the live ConfigMaps that a workload names into its pod template.</summary>
    /// <returns>False when there is no mark, or the object has no pod template.</returns>
    public static bool CopyRestoredMark(IEnumerable<Manifest> configMaps, Manifest workload)
    {
        var pod = Find(workload.Content, "spec", "template", "spec")?.ToJsonString() ?? "";
        var newest = configMaps
            .Where(configMap => pod.Contains($"\"name\":\"{configMap.Id.Name}\"", StringComparison.Ordinal))
            .Select(configMap => Find(configMap.Content, "metadata", "annotations", RestoredAt)?.ToString())
            .Max(StringComparer.Ordinal);
        if (newest is not null)
        {
            EnsureMap(workload.Content, "spec", "template", "metadata", "annotations")[RestoredAt] = newest;
        }

        return newest is not null;
    }

    /// <summary>Compares two answers of the API server, so that defaults and units are the same on both sides.</summary>
    public static IReadOnlyList<ConfigChange> FindChanges(ManifestId id, JsonObject live, JsonObject restored)
    {
        var (before, after) = (ToComparable(live), ToComparable(restored));
        // A diff masks everything below 'data'. In a ConfigMap these are settings, which are masked like chart values.
        var settings = id.Kind == "ConfigMap" ? ValueDiff.Between(RemoveData(before), RemoveData(after)) : [];
        return
        [
            .. settings
                .Select(change => change with { Path = $"data.{change.Path}" })
                .Concat(ValueDiff.Between(before, after))
                .Select(change => id.Kind == "Secret" ? change with { Before = null, After = null } : change)
                .Select(change => change with { Document = $"{id}", Path = Excerpt.Clean(change.Path, 200) }),
        ];

        static JsonObject RemoveData(JsonObject configMap) => configMap.Remove("data", out var data) && data is JsonObject map ? map : [];
    }

    private static JsonObject ToComparable(JsonObject answer)
    {
        var copy = KeyByName(answer)!.AsObject();
        copy.Remove("status");
        var metadata = EnsureMap(copy, "metadata");
        // These count the writes.
        Array.ForEach(["resourceVersion", "generation", "managedFields"], key => metadata.Remove(key));
        Array.ForEach(["deprecated.daemonset.template.generation", "deployment.kubernetes.io/revision"], key =>
            EnsureMap(metadata, "annotations").Remove(key)
        );
        return copy;
    }

    /// <summary>Turns lists of named items into maps, so that a change reads <c>containers.cilium-agent.image</c>.</summary>
    private static JsonNode? KeyByName(JsonNode? node) =>
        node switch
        {
            JsonObject map => new JsonObject(map.Select(field => KeyValuePair.Create(field.Key, KeyByName(field.Value)))),
            JsonArray list when list.Select(item => Find(item, "name")?.ToString()).OfType<string>().Distinct().Count() == list.Count =>
                new JsonObject(list.Select(item => KeyValuePair.Create($"{item!["name"]}", KeyByName(item)))),
            // A ConfigMap holds only text, which a diff masks.
            JsonValue value when $"{value}" is "true" or "false" => bool.Parse($"{value}"),
            _ => node?.DeepClone(),
        };

    private static JsonNode? Find(JsonNode? node, params string[] path) => path.Aggregate(node, (at, key) => (at as JsonObject)?[key]);

    private static JsonObject EnsureMap(JsonObject root, params string[] path) =>
        path.Aggregate(root, (at, key) => at[key] as JsonObject ?? (at[key] = new JsonObject()).AsObject());

    /// <summary>Ids become paths of requests and lines of a plan.</summary>
    [GeneratedRegex(@"\A([a-z][a-z0-9.-]{0,252}/)?[a-z0-9]{1,63} [A-Za-z0-9]{1,63}(/[A-Za-z0-9][A-Za-z0-9_.:-]{0,252}){1,2}\z")]
    private static partial Regex ValidId();
}
