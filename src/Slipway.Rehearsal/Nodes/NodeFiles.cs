using Slipway.Core.Installers;
using Slipway.Rehearsal.Files;

namespace Slipway.Rehearsal.Nodes;

/// <summary>The files that a rehearsed node serves through the Read API, and the kernel settings they are based on.</summary>
internal static class NodeFiles
{
    /// <summary>
    /// Lists Talos' default kernel parameters and those from the config. Each resource id is <c>proc.sys.</c> or <c>sys.</c> followed by
    /// the key.
    /// </summary>
    public static IEnumerable<(string Id, string Value, string Default)> KernelParams(RehearsedNode node)
    {
        var sysctls = TalosKernel.Sysctls(node.Traits.Version);
        foreach (var (key, value) in node.Active?.Sysctls ?? new Dictionary<string, string>())
        {
            sysctls[key] = value;
        }

        return sysctls
            .Select(pair => ("proc.sys." + pair.Key, pair.Value, TalosKernel.Default(pair.Key) ?? ProcFiles.Default(pair.Key) ?? ""))
            .Concat((node.Active?.Sysfs ?? new Dictionary<string, string>()).Select(pair => ("sys." + pair.Key, pair.Value, "")));
    }

    /// <summary>
    /// Builds the kernel command line from Talos' default arguments, then the boot entry's, then the firmware's. Default and boot entry
    /// arguments with the same name are placed next to each other (siderolabs/go-procfs).
    /// </summary>
    public static string Cmdline(RehearsedNode node)
    {
        var arguments = TalosKernel
            .Arguments(node.Traits.Version)
            .Concat(NodeImage.PlatformIn(node.Booted.Image ?? "") is { } platform ? [$"talos.platform={platform}"] : [])
            .Concat(node.Booted.Arguments)
            .GroupBy(argument => argument.Split('=')[0])
            .SelectMany(same => same.Key == "talos.platform" ? same.TakeLast(1) : same)
            .ToList();
        // Cloud platforms turn predictable NIC names off (Talos: KernelArgs of each platform).
        if (!arguments.Contains("talos.platform=metal") && !arguments.Exists(argument => argument.Split('=')[0] == "net.ifnames"))
        {
            arguments.Add("net.ifnames=0");
        }

        return string.Join(' ', arguments.Concat(node.Info.Hardware.FirmwareArguments));
    }

    public static string Platform(RehearsedNode node) => Cmdline(node).Split(' ')[0].Split('=')[1];

    /// <summary>Returns the file's content, or null if the file does not exist.</summary>
    public static string? Read(RehearsedNode node, string path) => NodeTree.Render(node, path).GetValueOrDefault(path);
}
