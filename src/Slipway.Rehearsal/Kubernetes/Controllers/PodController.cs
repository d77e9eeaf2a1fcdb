using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Storage;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>
/// Simulates the scheduler's and kubelets' part of the pod lifecycle: scheduling, startup, readiness, restart after a reboot, and removal.
/// </summary>
internal sealed class PodController(
    ObjectAccess objects,
    WorkQueue queue,
    TimeProvider time,
    NodeController nodes,
    PodIndex index,
    IContainers containers
) : IController
{
    /// <summary>The total time to pull the image, create the container and pass its probes.</summary>
    private static readonly TimeSpan s_startTime = TimeSpan.FromSeconds(3);

    /// <summary>The delay between a rebooted Node becoming Ready and Cilium's agent becoming ready, measured on real Talos.</summary>
    private static readonly TimeSpan s_agentRestartTime = TimeSpan.FromSeconds(12);

    /// <summary>How long pods outlive their deleted node (Kubernetes: pkg/controller/podgc, quarantineTime).</summary>
    private static readonly TimeSpan s_orphanTime = TimeSpan.FromSeconds(40);

    private const string Orphan = "orphan:";

    private static readonly TimeSpan s_stopTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_jobTime = TimeSpan.FromSeconds(2);
    private readonly ConcurrentDictionary<string, Run> _runs = new(StringComparer.Ordinal);

    public void Observe(StoreEvent change)
    {
        if (change.StorageKey == BuiltInResources.Pods.StorageKey)
        {
            if (change.Change == StoreChange.Deleted)
            {
                _runs.TryRemove(change.Object.Uid, out _);

                // Retry the pending pods, because the deleted pod's requests or anti-affinity may have kept them off its node.
                queue.AddAll(this, index.On("").Select(pod => $"{pod.Namespace}/{pod.Name}"));
            }
            else
            {
                queue.Add(this, ObjectKey.Create(change.Object));
            }
        }
        else if (PodSources.IsSource(change.StorageKey) && change.Change != StoreChange.Deleted)
        {
            var neighbors = objects.Store.List(BuiltInResources.Pods, change.Object.Namespace).Items;
            queue.AddAll(this, neighbors.Where(pod => !Conditions.IsTrue(pod.Json, "Ready")).Select(ObjectKey.Create));
        }
        else if (change.StorageKey == BuiltInResources.Nodes.StorageKey)
        {
            foreach (var (ns, name) in index.On(change.Object.Name).Concat(index.On("")))
            {
                queue.Add(this, $"{ns}/{name}");
                if (change.Change == StoreChange.Deleted)
                {
                    queue.Add(this, $"{Orphan}{ns}/{name}", s_orphanTime);
                }
            }
        }
    }

    public void Reconcile(string key)
    {
        var isOrphan = key.StartsWith(Orphan, StringComparison.Ordinal);
        var (ns, name) = ObjectKey.Split(isOrphan ? key[Orphan.Length..] : key);
        if (objects.Find(BuiltInResources.Pods, ns, name) is not { } pod)
        {
            return;
        }

        if (isOrphan)
        {
            if (pod.Json.Text("spec", "nodeName") is { Length: > 0 } former && objects.Find(BuiltInResources.Nodes, "", former) is null)
            {
                objects.Remove(BuiltInResources.Pods, pod);
            }

            return;
        }

        var node = pod.Json.Text("spec", "nodeName") is { Length: > 0 } assigned ? nodes.Find(assigned) : null;
        if (pod.IsDeleting)
        {
            Stop(pod, node);
        }
        else if (pod.Json.Text("spec", "nodeName") is not { Length: > 0 })
        {
            Schedule(pod);
        }
        else if (node is { IsUp: false })
        {
            Lose(pod, node);
        }
        else if (node is not null && pod.Json.Text("status", "phase") is not ("Succeeded" or "Failed"))
        {
            Drive(pod, node);
        }
    }

    private static bool RunsToCompletion(StoredObject pod)
    {
        if (SimulatedWork.FindCommand(pod.Json) is not null)
        {
            return true;
        }

        var belongsToJob = pod.Json.Items("metadata", "ownerReferences").Any(owner => owner.Text("kind") == "Job");
        return belongsToJob && pod.Json.Text("spec", "restartPolicy") != "Always";
    }

    private void Drive(StoredObject pod, SimulatedKubeletState node)
    {
        var run = RunOf(pod, node);
        var now = time.GetUtcNow();
        if (run.Boot == node.Boot && run.IsStarted)
        {
            if (RunsToCompletion(pod))
            {
                Finish(pod, run, now);
            }
        }
        else if (!pod.Json.Flag("spec", "hostNetwork") && !node.HasNetwork)
        {
            objects.ChangeStatus(BuiltInResources.Pods, pod, status => PodStatus.Waiting(status, pod, now));
        }
        else if (run.Boot != node.Boot || run.StartAt is null)
        {
            var takes = run.Boot == node.Boot ? s_startTime : TimeAfterReboot(pod);
            run.Boot = node.Boot;
            run.IsStarted = false;
            run.StartAt = now + takes;
            run.IsOnFlannel = !pod.Json.Flag("spec", "hostNetwork") && node.Kubelet.Traces.HasFlannel && !RunsCiliumAgent(node);
            objects.ChangeStatus(BuiltInResources.Pods, pod, status => PodStatus.Waiting(status, pod, now));
            queue.Add(this, ObjectKey.Create(pod), takes);
        }
        else if (now >= run.StartAt && Problem(pod, node) is var (reason, message))
        {
            objects.ChangeStatus(BuiltInResources.Pods, pod, status => PodStatus.Waiting(status, pod, now, reason, message));
        }
        else if (run.IsOnFlannel && App(pod) == "hubble-relay")
        {
            // Hubble Relay crashes if its pod got an address from flannel: Cilium does not manage that pod, so it reaches no agent
            // (cilium/cilium#13025).
            objects.ChangeStatus(BuiltInResources.Pods, pod, status => PodStatus.Waiting(status, pod, now, PodStatus.CrashLoop));
        }
        else if (now >= run.StartAt)
        {
            run.IsStarted = true;
            node.Kubelet.Traces.NoteStart(App(pod));
            node.AwaitsCniPod &= App(pod) is not ("cilium" or "flannel");
            objects.ChangeStatus(BuiltInResources.Pods, pod, status => PodStatus.Running(status, pod, node, now));
        }
    }

    private static string? App(StoredObject pod) => pod.Json.Text("metadata", "labels", "k8s-app");

    private bool RunsCiliumAgent(SimulatedKubeletState node) =>
        index
            .On(node.Kubelet.Name)
            .Select(pod => objects.Find(BuiltInResources.Pods, pod.Namespace, pod.Name))
            .Any(pod => pod is not null && App(pod) == "cilium" && Conditions.IsTrue(pod.Json, "Ready"));

    /// <summary>
    /// Returns how long a pod takes to start after a reboot. Pods outside the host network wait for the Cilium agent to assign their
    /// address.
    /// </summary>
    private static TimeSpan TimeAfterReboot(StoredObject pod) =>
        App(pod) == "cilium" ? s_agentRestartTime
        : pod.Json.Flag("spec", "hostNetwork") ? s_startTime
        : s_agentRestartTime + s_startTime;

    private (string Reason, string? Message)? Problem(StoredObject pod, SimulatedKubeletState node) =>
        new PodSources(objects, pod).FindProblem()
        ?? (node.Kubelet.ContainerProblem() is { } problem ? ("RunContainerError", problem) : node.Kubelet.PodProblem(pod.Json["spec"]!));

    private void Finish(StoredObject pod, Run run, DateTimeOffset now)
    {
        var done = (run.StartAt ?? now) + s_jobTime;
        if (now >= done)
        {
            var exitCode = containers.Finish(pod.Json);
            objects.ChangeStatus(BuiltInResources.Pods, pod, status => PodStatus.Ended(status, exitCode, now));
        }
        else
        {
            queue.Add(this, ObjectKey.Create(pod), done - now);
        }
    }

    private void Stop(StoredObject pod, SimulatedKubeletState? node)
    {
        if (node is { IsUp: false })
        {
            // No kubelet can confirm the stop, so the pod stays Terminating until the node returns or the pod is force-deleted.
            return;
        }

        var run = RunOf(pod, node);
        var now = time.GetUtcNow();
        run.StopAt ??= now + s_stopTime;
        if (now >= run.StopAt)
        {
            objects.Remove(BuiltInResources.Pods, pod);
        }
        else
        {
            queue.Add(this, ObjectKey.Create(pod), run.StopAt.Value - now);
        }
    }

    private void Lose(StoredObject pod, SimulatedKubeletState state)
    {
        if (
            time.GetUtcNow() > state.DownSince
            && objects.Find(BuiltInResources.Nodes, "", state.Kubelet.Name) is { } node
            && node.Json.Items("status", "conditions")
                .Any(condition => condition.Text("type") == "Ready" && condition.Text("status") == "Unknown")
        )
        {
            objects.ChangeStatus(BuiltInResources.Pods, pod, status => PodStatus.NotReady(status, "NodeLost", time.GetUtcNow()));
        }
    }

    private void Schedule(StoredObject pod)
    {
        var spec = pod.Json.At("spec");
        var misfits = new Dictionary<string, int>();
        var all = objects.Store.List(BuiltInResources.Nodes).Items;
        string? best = null;
        foreach (var node in all)
        {
            List<string> reasons = (Scheduling.Misfit(spec, node.Json, isDaemon: false) ?? Repelled(pod, node.Name)) is { } misfit
                ? [misfit]
                : [.. PodRequests.Shortages(spec, node.Json, ActiveSpecsOn(node.Name))];
            if (reasons.Count > 0)
            {
                reasons.ForEach(reason => misfits[reason] = misfits.GetValueOrDefault(reason) + 1);
            }
            else if (best is null || Rank(pod, node.Name).CompareTo(Rank(pod, best)) < 0)
            {
                best = node.Name;
            }
        }

        var now = time.GetUtcNow();
        objects.Change(BuiltInResources.Pods, pod.Namespace, pod.Name, json =>
        {
            if (best is not null)
            {
                json.Ensure("spec")["nodeName"] = best;
                Conditions.Set(json.Ensure("status"), "PodScheduled", "True", "Scheduled", "", now);
                return;
            }

            var reasons = string.Join(
                ", ",
                misfits.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => $"{pair.Value} {pair.Key}")
            );
            Conditions.Set(
                json.Ensure("status"),
                "PodScheduled",
                "False",
                "Unschedulable",
                $"0/{all.Count} nodes are available: {reasons}.",
                now
            );
        });
    }

    private IEnumerable<JsonNode?> ActiveSpecsOn(string node) =>
        index
            .On(node)
            .Select(pod => objects.Find(BuiltInResources.Pods, pod.Namespace, pod.Name)?.Json)
            .Where(pod => pod.Text("status", "phase") is not ("Succeeded" or "Failed"))
            .Select(pod => pod.At("spec"));

    /// <summary>
    /// Checks required anti-affinity by hostname, and returns the reason if it excludes the node. Other topology keys are ignored.
    /// </summary>
    private string? Repelled(StoredObject pod, string node) =>
        AntiAffinity(pod, "required").Any(term => HasMatch(term, pod, node)) ? "node(s) didn't match pod anti-affinity rules" : null;

    /// <summary>
    /// Ranks a node for a pod; the lowest rank wins. Preferred anti-affinity counts first, then the number of pods on the node.
    /// </summary>
    private (bool, int) Rank(StoredObject pod, string node) =>
        (AntiAffinity(pod, "preferred").Any(term => HasMatch(term["podAffinityTerm"], pod, node)), index.On(node).Count);

    private static IEnumerable<JsonObject> AntiAffinity(StoredObject pod, string strength) =>
        pod.Json.Items("spec", "affinity", "podAntiAffinity", $"{strength}DuringSchedulingIgnoredDuringExecution");

    private bool HasMatch(JsonNode? term, StoredObject pod, string node) =>
        term.Text("topologyKey") == "kubernetes.io/hostname"
        && index
            .On(node)
            .Any(key =>
                key.Namespace == pod.Namespace
                && objects.Find(BuiltInResources.Pods, key.Namespace, key.Name) is { } other
                && other.Json.HasLabels(term.At("labelSelector", "matchLabels"))
            );

    private Run RunOf(StoredObject pod, SimulatedKubeletState? node) =>
        // A pod that this controller has not seen but that is already Ready was started before an API server outage, so treat it as
        // started.
        _runs.GetOrAdd(pod.Uid, _ => new Run { Boot = node?.Boot ?? 0, IsStarted = Conditions.IsTrue(pod.Json, "Ready") });

    private sealed class Run
    {
        public int Boot { get; set; }

        public bool IsStarted { get; set; }

        public bool IsOnFlannel { get; set; }

        public DateTimeOffset? StartAt { get; set; }

        public DateTimeOffset? StopAt { get; set; }
    }
}
