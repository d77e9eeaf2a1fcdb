using System.Text.Json.Nodes;
using Slipway.Core.Spec;
using Slipway.Rehearsal.Kubernetes.Controllers;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Rehearsal.Nodes;

/// <summary>
/// Simulates the kubelet's CPU manager. Containers of Guaranteed pods that request whole CPUs get exclusive CPUs. All other containers
/// share the rest, including the reserved CPUs (Kubernetes: pkg/kubelet/cm/cpumanager/policy_static.go). The simulation assigns the lowest
/// CPU numbers first.
/// </summary>
internal sealed class CpuManager
{
    private const string Static = "static";

    private readonly string? _policy;
    private readonly CpuSet _shared;
    private readonly JsonObject _entries = [];

    public CpuManager(RehearsedNode node)
    {
        var config = node.Active;
        _policy = config?.CpuManagerPolicy;
        _shared = new(Enumerable.Range(0, node.Info.Hardware.Threads));
        if (config is not { CpuManagerPolicy: Static })
        {
            return;
        }

        var requests =
            from pod in node.Cluster?.Pods ?? []
            where pod.Text("spec", "nodeName") == node.NodeName && pod.Text("status", "phase") == "Running" && IsGuaranteed(pod["spec"])
            orderby pod.Text("status", "startTime")
            from container in pod.Items("spec", "containers")
            let count = Guarantee(container, "cpu")
            where decimal.IsInteger(count)
            select (pod.Text("metadata", "uid")!, container.Text("name")!, (int)count);
        foreach (var (uid, container, count) in requests)
        {
            var cpus = new CpuSet(_shared.Except(config.ReservedCpus).Cpus.Take(count));
            (_entries[uid] ??= new JsonObject())[container] = $"{cpus}";
            _shared = _shared.Except(cpus);
        }
    }

    /// <summary>Lists the CPUs that a container's processes may use.</summary>
    public string ListCpus(JsonObject pod, string container) => _entries.Text(pod.Text("metadata", "uid")!, container) ?? $"{_shared}";

    /// <summary>Writes the text of cpu_manager_state.</summary>
    public string WriteState() =>
        new JsonObject
        {
            ["policyName"] = _policy,
            ["defaultCpuSet"] = _policy == Static ? $"{_shared}" : "",
            ["entries"] = _entries.DeepClone(),
            ["checksum"] = 1353318690,
        }.ToJsonString();

    /// <summary>
    /// Returns true if a pod with this spec would get only part of a physical core, which the option full-pcpus-only forbids.
    /// </summary>
    public static bool SplitsCore(JsonNode spec, int threadsPerCore) =>
        IsGuaranteed(spec)
        && spec.Items("initContainers")
            .Concat(spec.Items("containers"))
            .Select(container => Guarantee(container, "cpu"))
            .Any(count => decimal.IsInteger(count) && count % threadsPerCore != 0);

    private static bool IsGuaranteed(JsonNode? spec) =>
        spec.Items("initContainers")
            .Concat(spec.Items("containers"))
            .All(container => Guarantee(container, "cpu") > 0 && Guarantee(container, "memory") > 0);

    /// <summary>Returns the container's limit, or 0 if its request differs from the limit.</summary>
    private static decimal Guarantee(JsonObject container, string resource)
    {
        var limit = PodRequests.Quantity(container.At("resources", "limits", resource));
        return container.At("resources", "requests", resource) is { } request && PodRequests.Quantity(request) != limit ? 0 : limit;
    }
}
