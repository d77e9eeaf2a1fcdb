using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Slipway.Core.Policies.Simulation;

/// <summary>
/// Matches a rule against the peer of a connection. The result is null if the policy alone cannot decide: for Services, cloud provider
/// groups, CIDR groups, and the addresses of DNS names.
/// </summary>
internal static class PeerMatch
{
    /// <param name="ns">The policy's namespace.</param>
    /// <param name="subject">The endpoint that the policy selects.</param>
    public static bool? Matches(JsonObject rule, string ns, bool ingress, NetworkEnd subject, NetworkEnd peer)
    {
        var fields = ingress ? PolicyFields.IngressPeers : PolicyFields.EgressPeers;
        var named = fields.Where(field => rule[field] is JsonArray).ToList();
        // A rule with only ports matches every peer. A rule with neither ports nor peers matches none, which is how a policy denies all
        // traffic.
        return named.Count == 0
            ? rule["toPorts"] is JsonArray { Count: > 0 }
            : Any(named.SelectMany(field => (JsonArray)rule[field]!, (field, item) => Matches(field, item, ns, subject, peer)));
    }

    /// <summary>A three-valued OR: true if any value is true, otherwise null if any value is null, otherwise false.</summary>
    public static bool? Any(IEnumerable<bool?> answers)
    {
        bool? any = false;
        foreach (var answer in answers)
        {
            if (answer == true)
            {
                return true;
            }

            if (answer is null)
            {
                any = null;
            }
        }

        return any;
    }

    private static bool? Matches(string field, JsonNode? item, string ns, NetworkEnd subject, NetworkEnd peer) =>
        field[(field.StartsWith("from", StringComparison.Ordinal) ? 4 : 2)..] switch
        {
            "Endpoints" => LabelMatch.SelectsPeer(item, ns, subject, peer),
            "Entities" => Entity($"{item}", subject, peer),
            "CIDR" => peer.IsInRanges ? Range($"{item}", peer) : false,
            "CIDRSet" => peer.IsInRanges ? Set(item as JsonObject, peer) : false,
            "FQDNs" => peer.Kind != EndKind.Outside || peer.UnlistedAddress is not null ? false
            : peer.DnsName is { } name ? MatchesName(item as JsonObject, name)
            : null,
            "Nodes" => peer.Kind == EndKind.Node ? null : false,
            _ => null,
        };

    private static bool? Entity(string entity, NetworkEnd subject, NetworkEnd peer) =>
        entity switch
        {
            "all" => true,
            "world" => peer.Kind == EndKind.Outside,
            // These entities exist only in dual-stack clusters.
            "world-ipv4" or "world-ipv6" => peer.Kind == EndKind.Outside ? null : false,
            "cluster" => peer.Kind != EndKind.Outside,
            "host" => peer.Kind == EndKind.Node && peer.On == subject.On,
            "remote-node" => peer.Kind == EndKind.Node && peer.On != subject.On,
            "kube-apiserver" => peer.HasKubernetesApi,
            "health" => peer.Kind == EndKind.Health,
            _ => false,
        };

    private static bool? Range(string range, NetworkEnd peer) =>
        !Cidrs.TryParse(range, out var network) ? false
        : peer.Address is { } address ? network.Contains(address)
        : network.PrefixLength == 0 ? true
        : null;

    private static bool? Set(JsonObject? set, NetworkEnd peer)
    {
        if (set?["cidr"] is not { } cidr)
        {
            return null;
        }

        var inside = Range($"{cidr}", peer);
        return inside == false
            ? false
            : Any((set["except"] as JsonArray ?? []).Select(except => Range($"{except}", peer))) switch
            {
                true => false,
                false => inside,
                null => null,
            };
    }

    /// <summary>Cilium's '*' matches one label or a part of it; a pattern that is only '*' matches all names.</summary>
    public static bool? MatchesName(JsonObject? selector, string name)
    {
        var pattern = $"{selector?["matchName"] ?? selector?["matchPattern"]}".TrimEnd('.');
        if (pattern.Contains("**", StringComparison.Ordinal))
        {
            // '**' matches one label before Cilium 1.19, and any number of labels since.
            return null;
        }

        return pattern == "*"
            || Regex.IsMatch(
                name.TrimEnd('.'),
                $@"\A{Regex.Escape(pattern).Replace(@"\*", "[-a-zA-Z0-9_]*", StringComparison.Ordinal)}\z",
                RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.NonBacktracking
            );
    }
}
