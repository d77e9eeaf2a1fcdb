using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>
/// Mounts a validator's data disks into its pod with hostPath. Local PersistentVolumes would add nothing: the pod is already bound to its
/// node, and a namespace that allows host networking also allows hostPath.
/// </summary>
internal static class ValidatorVolumes
{
    public const string Ledger = "ledger";

    public const string Accounts = "accounts";

    /// <summary>The directory in the container under which each volume is mounted.</summary>
    public const string Folder = "/data";

    private static readonly string[] s_names = [Ledger, Accounts, "snapshots"];

    public static IEnumerable<string> Folders => s_names.Select(name => $"{Folder}/{name}");

    public static IReadOnlyList<string> Find(NodeSpec node) => [.. s_names.Where(node.Disks.ContainsKey)];

    public static JsonObject Volume(string name) =>
        new()
        {
            ["name"] = name,
            // If the directory is missing, the pod waits instead of filling the system disk.
            ["hostPath"] = new JsonObject { ["path"] = $"{DataDiskSpec.MountPoint}/{name}", ["type"] = "Directory" },
        };

    public static JsonObject Mount(string name) => new() { ["name"] = name, ["mountPath"] = $"{Folder}/{name}" };

    /// <summary>Returns the command that fails while one of these volumes is not on a data disk.</summary>
    public static JsonArray Check(IEnumerable<string> names) =>
        PolicyJson.Texts([
            "sh",
            "-c",
            ScriptFiles.Read("check-disks.sh"),
            ValidatorPod.DiskCheck,
            Folder,
            DataDiskSpec.MountPoint,
            .. names,
        ]);
}
