using System.ComponentModel;

namespace Slipway.Core.Filter;

/// <summary>The filter extension's name on a node, and where its agent writes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FilterExtension
{
    /// <summary>As the extension's manifest calls itself, and the service in it.</summary>
    public const string Name = "slipway-xdp";

    /// <summary>Version of the extension that comes with this Slipway. A test holds it equal to the manifest's and the agent's.</summary>
    public static string Version => "0.7.0";

    /// <summary>Talos' id of the service.</summary>
    public const string Service = $"ext-{Name}";

    /// <summary>
    /// Metrics port of its agent, for Prometheus: beside the ports of Cilium's agents, and likewise open to the cluster only.
    /// </summary>
    public const int MetricsPort = 9967;

    /// <summary>The agent's status, rewritten every few seconds; Read needs os:admin.</summary>
    public const string StatusFile = "/run/slipway/xdp/status.json";

    /// <summary>The agent's configuration, in its container.</summary>
    internal const string ConfigFile = "/usr/local/etc/slipway/xdp.json";

    /// <param name="version">As the extension's manifest has it, with or without a 'v'.</param>
    public static bool HasVersion(string version, ReleaseVersion wanted) =>
        ReleaseVersion.TryParse(version, out var found) && found == wanted;

    /// <summary>Whether a version is older than the one that comes with this Slipway.</summary>
    public static bool IsOutdated(string version) =>
        ReleaseVersion.TryParse(version, out var found) && found < ReleaseVersion.Parse(Version);

    /// <summary>Whether an extension as a spec names it (<c>vendor/name</c>) is this one.</summary>
    public static bool Is(string extension) => extension[(extension.IndexOf('/', StringComparison.Ordinal) + 1)..] == Name;
}
