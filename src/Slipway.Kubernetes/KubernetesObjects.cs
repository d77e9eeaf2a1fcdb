using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Draining;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Upgrades.Effects;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;
using static Slipway.Kubernetes.KubernetesObjects;

namespace Slipway.Kubernetes;

/// <summary>Parses the Kubernetes objects that Slipway reads.</summary>
internal static class KubernetesObjects
{
    /// <summary>
    /// The annotation with which Talos marks its cordon. Talos uncordons any running node that has it (Talos: node_apply.go,
    /// ApplyCordoned).
    /// </summary>
    public const string TalosCordon = "talos.dev/cordoned";

    /// <summary>The annotation with a JSON list of the taint keys that Talos manages from the machine config.</summary>
    public const string TalosTaints = "talos.dev/owned-taints";

    /// <summary>
    /// The longest pod grace period that is honored: two days, the maximum of --drain-timeout. The limit keeps a pod from blocking a run
    /// forever.
    /// </summary>
    private const long LongestGraceSeconds = 2 * 24 * 60 * 60;

    public static KubernetesNode Node(JsonObject node)
    {
        var ready = Items(node["status"]?["conditions"]).FirstOrDefault(condition => (string?)condition["type"] == "Ready");
        var isReady = (string?)ready?["status"] == "True";
        var addresses = Items(node["status"]?["addresses"])
            .Where(address => (string?)address["type"] == "InternalIP")
            .Select(address => (string?)address["address"] ?? "");
        return new KubernetesNode(
            Name(node),
            isReady,
            isReady ? null : ExplainNotReady(ready),
            (string?)node["status"]?["nodeInfo"]?["kubeletVersion"] ?? "",
            [.. addresses.Where(address => address.Length > 0)]
        )
        {
            Labels = Labels(node),
            Taints = [.. Items(node["spec"]?["taints"]).Select(Taint)],
            TaintKeysOfTalos = TaintKeysOfTalos(node),
            SystemUuid = (string?)node["status"]?["nodeInfo"]?["systemUUID"] is { Length: > 0 } uuid ? uuid : null,
            OsImage = (string?)node["status"]?["nodeInfo"]?["osImage"] ?? "",
            BootId = (string?)node["status"]?["nodeInfo"]?["bootID"],
            MemoryMib = ValidatorMemory.ToBytes(node["status"]?["capacity"]?["memory"]?.ToString()) >> 20,
            OldNetworkBoot = node["metadata"]?["annotations"]?[KubernetesNode.OldNetworkAnnotation]?.ToString(),
            IsCordoned = IsCordoned(node),
            IsCordonedByUs = IsCordonedByUs(node),
            IsCordonedByTalos = IsCordonedByTalos(node),
            Upgrade = UpgradeMarkJson.Read(node["metadata"]?["annotations"]?[UpgradeMark.Annotation]?.ToString()),
        };
    }

    private static string? ExplainNotReady(JsonObject? condition)
    {
        if (condition is null)
        {
            return "the kubelet has not reported yet";
        }

        return (string?)condition["message"] is { Length: > 0 } message ? message : (string?)condition["reason"];
    }

    public static NodeTaint Taint(JsonObject taint) => new($"{taint["key"]}", $"{taint["value"]}", $"{taint["effect"]}");

    /// <summary>
    /// Lists the taint keys that Talos manages. The text is split instead of parsed as JSON, so that one malformed annotation cannot break
    /// the listing of all nodes. Keys contain no quotes, commas or spaces.
    /// </summary>
    public static string[] TaintKeysOfTalos(JsonObject node) =>
        $"{node["metadata"]?["annotations"]?[TalosTaints]}".Split(['[', ']', '"', ',', ' '], StringSplitOptions.RemoveEmptyEntries);

    public static bool IsCordoned(JsonObject node) => (bool?)node["spec"]?["unschedulable"] ?? false;

    public static bool IsCordonedByTalos(JsonObject node) => IsCordoned(node) && node["metadata"]?["annotations"]?[TalosCordon] is not null;

    /// <summary>
    /// True if Slipway cordoned the node. Its annotation survives 'kubectl uncordon', so the field manager is also checked, to recognize a
    /// later cordon by the operator.
    /// </summary>
    public static bool IsCordonedByUs(JsonObject node) =>
        node["metadata"]?["annotations"]?[CordonMark.Annotation] is not null
        && !(
            IsCordoned(node)
            && Items(node["metadata"]?["managedFields"])
                .Any(entry =>
                    (string?)entry["manager"] != ServerSideApply.Manager && entry["fieldsV1"]?["f:spec"]?["f:unschedulable"] is not null
                )
        );

