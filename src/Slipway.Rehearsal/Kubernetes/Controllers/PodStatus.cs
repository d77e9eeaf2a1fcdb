using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Storage;
using Slipway.Rehearsal.Kubernetes.Writing;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>Writes the status of a pod at each stage of its lifecycle.</summary>
internal static class PodStatus
{
    public const string CrashLoop = "CrashLoopBackOff";

    public static void Waiting(
        JsonObject status,
        StoredObject pod,
        DateTimeOffset now,
        string reason = "ContainerCreating",
        string? message = null
    )
    {
        status["phase"] ??= "Pending";
        Conditions.Set(status, "PodScheduled", "True", "Scheduled", "", now);
        NotReady(status, "ContainersNotReady", now);
        SetContainers(status, pod, isReady: false, isRestart: false, "waiting", new() { ["reason"] = reason, ["message"] = message });
        foreach (var container in status.Items("containerStatuses").Where(_ => reason == CrashLoop))
        {
            // Report three restarts from the start, because the quick restarts that precede CrashLoopBackOff are not simulated.
            container["restartCount"] = 3;
            container["lastState"] = new JsonObject { ["terminated"] = new JsonObject { ["exitCode"] = 1 } };
        }
    }

    public static void Running(JsonObject status, StoredObject pod, SimulatedKubeletState node, DateTimeOffset now)
    {
        var isRestart = status.Text("startTime") is not null;
        status["phase"] = "Running";
        status["startTime"] ??= now.Timestamp();
        status["hostIP"] = node.Kubelet.Address.ToString();
        var address = pod.Json.Flag("spec", "hostNetwork") ? node.Kubelet.Address.ToString() : status.Text("podIP") ?? NextAddress(node);
        status["podIP"] = address;
        status["podIPs"] = new JsonArray(new JsonObject { ["ip"] = address });
        foreach (var type in (ReadOnlySpan<string>)["PodReadyToStartContainers", "Initialized", "ContainersReady", "Ready"])
        {
            Conditions.Set(status, type, "True", "", "", now);
        }

        SetContainers(status, pod, isReady: true, isRestart, "running", new() { ["startedAt"] = now.Timestamp() });
    }

    public static void Ended(JsonObject status, int exitCode, DateTimeOffset now)
    {
        status["phase"] = exitCode == 0 ? "Succeeded" : "Failed";
        NotReady(status, "PodCompleted", now);
        foreach (var container in status.Items("containerStatuses"))
        {
            container["ready"] = false;
            container["state"] = new JsonObject
            {
                ["terminated"] = new JsonObject
                {
                    ["exitCode"] = exitCode,
                    ["reason"] = exitCode == 0 ? "Completed" : "Error",
                    ["finishedAt"] = now.Timestamp(),
                },
            };
        }
    }

    public static void NotReady(JsonObject status, string reason, DateTimeOffset now)
    {
        Conditions.Set(status, "Ready", "False", reason, "", now);
        Conditions.Set(status, "ContainersReady", "False", reason, "", now);
        foreach (var container in status.Items("containerStatuses"))
        {
            container["ready"] = false;
        }
    }

    private static void SetContainers(
        JsonObject status,
        StoredObject pod,
        bool isReady,
        bool isRestart,
        string state,
        JsonObject details
    ) =>
        status["containerStatuses"] = pod
            .Json.Items("spec", "containers")
            .Select(container => new JsonObject
            {
                ["name"] = container.Text("name"),
                ["image"] = container.Text("image"),
                ["imageID"] = container.Text("image"),
                ["ready"] = isReady,
                ["started"] = isReady,
                ["restartCount"] = Restarts(status, container) + (isRestart ? 1 : 0),
                ["state"] = new JsonObject { [state] = details.Clone() },
            })
            .ToJsonArray();

    private static long Restarts(JsonObject status, JsonObject container) =>
        status.Items("containerStatuses").FirstOrDefault(item => item.Text("name") == container.Text("name")).Number("restartCount") ?? 0;

    private static string NextAddress(SimulatedKubeletState node) =>
        ServiceAddresses.Offset(node.PodNetwork, (uint)(2 + (node.NextPodAddress++ % 252))).ToString();
}
