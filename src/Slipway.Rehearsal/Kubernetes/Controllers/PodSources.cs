using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Storage;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>
/// Checks that the objects and keys referenced by a pod's volumes and variables exist, which the kubelet requires to start the pod.
/// </summary>
internal sealed class PodSources(ObjectAccess objects, StoredObject pod)
{
    /// <summary>A real cluster puts this ConfigMap into every namespace.</summary>
    private const string RootCa = "kube-root-ca.crt";

    private static readonly ResourceType s_claims = BuiltInResources.All.First(type => type.Kind == "PersistentVolumeClaim");

    public static bool IsSource(string storageKey) =>
        storageKey == BuiltInResources.Secrets.StorageKey
        || storageKey == BuiltInResources.ConfigMaps.StorageKey
        || storageKey == s_claims.StorageKey;

    /// <summary>
    /// Returns why the pod cannot start, or null. A volume that cannot be mounted shows only as ContainerCreating, without a message.
    /// </summary>
    public (string Reason, string? Message)? FindProblem()
    {
        var volumes =
            from volume in pod.Json.Items("spec", "volumes")
            from source in volume.Items("projected", "sources").Append(volume)
            select FindLack(BuiltInResources.Secrets, source["secret"])
                ?? FindLack(BuiltInResources.ConfigMaps, source["configMap"])
                ?? FindLack(s_claims, source["persistentVolumeClaim"]);
        if (volumes.Any(lack => lack is not null))
        {
            return ("ContainerCreating", null);
        }

        var variables =
            from container in pod.Json.Items("spec", "initContainers").Concat(pod.Json.Items("spec", "containers"))
            from source in container.Items("envFrom").Concat(container.Items("env"))
            select FindLack(BuiltInResources.Secrets, source["secretRef"] ?? source.At("valueFrom", "secretKeyRef"))
                ?? FindLack(BuiltInResources.ConfigMaps, source["configMapRef"] ?? source.At("valueFrom", "configMapKeyRef"));
        return variables.FirstOrDefault(lack => lack is not null) is { } message ? ("CreateContainerConfigError", message) : null;
    }

    private string? FindLack(ResourceType type, JsonNode? source)
    {
        var name = source.Text("secretName") ?? source.Text("claimName") ?? source.Text("name");
        if (name is null or RootCa || source.Flag("optional"))
        {
            return null;
        }

        if (objects.Find(type, pod.Namespace, name) is not { Json: var found })
        {
            return $"{type.Kind.ToLowerInvariant()} \"{name}\" not found";
        }

        var keys = source.Items("items").Select(item => item.Text("key")).Append(source.Text("key")).OfType<string>();
        return keys.FirstOrDefault(key => (found.At("data", key) ?? found.At("binaryData", key)) is null) is { } missing
            ? $"couldn't find key {missing} in {type.Kind} {pod.Namespace}/{name}"
            : null;
    }
}
