using System.ComponentModel;

namespace Slipway.Core.Filter;

/// <summary>The names, version and paths of the XDP filter's system extension on a node.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FilterExtension
{
    /// <summary>The name of the extension in its manifest, and of its service.</summary>
    public const string Name = "slipway-xdp";

    /// <summary>
    /// The extension version that comes with this Slipway release. A test checks that it matches the manifest and the agent.
    /// </summary>
    public static string Version => "0.8.0";

    /// <summary>Talos' id of the service.</summary>
    public const string Service = $"ext-{Name}";

    /// <summary>
    /// The agent's Prometheus metrics port. It is next to the ports of Cilium's agents, and is likewise open only to the cluster.
    /// </summary>
    public const int MetricsPort = 9967;

    /// <summary>The agent's status file, rewritten every few seconds. Reading it through the Talos API requires os:admin.</summary>
    public const string StatusFile = "/run/slipway/xdp/status.json";

    /// <summary>The agent's configuration, in its container.</summary>
    internal const string ConfigFile = "/usr/local/etc/slipway/xdp.json";

    /// <param name="version">The version in the extension's manifest, with or without a 'v'.</param>
    public static bool HasVersion(string version, ReleaseVersion wanted) =>
        ReleaseVersion.TryParse(version, out var found) && found == wanted;

    /// <summary>Whether a version is older than the one that comes with this Slipway.</summary>
    public static bool IsOutdated(string version) =>
        ReleaseVersion.TryParse(version, out var found) && found < ReleaseVersion.Parse(Version);

    /// <summary>True if an extension name in the spec (<c>vendor/name</c>) refers to the XDP filter.</summary>
    public static bool Is(string extension) => extension[(extension.IndexOf('/', StringComparison.Ordinal) + 1)..] == Name;
}
