using System.Text;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Yaml;

namespace Slipway.MachineConfig;

/// <summary>Checks a config that a machine reports before other code reads it, because the machine may be broken or malicious.</summary>
public static class ReportedConfig
{
    /// <summary>
    /// The document limit: twenty times the count of a node with many links. Documents are compared one by one, so 100,000 would take a
    /// minute.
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
    /// Checks the size limits before a config is sent, because a node with an oversized config could not be planned or rolled back. Typical
    /// configs are too short to exceed a limit (a value takes at least two characters) and are not parsed again.
    /// </summary>
    internal static string? FindExcess(string config) =>
        config.Length > MaxMessageBytes / 4 && Encoding.UTF8.GetByteCount(config) > MaxMessageBytes
            ? $"more than {MaxMessageBytes / 1024 / 1024} MiB"
        : config.Length > 2 * MaxValues || config.AsSpan().Count("\n---") >= MaxDocuments ? Problem(config)
        : null;

    internal static string? FindExcess(int documents) => documents > MaxDocuments ? $"more than {MaxDocuments:N0} documents" : null;
}
