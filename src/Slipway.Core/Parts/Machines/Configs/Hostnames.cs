using Slipway.Core.Configs.Rendering;
using Slipway.Core.Refusals;

namespace Slipway.Core.Configs;

/// <summary>Hostnames that Talos makes up or gets by DHCP, and the names of nodes that follow from hostnames.</summary>
internal static class Hostnames
{
    /// <summary>The part before the first dot, as Kubernetes can take it (Talos: controllers/k8s/internal/nodename).</summary>
    public static string NodeName(string hostname) =>
        string.Concat(hostname.Split('.')[0].ToLowerInvariant().Replace('_', '-').Where(c => char.IsAsciiLetterOrDigit(c) || c == '-'))
            .Trim('-');

    /// <summary>The config with a fixed hostname; null when it cannot be patched.</summary>
    public static Sensitive? Fix(string config, string hostname, ReleaseVersion talos)
    {
        var read = new BaseConfig(talos, MachineConfigText.Parse("config", config, new List<Diagnostic>()));
        var patches = NodePatches.Hostname(read, hostname).Select(patch => new PatchSource("hostname", ConfigWriter.Write(patch)));
        return ConfigPatcher.Apply("config", config, [.. patches], talos).Config;
    }

    /// <summary>True when the wanted config only writes down the name that the node has by itself.</summary>
    public static bool IsOnlyFixed(NodeObservation seen, string live, string wanted) =>
        seen is { Hostname: { } own, Talos: { } talos }
        && RunningSettings.Read(live, talos).Hostname is null
        && Fix(live, NodeName(own), talos) is { } named
        && ConfigDiff.Between(named.Reveal(), wanted).Count == 0;
}