    private static bool ResemblesValidator(JsonNode container)
    {
        string[] clients = ["firedancer", "frankendancer", "fdctl", "agave-validator", "solana-validator"];
        var limits = container["resources"]?["limits"] as JsonObject ?? [];
        var program = $"{container["image"]} {container["command"]} {container["args"]}";
        return limits.Any(limit => limit.Key.StartsWith("hugepages-", StringComparison.Ordinal))
            || clients.Any(client => program.Contains(client, StringComparison.OrdinalIgnoreCase));
    }

    private static Dictionary<string, string> Labels(JsonObject item) =>
        (item["metadata"]?["labels"] as JsonObject ?? []).ToDictionary(label => label.Key, label => $"{label.Value}");

    public static NodePod Pod(JsonObject pod) =>
        new()
        {
            Namespace = (string?)pod["metadata"]?["namespace"] ?? "",
            Name = Name(pod),
            Uid = (string?)pod["metadata"]?["uid"] ?? "",
            Owner = Items(pod["metadata"]?["ownerReferences"])
                .Where(owner => (bool?)owner["controller"] ?? false)
                .Select(owner => (string?)owner["kind"])
                .FirstOrDefault(),
            // Kubernetes: pkg/kubelet/types, ConfigMirrorAnnotationKey.
            IsMirror = pod["metadata"]?["annotations"]?["kubernetes.io/config.mirror"] is not null,
            HasEmptyDir = Items(pod["spec"]?["volumes"]).Any(volume => volume["emptyDir"] is not null),
            HasHostNetwork = (bool?)pod["spec"]?["hostNetwork"] ?? false,
            ResemblesValidator = Items(pod["spec"]?["containers"]).Any(ResemblesValidator),
            IsIdle =
                Items(pod["status"]?["containerStatuses"]).ToList() is [_, ..] statuses
                && statuses.TrueForAll(status => (status["state"]?["waiting"] ?? status["state"]?["terminated"]) is not null),
            Labels = Labels(pod),
            IsOfCilium =
                (string?)pod["metadata"]?["namespace"] == CiliumPlanner.ReleaseNamespace
                && (string?)pod["metadata"]?["labels"]?["app.kubernetes.io/part-of"] == CiliumPlanner.Release,
            IsFinished = (string?)pod["status"]?["phase"] is "Succeeded" or "Failed",
            IsTerminating = pod["metadata"]?["deletionTimestamp"] is not null,
            GraceEnds = DateTimeOffset.TryParse((string?)pod["metadata"]?["deletionTimestamp"], CultureInfo.InvariantCulture, out var end)
                ? end
                : null,
            GracePeriod = ReadGracePeriod(pod),
            Finalizers = [.. (pod["metadata"]?["finalizers"] as JsonArray ?? []).Select(name => PodProblems.Clean(ApiErrors.Text(name)))],
            Problem = PodProblems.Describe(pod),
        };

    private static TimeSpan ReadGracePeriod(JsonObject pod)
    {
        // A delete request can override the pod's own grace period.
        var seconds = pod["metadata"]?["deletionGracePeriodSeconds"] ?? pod["spec"]?["terminationGracePeriodSeconds"];
        return TimeSpan.FromSeconds(Math.Clamp((long?)seconds ?? 0, 0, LongestGraceSeconds));
    }

    public static ClusterPod ClusterPod(JsonObject pod) =>
        new(
            (string?)pod["metadata"]?["namespace"] ?? "",
            Name(pod),
            (string?)pod["spec"]?["nodeName"] ?? "",
            (string?)pod["status"]?["podIP"] ?? "",
            Items(pod["status"]?["conditions"])
                .Any(condition => (string?)condition["type"] == "Ready" && (string?)condition["status"] == "True")
        )
        {
            IsRunning = (string?)pod["status"]?["phase"] == "Running",
            Started = Items(pod["status"]?["containerStatuses"])
                .Select(container => (string?)container["state"]?["running"]?["startedAt"])
                .Min(StringComparer.Ordinal),
            IsTerminating = pod["metadata"]?["deletionTimestamp"] is not null,
            DaemonSet = (string?)
                Items(pod["metadata"]?["ownerReferences"]).FirstOrDefault(owner => (string?)owner["kind"] == "DaemonSet")?["name"],
            TemplateGeneration = (string?)pod["metadata"]?["labels"]?["pod-template-generation"],
            TemplateHash = (string?)pod["metadata"]?["labels"]?["controller-revision-hash"],
            Problem = PodProblems.Describe(pod),
            Images = Items(pod["spec"]?["containers"])
                .ToDictionary(container => (string?)container["name"] ?? "", container => (string?)container["image"] ?? ""),
        };

