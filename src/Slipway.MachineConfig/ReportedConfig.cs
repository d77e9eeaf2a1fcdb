using System.Text;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Yaml;

namespace Slipway.MachineConfig;

/// <summary>Checks a config that a machine reports before other code reads it, because the machine may be broken or malicious.</summary>
public static class ReportedConfig
{
    /// <summary>
    /// The maximum number of documents, about twenty times what a node with many links has. The limit keeps comparisons fast: 100,000
    /// documents would take a minute.
    /// </summary>
    private const int MaxDocuments = 2_000;

    /// <summary>
    /// The config size limit. A Talos API message is limited to 32 MiB, and a node's response contains the config twice: as protobuf and as
    /// YAML.
    /// </summary>
    private const int MaxMessageBytes = 15 * 1024 * 1024;

    private const int MaxValues = 100_000;

    private static readonly YamlLimits s_limits = new() { Nodes = MaxValues };

    /// <summary>Returns why the text is not a machine config or is too large; null when it is readable.</summary>
    public static string? Problem(string config)
    {
        var findings = new List<Diagnostic>();
        var roots = YamlText.Load("config", config, findings, s_limits);
        if (FindExcess(roots.Count) is { } excess)
        {
            return excess;
        }

        MachineConfigText.Parse("config", roots, findings);
        return findings is [var first, ..] ? $"line {first.Line}: {first.Message}" : null;
    }

    /// <summary>
    /// Returns the size limit that a config exceeds, or null. Check this before sending a config, because a node with an oversized config
    /// cannot be planned or rolled back. A short text cannot exceed a limit, so it is not parsed.
    /// </summary>
    internal static string? FindExcess(string config) =>
        config.Length > MaxMessageBytes / 4 && Encoding.UTF8.GetByteCount(config) > MaxMessageBytes
            ? $"more than {MaxMessageBytes / 1024 / 1024} MiB"
        : config.Length > 2 * MaxValues || config.AsSpan().Count("\n---") >= MaxDocuments ? Problem(config)
        : null;

    internal static string? FindExcess(int documents) => documents > MaxDocuments ? $"more than {MaxDocuments:N0} documents" : null;
}
