using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Storage;
using Slipway.Rehearsal.Kubernetes.Writing;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>Maintains the requested number of pods for each ReplicaSet.</summary>
internal sealed class ReplicaSetController(ObjectAccess objects, WorkQueue queue, WorkloadPods pods) : IController
{
    public void Observe(StoreEvent change) => queue.AddAll(this, pods.AffectedBy(change, BuiltInResources.ReplicaSets));

    public void Reconcile(string key)
    {
        var (ns, name) = ObjectKey.Split(key);
        if (objects.Find(BuiltInResources.ReplicaSets, ns, name) is not { IsDeleting: false } set)
        {
            return;
        }

        var wanted = (int)(set.Json.Number("spec", "replicas") ?? 1);
        var alive = pods.Render(set).Where(pod => !pod.IsDeleting).ToList();
        foreach (var pod in alive.OrderBy(WorkloadPods.IsReady).Take(alive.Count - wanted))
        {
            pods.Delete(pod);
        }

        string? refusal = null;
        for (var missing = wanted - alive.Count; missing > 0; missing--)
        {
            refusal = pods.Create(set);
        }

        // Include terminating pods, which still occupy their node, so that the Deployment sees them.
        var all = pods.Render(set);
        var ready = all.Count(WorkloadPods.IsReady);
        objects.ChangeStatus(BuiltInResources.ReplicaSets, set, status =>
        {
            status["observedGeneration"] = set.Json.Number("metadata", "generation");
            status["replicas"] = all.Count;
            status["fullyLabeledReplicas"] = all.Count;
            status["readyReplicas"] = ready;
            status["availableReplicas"] = ready;
            pods.ReportStatus(status, refusal);
        });
    }
}

/// <summary>
/// Creates numbered pods in order. Each pod waits until its predecessors are ready, and a name is reused only after the old pod is gone.
/// Volume claims are not created.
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
        var ready = all.Count(WorkloadPods.IsReady);
        var updated = all.Count(pod => pod.Json.Text("metadata", "labels", HashLabel) == hash);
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

/// <summary>Creates the pods of Jobs and tracks their completion. Simulated Job pods always succeed.</summary>
internal sealed class JobController(ObjectAccess objects, WorkQueue queue, WorkloadPods pods, TimeProvider time) : IController
{
    public void Observe(StoreEvent change) => queue.AddAll(this, pods.AffectedBy(change, BuiltInResources.Jobs));

    public void Reconcile(string key)
    {
        var (ns, name) = ObjectKey.Split(key);
        if (
            objects.Find(BuiltInResources.Jobs, ns, name) is not { IsDeleting: false } job
            || Conditions.IsTrue(job.Json, "Complete")
            || job.Json.Flag("spec", "suspend")
        )
        {
            return;
        }

        var mine = pods.Render(job);
        var succeeded = mine.Count(pod => pod.Json.Text("status", "phase") == "Succeeded");
        var active = mine.Count - succeeded;
        var completions = (int)(job.Json.Number("spec", "completions") ?? 1);
        var room = Math.Min((int)(job.Json.Number("spec", "parallelism") ?? 1), completions - succeeded) - active;
        for (var i = 0; i < room; i++)
        {
            pods.Create(job);
        }

        var now = time.GetUtcNow();
        objects.ChangeStatus(BuiltInResources.Jobs, job, status =>
        {
            status["startTime"] ??= now.Timestamp();
            status["active"] = active + Math.Max(0, room);
            status["ready"] = mine.Count(WorkloadPods.IsReady);
            status["succeeded"] = succeeded;
            if (succeeded >= completions)
            {
                status["active"] = 0;
                status["completionTime"] = now.Timestamp();
                foreach (var type in (string[])["SuccessCriteriaMet", "Complete"])
                {
                    Conditions.Set(status, type, "True", "CompletionsReached", "Reached expected number of succeeded pods", now);
                }
            }
        });
    }
}
