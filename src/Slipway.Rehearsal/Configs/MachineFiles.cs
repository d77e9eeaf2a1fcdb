namespace Slipway.Rehearsal.Configs;

/// <summary>
/// Checks the machine.files entries, which a node writes at every boot (Talos: v1alpha1_sequencer_tasks.go, WriteUserFiles).
/// </summary>
internal static class MachineFiles
{
    /// <returns>Talos' error message if the boot fails; null if every file can be written.</returns>
    public static string? Problem(NodeConfig config) =>
        config
            .Main.ItemsAt("machine", "files")
            .Select(file => Problem(file.TextAt("path") ?? "", file.TextAt("op") ?? ""))
            .FirstOrDefault(problem => problem is not null);

    private static string? Problem(string path, string operation) =>
        operation switch
        {
            "append" or "overwrite" => null,
            "create" => path.TrimStart('/').StartsWith("var/", StringComparison.Ordinal)
            || path == "/etc/cri/conf.d/20-customization.part"
            || path.StartsWith("/etc/kubernetes/manifests/", StringComparison.Ordinal)
                ? null
                : $"create operation not allowed outside of /var: \"{path}\"",
            _ => $"unknown operation for file \"{path}\": \"{operation}\"",
        };
}
