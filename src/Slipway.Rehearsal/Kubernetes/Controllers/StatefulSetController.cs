using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Storage;
using Slipway.Rehearsal.Kubernetes.Writing;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>
/// Pods with numbers, one after the other: the next comes when those before it are ready, and a new one with an old name only when the old
/// one is gone. Claims for volumes are not made.
/// </summary>
internal sealed class StatefulSetController(ObjectAccess objects, WorkQueue queue, WorkloadPods pods) : IController
{
    private const string HashLabel = "controller-revision-hash";

    public void Observe(StoreEvent change) => queue.AddAll(this, pods.AffectedBy(change, BuiltInResources.StatefulSets));

    public void Reconcile(string key)
    {
        var (ns, name) = ObjectKey.Split(key);
        if (objects.Find(BuiltInResources.StatefulSets, ns, name) is not { IsDeleting: false } set)
        {
            return;
        }

        var wanted = (int)(set.Json.Number("spec", "replicas") ?? 1);
        var hash = $"{name}-{Names.HashOf(set.Json.At("spec", "template")!)}";
        var mine = pods.Render(set).ToDictionary(pod => pod.Name, StringComparer.Ordinal);
        var names = Enumerable.Range(0, wanted).Select(number => $"{name}-{number}").ToList();
        foreach (var pod in mine.Values.Where(pod => !names.Contains(pod.Name) && !pod.IsDeleting))
        {
            pods.Delete(pod);
        }

        var next = names.Find(pod => !mine.TryGetValue(pod, out var there) || !WorkloadPods.IsReady(there));
        if (next is not null && !mine.ContainsKey(next))
        {
            pods.Create(set, hashLabel: HashLabel, hash: hash, name: next);
        }
        else if (
            next is null
            && set.Json.Text("spec", "updateStrategy", "type") != "OnDelete"
            && names.FindLast(pod => mine[pod].Json.Text("metadata", "labels", HashLabel) != hash) is { } old
        )
        {
            pods.Delete(mine[old]);
        }

        var all = pods.Render(set);
        var (ready, updated) = (all.Count(WorkloadPods.IsReady), all.Count(pod => pod.Json.Text("metadata", "labels", HashLabel) == hash));
        objects.ChangeStatus(BuiltInResources.StatefulSets, set, status =>
        {
            status["observedGeneration"] = set.Json.Number("metadata", "generation");
            status["replicas"] = all.Count;
            status["readyReplicas"] = ready;
            status["availableReplicas"] = ready;
            status["updatedReplicas"] = updated;
            status["updateRevision"] = hash;
            if (updated == wanted)
            {
                status["currentRevision"] = hash;
                status["currentReplicas"] = all.Count;
            }
        });
    }
}
