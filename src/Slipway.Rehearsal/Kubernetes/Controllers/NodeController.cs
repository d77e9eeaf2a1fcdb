using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Spec;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Storage;
using Slipway.Rehearsal.Kubernetes.Writing;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>
/// Simulates kubelet registration, heartbeats and the node lifecycle controller. A Node is Ready while its machine is up and a CNI has
/// written its config, which means that a pod labelled <c>k8s-app=cilium</c> or <c>flannel</c> has run there.
/// </summary>
internal sealed class NodeController(ObjectAccess objects, WorkQueue queue, KubernetesApiOptions options, PodIndex pods) : IController
{
    /// <summary>kube-controller-manager's node-monitor-grace-period was 40 s up to 1.31 and is 50 s since.</summary>
    private static readonly TimeSpan s_gracePeriod = TimeSpan.FromSeconds(50);

    /// <summary>The time from the agent's start until it has written its CNI config and the kubelet has noticed.</summary>
    private static readonly TimeSpan s_networkDelay = TimeSpan.FromSeconds(2);

    private const string NotReadyTaint = "node.kubernetes.io/not-ready";
    private const string UnreachableTaint = "node.kubernetes.io/unreachable";

    /// <summary>Guarded by the store's lock. Observers read this while holding that lock, so a separate lock could deadlock.</summary>
    private readonly Dictionary<string, SimulatedKubeletState> _states = new(StringComparer.Ordinal);

    public event Action<string, bool>? ReadyChanged;

    public SimulatedKubeletState? Find(string name)
    {
        lock (objects.Store.Gate)
        {
            return _states.GetValueOrDefault(name);
        }
    }

    public void Register(RehearsedKubelet kubelet)
    {
        lock (objects.Store.Gate)
        {
            if (_states.TryGetValue(kubelet.Name, out var state))
            {
                state.Kubelet = kubelet;
                state.HasNetwork &= !kubelet.IsNewMachine;
            }
            else
            {
                // A Node that is already Ready in the store stays Ready across an API server outage.
                var isReady = objects.Find(BuiltInResources.Nodes, "", kubelet.Name) is { } node && Conditions.IsTrue(node.Json, "Ready");
                _states[kubelet.Name] = new SimulatedKubeletState(kubelet, PodNetwork(_states.Count))
                {
                    HasNetwork = isReady,
                    WasReady = isReady,
                };
            }
        }

        SetUp(kubelet.Name);
        queue.Add(this, kubelet.Name);
    }

    public void SetDown(string name)
    {
        if (Find(name) is { IsUp: true } state)
        {
            state.IsUp = false;
            state.DownSince = options.Time.GetUtcNow();
            queue.Add(this, name, s_gracePeriod);
        }
    }

    public void SetUp(string name)
    {
        if (Find(name) is { IsUp: false } state)
        {
            // Force a new ready notification, even if the machine returned within the grace period and was never marked NotReady.
            state.WasReady = false;
            state.Boot++;
            state.IsUp = true;
            state.Registers = true;
            ForgetCniAfterReboot(state);
            queue.Add(this, name);
        }
    }

    private static void ForgetCniAfterReboot(SimulatedKubeletState state)
    {
        var bootId = state.Kubelet.BootId?.Invoke();
        if (bootId != state.BootId && state.Kubelet.LosesCniConfigAtBoot())
        {
            state.HasNetwork = false;
            state.AwaitsCniPod = true;
        }

        state.BootId = bootId;
    }

    public void Observe(StoreEvent change)
    {
        if (
            change.StorageKey == BuiltInResources.Pods.StorageKey
            && IsRunningAgent(change.Object)
            && change.Object.Json.Text("spec", "nodeName") is { } node
        )
        {
            queue.Add(this, node, s_networkDelay);
        }

        // Reconcile a Node that was deleted, or whose update by Talos was rejected. Talos retries that update, which succeeds once another
        // client has set the taints.
        if (
            change.StorageKey == BuiltInResources.Nodes.StorageKey
            && (change.Change == StoreChange.Deleted || Find(change.Object.Name) is { IsRefused: true })
        )
        {
            queue.Add(this, change.Object.Name);
        }
    }

