using System.Globalization;

namespace Slipway.Agent.Configuration;

/// <summary>The parsed configuration, or all errors found in the file.</summary>
/// <param name="Config">Null when there are findings.</param>
/// <param name="Warnings">Keys that a later release will refuse.</param>
internal sealed record ConfigResult(AgentConfig? Config, IReadOnlyList<Finding> Findings, IReadOnlyList<Finding> Warnings);

/// <summary>Reads and strictly validates the agent's configuration file. Reports all findings, not only the first.</summary>
internal static partial class ConfigReader
{
    private const int MaxCidrs = 4096;

    public static ConfigResult Read(ReadOnlyMemory<byte> json)
    {
        var file = new ConfigText(json);
        using var document = file.Parse();
        if (document is null)
        {
            return new ConfigResult(null, file.Findings, []);
        }

        var root = new ConfigValue(document.RootElement, "", file);
        var config = ConfigSection.Read(root, AgentConfig.Default, Config);
        if (file.Findings.Count == 0)
        {
            ConfigConflicts.Report(config, root);
        }

        return new ConfigResult(
            file.Findings.Count == 0 ? config : null,
            [.. file.Findings.OrderBy(finding => (finding.Line, finding.Column))],
            file.Warnings
        );
    }

    private static AgentConfig Config(ConfigSection section)
    {
        var defaults = AgentConfig.Default;
        if (section.Find("version") is { } version && version.Found != "1")
        {
            version.Refuse("1", "a newer Slipway wrote this file: upgrade the extension");
        }

        return new AgentConfig
        {
            Mode = section.Choice("mode", defaults.Mode),
            Interfaces = section.List<InterfaceConfig>("interfaces", 64, defaults.Interfaces, TryInterface),
            Ports = section.List<PortConfig>("ports", 256, defaults.Ports, TryPort),
            LearnPorts = section.Boolean("learnPorts") ?? defaults.LearnPorts,
            OwnAddresses = section.List("ownAddresses", 64, defaults.OwnAddresses, TryAddress),
            Operators = section.List("operators", MaxCidrs, defaults.Operators, TryNetwork),
            ClusterNodes = section.List("clusterNodes", MaxCidrs, defaults.ClusterNodes, TryNetwork),
            Known = section.List("known", MaxCidrs, defaults.Known, TryNetwork),
            Banned = section.List("banned", MaxCidrs, defaults.Banned, TryNetwork),
            NeverDrop = section.List<PortRange>("neverDrop", 64, defaults.NeverDrop, TryPorts),
            Limits = section.Object("limits", defaults.Limits, Limits),
            Stake = section.Object("stake", defaults.Stake, Stake),
            HeartbeatMinutes = section.Integer("heartbeatMinutes", defaults.HeartbeatMinutes, 1, 1440),
            SampleOneIn = section.Value("sampleOneIn", defaults.SampleOneIn, TrySampling),
            Metrics = section.Object("metrics", defaults.Metrics, Metrics),
            Audit = section.Object("audit", defaults.Audit, Audit),
            Affinity = section.Object("affinity", defaults.Affinity, Affinity),
            Quarantine = section.Object("quarantine", defaults.Quarantine, Quarantine, formerly: "exile"),
            Marks = section.Object("marks", defaults.Marks, Marks),
            OnExit = section.Choice("onExit", defaults.OnExit),
            Status = section.Object("status", defaults.Status, Status),
        };
    }

    private static bool TrySampling(ConfigValue value, out int result) =>
        (
            int.TryParse(value.Found, NumberStyles.None, CultureInfo.InvariantCulture, out result)
            && result <= 1 << 20
            && (result & (result - 1)) == 0
        ) || value.Refuse("0 or a power of two up to 1048576, such as 64");
}
