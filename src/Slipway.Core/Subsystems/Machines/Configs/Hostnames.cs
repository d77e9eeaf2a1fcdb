using Slipway.Core.Configs.Rendering;
using Slipway.Core.Refusals;

namespace Slipway.Core.Configs;

/// <summary>Handles hostnames that Talos generates or gets from DHCP, and the node names derived from them.</summary>
internal static class Hostnames
{
    /// <summary>
    /// Converts a hostname to a Kubernetes node name: the part before the first dot, normalized (Talos: controllers/k8s/internal/nodename).
    /// </summary>
    public static string NodeName(string hostname) =>
        string.Concat(hostname.Split('.')[0].ToLowerInvariant().Replace('_', '-').Where(c => char.IsAsciiLetterOrDigit(c) || c == '-'))
            .Trim('-');

    /// <summary>Returns the config with a static hostname; null if it cannot be patched.</summary>
    public static Sensitive? Fix(string config, string hostname, ReleaseVersion talos)
    {
        var read = new BaseConfig(talos, MachineConfigText.ReadShared(config));
        var patches = NodePatches.Hostname(read, hostname).Select(patch => new PatchSource("hostname", ConfigWriter.Write(patch)));
        return ConfigPatcher.Apply("config", config, [.. patches], talos).Config;
    }

    /// <summary>True if the wanted config only makes the node's current automatic hostname static.</summary>
    public static bool IsOnlyFixed(NodeObservation seen, string live, string wanted) =>
        seen is { Hostname: { } own, Talos: { } talos }
        && RunningSettings.Read(live, talos).Hostname is null
        && Fix(live, NodeName(own), talos) is { } named
        && ConfigDiff.Between(named.Reveal(), wanted).Count == 0;
}
