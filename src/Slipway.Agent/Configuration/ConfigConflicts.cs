using System.Text.Json;

namespace Slipway.Agent.Configuration;

/// <summary>Finds values that are valid individually but contradict each other.</summary>
internal static class ConfigConflicts
{
    public static void Report(AgentConfig config, ConfigValue root)
    {
        foreach (
            var (key, index, message) in SameInterfaceTwice(config)
                .Concat(OverlappingPorts(config))
                .Concat(BannedFriends(config))
                .Concat(GuardedButNeverDropped(config))
        )
        {
            // If the conflicting entry comes from a default list, it has no position in the file, so point at the root object.
            var place =
                root.Json.TryGetProperty(key, out var list) && list.ValueKind == JsonValueKind.Array && index < list.GetArrayLength()
                    ? list[index]
                    : root.Json;
            (root with { Json = place, Path = $"{key}[{index}]" }).Report(message);
        }
    }

    private static IEnumerable<(string Key, int Index, string Message)> SameInterfaceTwice(AgentConfig config) =>
        from entry in config.Interfaces.Index()
        where config.Interfaces.Take(entry.Index).Any(other => (other.Name, other.Mac) == (entry.Item.Name, entry.Item.Mac))
        select ("interfaces", entry.Index, $"{entry.Item.Name ?? entry.Item.Mac} is named twice");

    private static IEnumerable<(string Key, int Index, string Message)> OverlappingPorts(AgentConfig config) =>
        from entry in config.Ports.Index()
        let ports = entry.Item.Ports
        let other = config.Ports.Take(entry.Index).FirstOrDefault(other => other.Ports.Overlaps(ports) && other.Role != entry.Item.Role)
        where other is not null
        select ("ports", entry.Index, $"{ports} overlaps {other.Ports}, which has another role");

    private static IEnumerable<(string Key, int Index, string Message)> BannedFriends(AgentConfig config) =>
        from entry in config.Banned.Index()
        from friend in config
            .Operators.Concat(config.ClusterNodes)
            .Where(friend => friend.Contains(entry.Item.BaseAddress) && friend.PrefixLength <= entry.Item.PrefixLength)
            .Take(1)
        select ("banned", entry.Index, $"{entry.Item} lies within {friend}, which is an operator's or a node's and cannot be banned");

    private static IEnumerable<(string Key, int Index, string Message)> GuardedButNeverDropped(AgentConfig config) =>
        from entry in config.Ports.Index()
        let guarded = entry.Item.Ports
        let safe = PortConfig.NeverDropped.Concat(config.NeverDrop).FirstOrDefault(safe => safe.Overlaps(guarded))
        where safe is not null
        select ("ports", entry.Index, $"{guarded} overlaps {safe}, which is never dropped");
}
