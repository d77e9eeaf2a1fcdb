using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Yaml;

namespace Slipway.MachineConfig;

/// <summary>Judges a config that a machine reports, before anybody else reads it: the machine may be broken, or lie.</summary>
public static class ReportedConfig
{
    /// <summary>
    /// Twenty times what a node with many links has. Each is compared by itself: 100,000 would keep an operator waiting for a minute.
    /// </summary>
    private const int MostDocuments = 2_000;

    private static readonly YamlLimits s_limits = new() { Nodes = 100_000 };

    /// <summary>Why the text is no machine config, or too large for one; null when it can be read.</summary>
    public static string? Problem(string config)
    {
        var findings = new List<Diagnostic>();
        var roots = YamlText.Load("config", config, findings, s_limits);
        if (roots.Count > MostDocuments)
        {
            return $"more than {MostDocuments:N0} documents";
        }

        MachineConfigText.Parse("config", roots, findings);
        return findings is [var first, ..] ? $"line {first.Line}: {first.Message}" : null;
    }
}
