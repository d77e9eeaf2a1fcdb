using System.Text.Json.Nodes;
using Slipway.MachineConfig.Diagnostics;
using static Slipway.Kubernetes.KubernetesObjects;

namespace Slipway.Kubernetes;

/// <summary>Reads from a pod's status why it does not run. Leaves out restart counts and backoff times, which keep changing.</summary>
internal static class PodProblems
{
    private const int MostCharacters = 300;

    /// <returns>Null for a pod that is ready or has completed, and for one whose status names no reason.</returns>
    public static string? Describe(JsonObject pod)
    {
        var status = pod["status"];
        var scheduled = Items(status?["conditions"]).FirstOrDefault(condition => Text(condition["type"]) == "PodScheduled");
        return Text(scheduled?["status"]) == "False" ? Reason(scheduled)
            // Kubelet has refused or evicted it: OutOfcpu, SMTAlignmentError, Evicted.
            : Text(status?["reason"]).Length > 0 ? Reason(status)
            : Containers(status?["initContainerStatuses"], "init container") ?? Containers(status?["containerStatuses"], "container");
    }

    private static string? Containers(JsonNode? statuses, string kind) =>
        Items(statuses)
            // It only waits for another container, or has nothing to tell yet.
            .OrderBy(container => Text(container["state"]?["waiting"]?["reason"]) is "PodInitializing" or "ContainerCreating")
            .Select(container => State(container) is { } state ? $"{kind} {Clean(Text(container["name"]))}: {state}" : null)
            .FirstOrDefault(problem => problem is not null);

    private static string? State(JsonObject container)
    {
        var state = container["state"];
        var lastExit = container["lastState"]?["terminated"] is { } last ? $", last {Exit(last)}" : "";
        if (state?["waiting"] is { } waiting)
        {
            return (Text(waiting["reason"]) == "CrashLoopBackOff" && lastExit.Length > 0 ? "CrashLoopBackOff" : Reason(waiting)) + lastExit;
        }

        if (state?["terminated"] is { } ended)
        {
            return (int?)ended["exitCode"] == 0 ? null : Exit(ended);
        }

        return state?["running"] is null || (bool?)container["ready"] == true ? null : $"running, not ready{lastExit}";
    }

    /// <summary>The message is the end of the container's log where the pod asks for that, as Cilium's pods do.</summary>
    private static string Exit(JsonNode terminated)
    {
        var (reason, lastLine) = (Text(terminated["reason"]), Text(terminated["message"]).TrimEnd().Split('\n')[^1]);
        return $"exit code {(int?)terminated["exitCode"]}"
            + (reason is "" or "Error" ? "" : $" ({Clean(reason)})")
            + (lastLine.Length == 0 ? "" : $": {Clean(lastLine)}");
    }

    private static string Reason(JsonNode? holder) =>
        Clean(Text(holder?["message"]) is { Length: > 0 } message ? $"{Text(holder?["reason"])}: {message}" : Text(holder?["reason"]));

    /// <summary>One short line without control characters: containers and their owners write these texts.</summary>
    public static string Clean(string text) =>
        PlainText.Escape((text.Length > MostCharacters ? $"{text[..MostCharacters]}…" : text).ReplaceLineEndings(" ").Trim());

    private static string Text(JsonNode? node) => ApiErrors.Text(node);
}