    public void Reconcile(string key)
    {
        if (Find(key) is not { } state)
        {
            return;
        }

        if (
            state is { IsUp: true, HasNetwork: false, AwaitsCniPod: false }
            && pods.On(key).Any(pod => objects.Find(BuiltInResources.Pods, pod.Namespace, pod.Name) is { } item && IsRunningAgent(item))
        )
        {
            state.HasNetwork = true;
        }

        var isKnown = objects.Find(BuiltInResources.Nodes, "", key) is not null;
        if (state is { IsUp: true, Registers: true })
        {
            state.Registers = false;
            if (!isKnown)
            {
                objects.Create(BuiltInResources.Nodes, "", NewNode(state));
                isKnown = true;
            }
        }

        var isLost = !state.IsUp && options.Time.GetUtcNow() - state.DownSince >= s_gracePeriod;
        if (state.IsUp || isLost)
        {
            objects.Change(BuiltInResources.Nodes, "", key, node => Update(node, state, isLost));
        }

        var isReady = isKnown && state is { IsUp: true, HasNetwork: true };
        if ((state.IsUp || isLost) && isReady != state.WasReady)
        {
            state.WasReady = isReady;
            ReadyChanged?.Invoke(key, isReady);
        }
    }

    private static bool IsRunningAgent(StoredObject pod) =>
        pod.Json.Text("metadata", "labels", "k8s-app") is "cilium" or "flannel" && !pod.IsDeleting && Conditions.IsTrue(pod.Json, "Ready");

    private static JsonObject NewNode(SimulatedKubeletState state)
    {
        var name = state.Kubelet.Name;
        return new JsonObject
        {
            ["metadata"] = new JsonObject
            {
                ["name"] = name,
                ["labels"] = new JsonObject
                {
                    ["kubernetes.io/hostname"] = name,
                    ["kubernetes.io/os"] = "linux",
                    ["kubernetes.io/arch"] = "amd64",
                    ["beta.kubernetes.io/os"] = "linux",
                    ["beta.kubernetes.io/arch"] = "amd64",
                },
            },
            ["spec"] = new JsonObject
            {
                ["taints"] = state
                    .Kubelet.Taints.Where(_ => state.Kubelet.RegistersWithTaints)
                    .Select(taint => TalosNodeUpdate.ToTaint(taint.Key, taint.Value))
                    .ToJsonArray(),
            },
        };
    }

    private void Update(JsonObject node, SimulatedKubeletState state, bool isLost)
    {
        var wanted = TalosNodeUpdate.Create(node, state.Kubelet);
        state.IsRefused = !state.Kubelet.ControlPlane && IsRestricted(node, wanted);
        if (!state.IsRefused)
        {
            node["metadata"] = wanted["metadata"]!.DeepClone();
            node["spec"] = wanted["spec"]!.DeepClone();
        }

        var spec = node.Ensure("spec");
        var range = $"{state.PodNetwork}/24";
        spec["podCIDR"] = range;
        spec["podCIDRs"] = new JsonArray(range);
        SetConditionTaints(spec, state, isLost);
        NodeStatus.Write(node.Ensure("status"), state, isLost, options);
    }

    /// <summary>True if the NodeRestriction admission plugin forbids a node to make this change to itself.</summary>
    private static bool IsRestricted(JsonObject node, JsonObject wanted) =>
        !ListTaints(node).SequenceEqual(ListTaints(wanted))
        || wanted["metadata"]!["labels"]!
            .AsObject()
            .Any(label => NodeRestriction.Forbids(label.Key) && node.Text("metadata", "labels", label.Key) != label.Value.Text());

    private static IEnumerable<string> ListTaints(JsonObject node) =>
        node.Items("spec", "taints").Select(taint => $"{taint.Text("key")}={taint.Text("value")}:{taint.Text("effect")}");

    private static void SetConditionTaints(JsonObject spec, SimulatedKubeletState state, bool isLost)
    {
        var taints = spec.EnsureList("taints");
        taints.RemoveAll(taint => taint.Text("key") is NotReadyTaint or UnreachableTaint);
        if (isLost || !state.HasNetwork)
        {
            taints.Add((JsonNode)TalosNodeUpdate.ToTaint(isLost ? UnreachableTaint : NotReadyTaint, "NoSchedule"));
            taints.Add((JsonNode)TalosNodeUpdate.ToTaint(isLost ? UnreachableTaint : NotReadyTaint, "NoExecute"));
        }

        if (taints.Count == 0)
        {
            spec.Remove("taints");
        }
    }

    private IPAddress PodNetwork(int index) => ServiceAddresses.Offset(options.PodCidr.BaseAddress, (uint)index << 8);
}
