using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace Slipway.Core.Evidence.Answers;

/// <summary>
/// The settings that an agent started with. An init container copies them from the ConfigMap into one file each, so later changes to the
/// ConfigMap do not appear in the files (Cilium: pkg/option/resolver).
/// </summary>
/// <param name="Checksums">
/// The SHA-256 of each value, by setting name. Values are hashed because they may be secret or span several lines.
/// </param>
internal sealed record AgentSettings(IReadOnlyDictionary<string, string> Checksums)
{
    public const string ScriptName = "slipway-settings";

    public const string Folder = "/tmp/cilium/config-map/..data";

    public static IReadOnlyList<string> Command(string folder) => ["bash", "-c", """cd "$1" && sha256sum -- *""", ScriptName, folder];

    /// <returns>Null when the text has no checksum.</returns>
    public static AgentSettings? Read(string text)
    {
        var lines = text.Split('\n').Select(line => line.Split("  ")).Where(words => words is [{ Length: 64 }, _]).ToList();
        return lines.Count > 0 ? new(lines.DistinctBy(words => words[1]).ToDictionary(words => words[1], words => words[0])) : null;
    }
}

/// <summary>The settings that an agent would get if it restarted now.</summary>
/// <param name="Overridden">The names of the settings that a CiliumNodeConfig overrides on some nodes.</param>
internal sealed record WantedSettings(JsonObject Data, IReadOnlyList<string> Overridden)
{
    public static WantedSettings? Read(JsonObject? configMap, IEnumerable<Manifest> nodeConfigs)
    {
        var overrides = nodeConfigs.SelectMany(config => config.Content["spec"]?["defaults"] as JsonObject ?? []);
        return configMap?["data"] is JsonObject data ? new(data, [.. overrides.Select(setting => setting.Key)]) : null;
    }

    /// <summary>Names the settings that were added, changed or removed since the agent started.</summary>
    public IReadOnlyList<string> FindDifferences(AgentSettings agent) =>
        [
            .. Data.Select(setting => setting.Key)
                .Union(agent.Checksums.Keys)
                .Except(Overridden)
                // The init container uses these keys to record where the settings came from.
                .Where(name => !name.StartsWith("config-sources", StringComparison.Ordinal))
                .Where(name => Checksum(name) != agent.Checksums.GetValueOrDefault(name)),
        ];

    private string? Checksum(string name) =>
        Data.ContainsKey(name) ? Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Data[name]}"))) : null;
}