    public static Workload DaemonSet(JsonObject set)
    {
        var desired = Number(set["status"]?["desiredNumberScheduled"]);
        return new Workload(
            "DaemonSet",
            Name(set),
            desired,
            Number(set["status"]?["numberReady"]),
            IsObserved(set) && Number(set["status"]?["updatedNumberScheduled"]) >= desired
        )
        {
            // Kubernetes: pkg/controller/daemon/util, GetTemplateGeneration and IsPodUpdated.
            TemplateGeneration = IsObserved(set)
                ? (string?)set["metadata"]?["annotations"]?["deprecated.daemonset.template.generation"]
                : null,
            Updated = Number(set["status"]?["updatedNumberScheduled"]),
            MaxUnavailable =
                set["spec"]?["updateStrategy"] is { } strategy && (string?)strategy["type"] == "RollingUpdate"
                    ? Share($"{strategy["rollingUpdate"]?["maxUnavailable"]}", desired)
                    : null,
        };
    }

    /// <summary>Parses an absolute number, or a percentage of the total that is rounded up.</summary>
    private static int? Share(string text, int whole) =>
        !int.TryParse(text.TrimEnd('%'), CultureInfo.InvariantCulture, out var number) ? null
        : text.EndsWith('%') ? (int)Math.Ceiling(whole * (number / 100m))
        : number;

    public static Workload Deployment(JsonObject deployment)
    {
        // The API server always sets replicas.
        var desired = deployment["spec"]?["replicas"] is { } replicas ? Number(replicas) : 1;
        return new Workload(
            "Deployment",
            Name(deployment),
            desired,
            Number(deployment["status"]?["readyReplicas"]),
            IsObserved(deployment) && Number(deployment["status"]?["updatedReplicas"]) >= desired
        );
    }

    /// <summary>True when the controller has processed the current spec; before that its counts are outdated.</summary>
    private static bool IsObserved(JsonObject item) =>
        Number(item["status"]?["observedGeneration"]) >= Math.Max(1, Number(item["metadata"]?["generation"]));

    private static string Name(JsonObject item) => (string?)item["metadata"]?["name"] ?? "";

    private static int Number(JsonNode? node) => node is JsonValue value && value.TryGetValue<int>(out var number) ? number : 0;

    public static IEnumerable<JsonObject> Items(JsonNode? list) => (list as JsonArray ?? []).OfType<JsonObject>();
}

/// <summary>Reads from a pod's status why it does not run. Leaves out restart counts and backoff times, which keep changing.</summary>
internal static class PodProblems
{
    private const int MaxCharacters = 300;

    /// <returns>Null for a pod that is ready or has completed, or whose status gives no reason.</returns>
    public static string? Describe(JsonObject pod)
    {
        var status = pod["status"];
        var scheduled = Items(status?["conditions"]).FirstOrDefault(condition => Text(condition["type"]) == "PodScheduled");
        return Text(scheduled?["status"]) == "False" ? Reason(scheduled)
            // The kubelet has rejected or evicted the pod: OutOfcpu, SMTAlignmentError, Evicted.
            : Text(status?["reason"]).Length > 0 ? Reason(status)
            : Containers(status?["initContainerStatuses"], "init container") ?? Containers(status?["containerStatuses"], "container");
    }

    private static string? Containers(JsonNode? statuses, string kind) =>
        Items(statuses)
            // Containers that only wait for another container, or are still being created, are sorted last.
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

    /// <summary>
    /// Describes a container's exit. With FallbackToLogsOnError, which Cilium's pods set, the message is the end of the container's log.
    /// </summary>
    private static string Exit(JsonNode terminated)
    {
        var reason = Text(terminated["reason"]);
        var cause = ExitCauseParser.FindCause(Text(terminated["message"]));
        return $"exit code {(int?)terminated["exitCode"]}"
            + (reason is "" or "Error" ? "" : $" ({Clean(reason)})")
            + (cause.Length == 0 ? "" : $": {Clean(cause)}");
    }

    private static string Reason(JsonNode? holder) =>
        Clean(Text(holder?["message"]) is { Length: > 0 } message ? $"{Text(holder?["reason"])}: {message}" : Text(holder?["reason"]));

    /// <summary>Reduces text to one short line without control characters, because containers and their owners control this text.</summary>
    public static string Clean(string text) => PlainText.Escape(Excerpt.KeepEnds(text, MaxCharacters).ReplaceLineEndings(" ").Trim());

    private static string Text(JsonNode? node) => ApiErrors.Text(node);
}
