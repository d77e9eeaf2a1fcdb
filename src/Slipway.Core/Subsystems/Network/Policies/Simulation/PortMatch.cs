using System.Globalization;
using System.Text.Json.Nodes;

namespace Slipway.Core.Policies.Simulation;

/// <summary>Matches a rule against a port. The result is null for a named port, which only the pod can resolve.</summary>
/// <remarks>
/// An ingress rule resolves a named port against the ports of the selected endpoint (Cilium: pkg/policy/l4.go). A node has no named ports.
/// </remarks>
internal static class PortMatch
{
    public static readonly PortRange All = new(1, 65535);

    /// <param name="areNamesKnown">False if the port belongs to a node that the policy selects, where a named port never matches.</param>
    public static bool? Matches(JsonObject rule, int port, Transport transport, bool areNamesKnown)
    {
        if (rule["toPorts"] is not JsonArray { Count: > 0 } entries)
        {
            // A rule without ports matches all ports, unless it is an ICMP rule.
            return rule["icmps"] is not JsonArray { Count: > 0 };
        }

        var matches = PolicyRules
            .Items(entries)
            .SelectMany(entry => PolicyRules.Items(entry.Item["ports"]))
            .Select(item => Matches(item.Item["port"], item.Item["endPort"], $"{item.Item["protocol"]}", port, transport));
        return PeerMatch.Any(matches.Select(match => match is null && !areNamesKnown ? false : match));
    }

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

    /// <summary>Parses a rule's ports; null for a named port. Port 0 means all, and Cilium ignores an endPort below the port.</summary>
    public static PortRange? Range(JsonNode? first, JsonNode? last)
    {
        if (!int.TryParse($"{first}", NumberStyles.None, CultureInfo.InvariantCulture, out var low))
        {
            return null;
        }

        if (low == 0)
        {
            return All;
        }

        var hasEnd = int.TryParse($"{last}", NumberStyles.None, CultureInfo.InvariantCulture, out var high);
        return new PortRange(low, hasEnd ? Math.Max(low, high) : low);
    }
}
