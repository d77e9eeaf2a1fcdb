using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Evidence;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Files;

/// <summary>
/// The file system of a rehearsed node, derived from its config, image and hardware. Files are generated on demand, because most nodes of a
/// large rehearsal are never inspected.
/// </summary>
internal static class NodeTree
{
    private static readonly string[] s_emptyFolders = ["/opt", "/sys/fs/bpf", "/sys/fs/cgroup", "/system", "/usr"];

    /// <summary>Returns the file contents by absolute path.</summary>
    /// <param name="wanted">The requested file or folder. The many files of devices are rendered only if it may include them.</param>
    public static Dictionary<string, string> Render(RehearsedNode node, string wanted)
    {
        var files = new Dictionary<string, string>(StringComparer.Ordinal);
        ProcFiles.Add(node, files);
        SysFiles.AddFirmware(node, files);
        if (wanted.Split('/') is not (["", "proc" or "run", ..] or ["", "sys", "firmware", ..]))
        {
            SysFiles.AddDevices(node, files);
        }

        AddConfigFiles(node, files);
        if (node.Active is not null && CpuPlacement.KubeletState.StartsWith(wanted, StringComparison.Ordinal))
        {
            files[CpuPlacement.KubeletState] = new CpuManager(node).WriteState();
        }

        FilterFiles.Add(node, files);
        AddAgentLog(node, files);
        AddControlPlaneLogs(node, files);
        foreach (var fault in node.Simulation.Faults.Where(fault => fault.Strikes(FaultKind.File, node.Info.Name)))
        {
            if (fault.Content is { } content)
            {
                files[fault.Path!] = content + "\n";
            }
            else
            {
                files.Remove(fault.Path!);
            }
        }

        return files;
    }

    /// <summary>Lists a file, or a folder recursively with each folder before its entries; empty if the path does not exist.</summary>
    /// <returns>The content is null for a folder.</returns>
    public static IReadOnlyList<(string Path, string? Content)> Walk(RehearsedNode node, string root)
    {
        var prefix = root.TrimEnd('/') + "/";
        var found = new SortedDictionary<string, string?>(StringComparer.Ordinal);
        var files = Render(node, root).Select(file => (Path: file.Key, Content: (string?)file.Value));
        foreach (var (path, content) in files.Concat(s_emptyFolders.Select(path => (Path: path, Content: (string?)null))))
        {
            if (path == root || path.StartsWith(prefix, StringComparison.Ordinal))
            {
                found[path] = content;
                for (var folder = Path.GetDirectoryName(path); folder?.Length >= root.Length; folder = Path.GetDirectoryName(folder))
                {
                    found.TryAdd(folder, null);
                }
            }
        }

        return [.. found.Select(entry => (entry.Key, entry.Value))];
    }

    /// <summary>Adds the files in /etc and /var that Talos writes from its config.</summary>
    private static void AddConfigFiles(RehearsedNode node, Dictionary<string, string> files)
    {
        files["/etc/hostname"] = node.Hostname + "\n";
        files["/etc/os-release"] =
            $"NAME=\"Talos\"\nID=talos\nVERSION_ID={node.Traits.Version}\nPRETTY_NAME=\"Talos ({node.Traits.Version})\"\n";
        files["/etc/resolv.conf"] = "nameserver 127.0.0.53\n";
        files["/var/lib/kubelet/pki/kubelet.crt"] = "\n";
        if (node.HasCniConfig)
        {
            files[$"/etc/cni/net.d/{(node.NetworkTraces.HasFlannel ? "10-flannel" : "05-cilium")}.conflist"] = "{}\n";
        }

        if (node.Active is not { } config)
        {
            return;
        }

        var limits = new SortedDictionary<string, long>(StringComparer.Ordinal) { ["RLIMIT_NOFILE"] = 1024 };
        foreach (var item in config.ResourceLimits)
        {
            limits[item.TextAt("type") ?? ""] = long.Parse(item.TextAt("soft") ?? "0", CultureInfo.InvariantCulture);
        }

        files["/etc/cri/conf.d/base-spec.json"] =
            new JsonObject
            {
                ["ociVersion"] = "1.2.1",
                ["process"] = new JsonObject
                {
                    ["rlimits"] = new JsonArray([
                        .. limits.Select(limit => new JsonObject
                        {
                            ["type"] = limit.Key,
                            ["hard"] = limit.Value,
                            ["soft"] = limit.Value,
                        }),
                    ]),
                },
            }.ToJsonString() + "\n";
        foreach (var profile in config.Main.ItemsAt("machine", "seccompProfiles"))
        {
            files[$"/var/lib/kubelet/seccomp/profiles/{profile.TextAt("name")}"] = "{}\n";
        }
    }

    /// <summary>
    /// Adds the logs of components that reject their settings. Only the log has the reason; the kubelet reports just the exit code.
    /// </summary>
    private static void AddControlPlaneLogs(RehearsedNode node, Dictionary<string, string> files)
    {
        foreach (var pod in node.StaticPods.Where(pod => pod.Problem is not null))
        {
            var path = $"/var/log/pods/kube-system_{pod.Name}-{node.Info.Name}_{pod.Revision}/{pod.Name}/0.log";
            files[path] = $"{pod.Defined.UtcDateTime:O} stderr F \"command failed\" err=\"{pod.Problem}\"\n";
        }
    }

    /// <summary>Adds the log of a successfully started Cilium agent, at the path where the kubelet stores it.</summary>
    private static void AddAgentLog(RehearsedNode node, Dictionary<string, string> files)
    {
        if (node.Active is not null)
        {
            var time = node.BootedAt.AddMinutes(1).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", System.Globalization.CultureInfo.InvariantCulture);
            files["/var/log/pods/kube-system_cilium-reh34_rehearsed/cilium-agent/0.log"] =
                $"{time} stderr F time=\"{time}\" level=info msg=\"Connected to apiserver\" subsys=k8s-client\n"
                + $"{time} stderr F time=\"{time}\" level=info msg=\"Daemon initialization completed\" bootstrapTime=4.1s subsys=daemon\n";
        }
    }
}
