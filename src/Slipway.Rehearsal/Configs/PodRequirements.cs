using System.Text.Json.Nodes;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Configs;

/// <summary>Pod prerequisites that only the machine config provides: whole cores, data volumes and seccomp profiles.</summary>
internal static class PodRequirements
{
    private const string Volumes = "/var/mnt/";

    /// <summary>Returns the kubelet's reason and message for a pod that cannot start; null if all its requirements are met.</summary>
    public static (string Reason, string? Message)? Problem(NodeConfig config, NodeHardware hardware, JsonNode pod)
    {
        var kubelet = config.Document("KubeletConfig").At("config") ?? config.Main.At("machine", "kubelet", "extraConfig");
        if (
            kubelet.TextAt("cpuManagerPolicyOptions", "full-pcpus-only") == "true"
            && CpuManager.SplitsCore(pod, Math.Max(1, hardware.Threads / hardware.Cores))
        )
        {
            return ("SMTAlignmentError", "the number of CPUs is no multiple of those of a core");
        }

        // The kubelet mounts /var/mnt read-only, so even DirectoryOrCreate cannot create a folder there.
        var mounted = config
            .UserVolumes(hardware)
            .Where(volume => volume.Disk is not null)
            .Select(volume => $"{Volumes}{volume.Name}/")
            .ToList();
        if (
            pod.Items("volumes")
                .Where(volume => volume.Text("hostPath", "type") is "Directory" or "DirectoryOrCreate")
                .Select(volume => $"{volume.Text("hostPath", "path")}/")
                .Any(path => path.StartsWith(Volumes, StringComparison.Ordinal) && !mounted.Exists(path.StartsWith))
        )
        {
            return ("ContainerCreating", null);
        }

        var profiles = config.Main.ItemsAt("machine", "seccompProfiles").Select(profile => $"profiles/{profile.TextAt("name")}").ToList();
        var missing = pod.Items("containers")
            .Concat(pod.Items("initContainers"))
            .Prepend(pod as JsonObject ?? [])
            .Select(holder => holder.At("securityContext", "seccompProfile"))
            .Where(profile => profile.Text("type") == "Localhost")
            .Select(profile => profile.Text("localhostProfile") ?? "")
            .FirstOrDefault(profile => !profiles.Contains(profile));
        return missing is null
            ? null
            : (
                "CreateContainerError",
                $"failed to generate seccomp spec opts: cannot load seccomp profile \"/var/lib/kubelet/seccomp/{missing}\": open "
                    + $"/var/lib/kubelet/seccomp/{missing}: no such file or directory"
            );
    }
}
