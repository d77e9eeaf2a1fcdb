using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>An object, or a key in an object, that a validator's pod needs in order to start.</summary>
/// <param name="Key">The required key; null if the object only has to exist.</param>
internal sealed record PodReference(ManifestId Id, string? Key = null)
{
    /// <param name="pod">The spec of a pod or of a template.</param>
    public static IReadOnlyList<PodReference> List(JsonNode? pod, string ns)
    {
        List<PodReference> all = [];
        foreach (var volume in pod.FieldItems("volumes").SelectMany(volume => volume.FieldItems("projected", "sources").Append(volume)))
        {
            AddSource("Secret", volume.Field("secret"));
            AddSource("ConfigMap", volume.Field("configMap"));
            AddSource("PersistentVolumeClaim", volume.Field("persistentVolumeClaim"));
        }

        foreach (var container in PodJson.ListContainers(pod))
        {
            foreach (var source in container.FieldItems("envFrom").Concat(container.FieldItems("env")))
            {
                AddSource("Secret", source.Field("secretRef") ?? source.Field("valueFrom", "secretKeyRef"));
                AddSource("ConfigMap", source.Field("configMapRef") ?? source.Field("valueFrom", "configMapKeyRef"));
            }
        }

        var paths = PodJson.ReadOptions(pod).SelectMany(option => option.Values).Append(FindIdentityPath(pod));
        all.AddRange(paths.Select(path => FindFile(pod, ns, path)).OfType<PodReference>());
        ManifestId[] named =
        [
            new("v1", "ServiceAccount", ns, pod.FieldText("serviceAccountName")),
            new("scheduling.k8s.io/v1", "PriorityClass", "", pod.FieldText("priorityClassName")),
            new("node.k8s.io/v1", "RuntimeClass", "", pod.FieldText("runtimeClassName")),
        ];
        all.AddRange(named.Where(id => id.Name.Length > 0 && !IsBuiltIn(id)).Select(id => new PodReference(id)));
        return [.. all.Distinct()];

        void AddSource(string kind, JsonNode? source)
        {
            if (source is not null && source.FieldText("optional") != "true" && Identify(kind, ns, source) is { Name.Length: > 0 } id)
            {
                all.AddRange(
                    source.FieldItems("items").Prepend(source).Select(item => new PodReference(id, item.Field("key")?.ToString()))
                );
            }
        }
    }

    /// <summary>Lists the objects whose keys become the client's variables, each with the prefix that the keys get.</summary>
    public static List<(ManifestId Id, string Prefix)> ListVariableSources(JsonNode? pod, string ns) =>
        [
            .. from source in PodJson.FindContainer(pod).FieldItems("envFrom")
            let secret = source.Field("secretRef")
            let named = secret ?? source.Field("configMapRef")
            where named is not null
            select (Identify(secret is null ? "ConfigMap" : "Secret", ns, named), source.FieldText("prefix")),
        ];

    /// <summary>Lists the variables that the client's arguments need from any of those objects, as keys of the first.</summary>
    public static IEnumerable<PodReference> ListVariables(JsonNode? pod, string ns) =>
        from source in ListVariableSources(pod, ns).Take(1)
        from key in PodVariables.ListNeededKeys(PodJson.FindContainer(pod))
        select new PodReference(source.Id, key);

    /// <summary>Finds the identity file that the pod starts with, or would start with as the holder.</summary>
    /// <returns>Null if no Secret provides the file.</returns>
    public static PodReference? FindIdentity(JsonNode? pod, string ns) => FindFile(pod, ns, FindIdentityPath(pod));

    private static bool IsBuiltIn(ManifestId id) => id.Name is "default" or "system-node-critical" or "system-cluster-critical";

    private static string FindIdentityPath(JsonNode? pod) =>
        PodJson.ObeysRecord(pod)
            ? HolderScripts.StakedKey
            : PodJson.ReadOptions(pod).LastOrDefault(option => option.Name == "--identity")?.Value ?? "";

    /// <summary>Finds the Secret or ConfigMap that provides a file in the validator's container.</summary>
    private static PodReference? FindFile(JsonNode? pod, string ns, string path)
    {
        var mount = PodJson
            .FindContainer(pod)
            .FieldItems("volumeMounts")
            .Where(one => $"{path}/".StartsWith(Folder(one), StringComparison.Ordinal))
            .MaxBy(one => Folder(one).Length);
        var volume = pod.FieldItems("volumes").FirstOrDefault(one => one.FieldText("name") == mount.FieldText("name"));
        var (kind, source) = volume.Field("secret") is { } secret ? ("Secret", secret) : ("ConfigMap", volume.Field("configMap"));
        if (mount is null || source is null)
        {
            return null;
        }

        var file = $"{mount.FieldText("subPath")}{path[(Folder(mount).Length - 1)..]}".Trim('/');
        var renamed = source.FieldItems("items").FirstOrDefault(item => item.FieldText("path") == file);
        var isUnknown = file.Length == 0 || file.Contains("$(", StringComparison.Ordinal);
        return isUnknown ? null : new(Identify(kind, ns, source), renamed?.FieldText("key") ?? file);

        static string Folder(JsonNode mount) => $"{mount.FieldText("mountPath").TrimEnd('/')}/";
    }

    private static ManifestId Identify(string kind, string ns, JsonNode source) =>
        new("v1", kind, ns, $"{source.Field("secretName") ?? source.Field("claimName") ?? source.Field("name")}");
}
