using System.Security.Cryptography;
using System.Text;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Resources;

/// <content>Talos' own volumes: its partitions, and the folders on EPHEMERAL (Talos: controllers/block, volume_config.go).</content>
internal static partial class ResourceRendering
{
    private const string SystemVolume = "talos.dev/system-volume";
    private const string Mounted = "block.MountController";

    /// <summary>Mode 0755, which the resources give as a decimal number.</summary>
    private const int OpenMode = 493;

    /// <summary>Mode 0700.</summary>
    private const int PrivateMode = 448;

    private static readonly (string Path, string Label)[] s_overlays =
    [
        ("/etc/cni", "cni_conf_t"),
        ("/etc/kubernetes", "k8s_conf_t"),
        ("/opt", "opt_t"),
        ("/usr/libexec/kubernetes", "k8s_plugin_t"),
    ];

    private static readonly (string Path, int Mode, string Label, string More)[] s_folders =
    [
        ("/var/lib", PrivateMode, "ephemeral_t", ""),
        ("/var/lib/cni", PrivateMode, "cni_state_t", ", recursiveRelabel: true"),
        ("/var/lib/containerd", 0, "containerd_state_t", ""),
        ("/var/lib/etcd", PrivateMode, "etcd_data_t", ", recursiveRelabel: true, uid: 60, gid: 60"),
        ("/var/lib/kubelet", PrivateMode, "kubelet_state_t", ""),
        ("/var/lib/kubelet/seccomp", PrivateMode, "seccomp_profile_t", ""),
        ("/var/lib/kubelet/seccomp/profiles", PrivateMode, "seccomp_profile_t", ", recursiveRelabel: true"),
        ("/var/log", OpenMode, "var_log_t", ""),
        ("/var/log/audit", PrivateMode, "audit_log_t", ""),
        ("/var/log/audit/kube", PrivateMode, "kube_log_t", ", recursiveRelabel: true, uid: 65534, gid: 65534"),
        ("/var/log/containers", OpenMode, "containers_log_t", ""),
        ("/var/log/pods", OpenMode, "pods_log_t", ""),
        ("/var/mnt", OpenMode, "ephemeral_t", ""),
        ("/var/run/lock", OpenMode, "var_lock_t", ""),
    ];

    /// <summary>Renders the system partitions, except the boot loader's, which are not volumes.</summary>
    private static IEnumerable<ResourceBody> SystemPartitions(RehearsedNode node) =>
        node.SystemPartitions.Select((label, index) => Partition(node, label, index + 1)).Skip(node.LoaderPartitions.Count);

    private static ResourceBody Partition(RehearsedNode node, string label, int number)
    {
        var disk = node.Disk.System!;
        var (size, mount, users) = label switch
        {
            "META" => (1L << 20, "", ["META"]),
            "STATE" => (100L << 20, Mount("/system/state", PrivateMode, "system_state_t"), []),
            "EPHEMERAL" => (
                node.Volumes.Find(label)?.Size ?? disk.Size - VolumePartitions.ReservedBytes,
                Mount("/var", OpenMode, "ephemeral_t", hasQuota: true),
                [.. s_overlays.Select(overlay => "block.VolumeManagerController-" + overlay.Path), Mounted]
            ),
            _ => (1L << 30, "", (string[])[Mounted]),
        };
        var ids = SHA256.HashData(Encoding.UTF8.GetBytes(disk.Serial + label));
        var path = $"/dev/{disk.Partition(number)}";
        return new(
            label,
            $"{Located(path)}mountLocation: {path}\nparentLocation: {disk.Path}\n"
                + $"partitionIndex: {number}\npartitionUUID: {new Guid(ids[..16])}\nsize: {size}\nprettySize: {PrettySize(size)}\n"
                + (label == "META" ? "" : $"filesystem: xfs\nuuid: {new Guid(ids[16..])}\n{mount}")
        )
        {
            Labels = [SystemVolume],
            Finalizers = users,
        };
    }

    private static IEnumerable<ResourceBody> SystemFolders(RehearsedNode node)
    {
        if (node.Active is null || !node.Disk.IsInstalled)
        {
            return [];
        }

        (string Id, string Spec)[] volumes =
        [
            .. s_overlays.Select(overlay =>
                (overlay.Path, $"type: overlay\nparentID: EPHEMERAL\n{Mount(overlay.Path, OpenMode, overlay.Label)}")
            ),
            ("/var/run", $"type: symlink\nsymlink: {{symlinkTargetPath: /run, force: true}}\n{Mount("/var/run", 0, null)}"),
            .. s_folders.Select(folder =>
            {
                var more = $", parentId: {VolumeId(node, Path.GetDirectoryName(folder.Path)!)}{folder.More}";
                return (
                    VolumeId(node, folder.Path),
                    $"type: directory\n{Mount(Path.GetFileName(folder.Path), folder.Mode, folder.Label, more)}"
                );
            }),
        ];
        return volumes
            .Where(volume => !node.SystemPartitions.Contains(volume.Id))
            .Select(volume => new ResourceBody(volume.Id, $"phase: ready\n{volume.Spec}")
            {
                Labels = [SystemVolume],
                Finalizers = volume.Id == "ETCD" && !node.IsControlPlane ? [] : [Mounted],
            });
    }

    /// <summary>
    /// Returns a directory's volume id. From Talos 1.14, the containerd, kubelet and log directories can have their own partition, and
    /// their id is that partition's label.
    /// </summary>
    private static string VolumeId(RehearsedNode node, string path) =>
        (path, node.Traits.Version.IsAtLeast(1, 14)) switch
        {
            ("/var", _) => "EPHEMERAL",
            ("/var/lib/etcd", _) => "ETCD",
            ("/var/lib/containerd", true) => "CRI",
            ("/var/lib/kubelet", true) => "KUBELET",
            ("/var/log", true) => "LOG",
            _ => path,
        };

    private static string Mount(string target, int mode, string? label, string more = "", bool hasQuota = false) =>
        $"mountSpec: {{targetPath: {target}, selinuxLabel: \"{(label is null ? "" : $"system_u:object_r:{label}:s0")}\", "
        + $"projectQuotaSupport: {Bool(hasQuota)}{(mode == 0 ? "" : $", fileMode: {mode}")}{more}}}\n";
}
