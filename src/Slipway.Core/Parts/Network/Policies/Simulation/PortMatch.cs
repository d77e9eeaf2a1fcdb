using System.Globalization;
using System.Text.Json.Nodes;

namespace Slipway.Core.Policies.Simulation;

/// <summary>Whether a rule means a port. Null for the name of a container's port, which only the pod knows.</summary>
/// <remarks>Ingress looks names up in the ports of the selected endpoint (Cilium: pkg/policy/l4.go); a node has none.</remarks>
internal static class PortMatch
{
    public static readonly PortRange All = new(1, 65535);

    /// <param name="areNamesKnown">False where the port is that of a node which the policy selects.</param>
    public static bool? Matches(JsonObject rule, int port, Transport transport, bool areNamesKnown) =>
        rule["toPorts"] is JsonArray { Count: > 0 } entries
            ? PeerMatch.Any(
                PolicyRules
                    .Items(entries)
                    .SelectMany(entry => PolicyRules.Items(entry.Item["ports"]))
                    .Select(item => Matches(item.Item["port"], item.Item["endPort"], $"{item.Item["protocol"]}", port, transport))
                    .Select(match => match is null && !areNamesKnown ? false : match)
            )
            // A rule on ICMP alone means no port.
            : rule["icmps"] is not JsonArray { Count: > 0 };

    private static bool? Matches(JsonNode? first, JsonNode? last, string protocol, int port, Transport transport)
    {
        if (protocol is not ("" or "ANY") && !protocol.Equals($"{transport}", StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        return first is null ? true
            : Range(first, last) is { } range ? port >= range.First && port <= range.Last
            : null;
    }

    /// <summary>The ports of a rule; null for a name. 0 means all, and Cilium takes an end that is lower than the port for none.</summary>
    public static PortRange? Range(JsonNode? first, JsonNode? last) =>
        !int.TryParse($"{first}", NumberStyles.None, CultureInfo.InvariantCulture, out var low) ? null
        : low == 0 ? All
        : int.TryParse($"{last}", NumberStyles.None, CultureInfo.InvariantCulture, out var high) ? new PortRange(low, Math.Max(low, high))
        : new PortRange(low, low);
}
