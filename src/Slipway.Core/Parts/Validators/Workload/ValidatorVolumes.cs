using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>
/// A validator's data disks in its pod, by hostPath. Local PersistentVolumes would add nothing: the pod is bound to its node anyway, and
/// its namespace has to allow the host's network, which includes hostPath.
/// </summary>
internal static class ValidatorVolumes
{
    public const string Ledger = "ledger";

    public const string Accounts = "accounts";

    /// <summary>In the container: a folder for each volume.</summary>
    public const string Folder = "/data";

    private static readonly string[] s_names = [Ledger, Accounts, "snapshots"];

    public static IEnumerable<string> Folders => s_names.Select(name => $"{Folder}/{name}");

    public static IReadOnlyList<string> Find(NodeSpec node) => [.. s_names.Where(node.Disks.ContainsKey)];

    public static JsonObject Volume(string name) =>
        new()
        {
            ["name"] = name,
            // Without the folder the pod waits, instead of filling the system disk.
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
