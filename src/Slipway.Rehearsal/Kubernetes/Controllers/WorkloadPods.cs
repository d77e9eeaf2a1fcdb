using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Security;
using Slipway.Rehearsal.Kubernetes.Storage;
using Slipway.Rehearsal.Kubernetes.Writing;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>
/// Creates pods from the template of their owning workload. They are written directly to the store, which avoids tracking field managers
/// for thousands of pods.
/// </summary>
internal sealed class WorkloadPods(ObjectAccess objects, PodSecurity security, TimeProvider time)
{
    public IReadOnlyList<StoredObject> Render(StoredObject owner) =>
        [
            .. objects
                .Owned(owner.Uid, BuiltInResources.Pods)
                .Where(pod => pod.Json.Items("metadata", "ownerReferences").Any(one => one.Flag("controller"))),
        ];

    public void Delete(StoredObject pod) => objects.Delete(BuiltInResources.Pods, pod);

    /// <summary>Keys of the workloads of one type that must be reconciled after a change.</summary>
    public IEnumerable<string> AffectedBy(StoreEvent change, ResourceType type)
    {
        if (change.StorageKey == BuiltInResources.Namespaces.StorageKey)
        {
            // A namespace change may alter which pods PodSecurity admits.
            return objects.Store.List(type).Items.Where(owner => owner.Namespace == change.Object.Name).Select(ObjectKey.Create);
        }

        if (change.StorageKey == type.StorageKey && change.Change != StoreChange.Deleted)
        {
            return [ObjectKey.Create(change.Object)];
        }

        return change.StorageKey == BuiltInResources.Pods.StorageKey && OwnerKey(change.Object, type.Kind) is { } key ? [key] : [];
    }

    /// <param name="node">The node to bind the pod to immediately, as for a DaemonSet; empty to let the scheduler decide.</param>
    /// <param name="name">The pod's name; null to generate an unused name.</param>
    /// <returns>Why the pod was rejected; null if it was created.</returns>
    public string? Create(StoredObject owner, string node = "", string? hashLabel = null, string? hash = null, string? name = null)
    {
        var template = owner.Json.At("spec", "template");
        var metadata = new JsonObject
        {
            ["name"] = name ?? FreeName(owner),
            ["generateName"] = $"{owner.Name}-",
            ["namespace"] = owner.Namespace,
            ["uid"] = Guid.NewGuid().ToString(),
            ["creationTimestamp"] = time.GetUtcNow().Timestamp(),
            ["generation"] = 1,
            ["labels"] = template.At("metadata", "labels")?.DeepClone() ?? new JsonObject(),
            ["annotations"] = template.At("metadata", "annotations")?.DeepClone() ?? new JsonObject(),
            ["ownerReferences"] = new JsonArray(OwnerReference(owner)),
        };
        if (hashLabel is not null)
        {
            metadata.Ensure("labels")[hashLabel] = hash;
        }

        if (owner.Json.Text("metadata", "annotations", "deprecated.daemonset.template.generation") is { } generation)
        {
            metadata.Ensure("labels")["pod-template-generation"] = generation;
        }

        if (Names.LongLabel(metadata["labels"]) is { } tooLong)
        {
            return $"Pod \"{metadata.Text("name")}\" is invalid: metadata.labels: {tooLong}";
        }

        var spec = template.At("spec")?.DeepClone() ?? new JsonObject();
        if (node.Length > 0)
        {
            spec["nodeName"] = node;
        }

        if (security.Refusal(owner.Namespace, metadata.Text("name")!, spec) is { } refusal)
        {
            return refusal;
        }

        objects.Store.Put(
            BuiltInResources.Pods,
            new JsonObject
            {
                ["apiVersion"] = "v1",
                ["kind"] = "Pod",
                ["metadata"] = metadata,
                ["spec"] = spec,
                ["status"] = new JsonObject { ["phase"] = "Pending" },
            }
        );
        return null;
    }

    /// <summary>
    /// Sets the ReplicaFailure condition of a ReplicaSet whose pod was rejected, or clears its conditions if there was no rejection.
    /// </summary>
    public void ReportStatus(JsonObject status, string? refusal)
    {
        if (refusal is null)
        {
            status.Remove("conditions");
        }
        else
        {
            Conditions.Set(status, "ReplicaFailure", "True", "FailedCreate", refusal, time.GetUtcNow());
        }
    }

    // Retry on a collision: five-letter suffixes collide in about 1% of sets of 500 pods.
    private string FreeName(StoredObject owner)
    {
        string name;
        do
        {
            name = $"{owner.Name}-{Names.Suffix()}";
        } while (objects.Find(BuiltInResources.Pods, owner.Namespace, name) is not null);

        return name;
    }

    public static bool IsReady(StoredObject pod) => !pod.IsDeleting && Conditions.IsTrue(pod.Json, "Ready");

    public static JsonObject OwnerReference(StoredObject owner) =>
        new()
        {
            ["apiVersion"] = owner.Json.Text("apiVersion"),
            ["kind"] = owner.Json.Text("kind"),
            ["name"] = owner.Name,
            ["uid"] = owner.Uid,
            ["controller"] = true,
            ["blockOwnerDeletion"] = true,
        };

    /// <summary>The key of the controlling owner of that kind, or null.</summary>
    public static string? OwnerKey(StoredObject item, string kind) =>
        item.Json.Items("metadata", "ownerReferences").FirstOrDefault(owner => owner.Text("kind") == kind && owner.Flag("controller"))
            is { } found
            ? $"{item.Namespace}/{found.Text("name")}"
            : null;

    /// <summary>
    /// Resolves an <c>intOrString</c> value to a pod count: a number such as <c>2</c>, or a percentage of <paramref name="total"/> such as
    /// <c>25%</c>.
    /// </summary>
    public static int Share(JsonNode? value, int total, bool roundUp)
    {
        if (value.Text() is not { } text)
        {
            return (int)(value.Number() ?? 0);
        }

        var percent = int.TryParse(text.TrimEnd('%'), out var number) ? number : 0;
        return text.EndsWith('%') ? (roundUp ? ((total * percent) + 99) / 100 : total * percent / 100) : percent;
    }
}
