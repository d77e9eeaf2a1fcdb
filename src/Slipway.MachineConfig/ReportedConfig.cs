using System.Text;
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
    private const int MaxDocuments = 2_000;

    /// <summary>A message of the Talos API has at most 32 MiB, and a node's answer has the config twice: as protobuf and as YAML.</summary>
    private const int MaxMessageBytes = 15 * 1024 * 1024;

    private const int MaxValues = 100_000;

    private static readonly YamlLimits s_limits = new() { Nodes = MaxValues };

    /// <summary>Why the text is no machine config, or too large for one; null when it can be read.</summary>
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
    /// The same for a config that is yet to be sent: a node that has it could not be planned for or rolled back. Usual configs are too
    /// short to pass a limit, and are not parsed again: a value takes at least two characters.
    /// </summary>
    internal static string? FindExcess(string config) =>
        config.Length > MaxMessageBytes / 4 && Encoding.UTF8.GetByteCount(config) > MaxMessageBytes
            ? $"more than {MaxMessageBytes / 1024 / 1024} MiB"
        : config.Length > 2 * MaxValues || config.AsSpan().Count("\n---") >= MaxDocuments ? Problem(config)
        : null;

    internal static string? FindExcess(int documents) => documents > MaxDocuments ? $"more than {MaxDocuments:N0} documents" : null;
}
