using System.Text.Json.Nodes;
using Slipway.Core.Spec;

namespace Slipway.Rehearsal.Kubernetes.Controllers;

/// <summary>Writes a Node's status as its kubelet does, or as the node lifecycle controller does for an unreachable node.</summary>
internal static class NodeStatus
{
    public static void Write(JsonObject status, SimulatedKubeletState state, bool isLost, KubernetesApiOptions options)
    {
        var now = options.Time.GetUtcNow();
        var kubelet = state.Kubelet;
        string[] pressures = ["Memory", "Disk", "PID"];
        if (isLost)
        {
            foreach (var type in pressures.Select(pressure => $"{pressure}Pressure").Append("Ready"))
            {
                Set(type, "Unknown", "NodeStatusUnknown", "Kubelet stopped posting node status.");
            }

            return;
        }

        foreach (var pressure in pressures)
        {
            Set(
                $"{pressure}Pressure",
                "False",
                $"KubeletHasNo{pressure}Pressure",
                $"kubelet has no {pressure.ToLowerInvariant()} pressure"
            );
        }

        if (state.HasNetwork)
        {
            Set("NetworkUnavailable", "False", "CiliumIsUp", "Cilium is running on this node");
            Set("Ready", "True", "KubeletReady", "kubelet is posting ready status");
        }
        else
        {
            Set(
                "Ready",
                "False",
                "KubeletNotReady",
                "container runtime network not ready: NetworkReady=false reason:NetworkPluginNotReady message:Network plugin "
                    + "returns error: cni plugin not initialized"
            );
        }

        status["addresses"] = new JsonArray(
            new JsonObject { ["type"] = "InternalIP", ["address"] = kubelet.Address.ToString() },
            new JsonObject { ["type"] = "Hostname", ["address"] = kubelet.Name }
        );
        var pages = kubelet.HugePages();
        status["capacity"] = Resources(kubelet.Cpus, kubelet.MemoryMiB, pages);
        status["allocatable"] = Resources(
            kubelet.Cpus - kubelet.ReservedCpus,
            Math.Max(0, kubelet.MemoryMiB - (2L * pages.Huge) - (1024L * pages.Gigantic)),
            pages
        );
        status["nodeInfo"] = new JsonObject
        {
            ["kubeletVersion"] = (kubelet.Version ?? options.Version).ToString(),
            ["osImage"] = kubelet.OsImage,
            ["kernelVersion"] = kubelet.KernelVersion,
            ["containerRuntimeVersion"] = "containerd://2.1.0",
            ["operatingSystem"] = "linux",
            ["architecture"] = "amd64",
            ["systemUUID"] = kubelet.SystemUuid,
            ["bootID"] = kubelet.BootId?.Invoke() ?? $"rehearsal-{state.Boot}",
        };

        void Set(string type, string word, string reason, string message) => Conditions.Set(status, type, word, reason, message, now);
    }

    private static JsonObject Resources(int cpus, long memoryMiB, HugePagesSpec pages) =>
        new()
        {
            ["cpu"] = $"{cpus}",
            ["memory"] = $"{memoryMiB}Mi",
            ["hugepages-1Gi"] = $"{pages.Gigantic}Gi",
            ["hugepages-2Mi"] = $"{2L * pages.Huge}Mi",
            ["pods"] = "110",
            ["ephemeral-storage"] = "100Gi",
        };
}
