using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Slipway.Core.Policies.Simulation;

/// <summary>
/// Whether a rule means the other end of a connection. Null when the policy alone does not tell: services, cloud groups, groups of CIDRs,
/// and the addresses of DNS names.
/// </summary>
internal static class PeerMatch
{
    /// <param name="ns">The policy's namespace.</param>
    /// <param name="subject">The end that the policy selects.</param>
    public static bool? Matches(JsonObject rule, string ns, bool ingress, NetworkEnd subject, NetworkEnd peer)
    {
        var fields = ingress ? PolicyFields.IngressPeers : PolicyFields.EgressPeers;
        var named = fields.Where(field => rule[field] is JsonArray).ToList();
        // Only ports: everybody. Neither ports nor peers: nobody, which is how a policy closes a pod.
        return named.Count == 0
            ? rule["toPorts"] is JsonArray { Count: > 0 }
            : Any(named.SelectMany(field => (JsonArray)rule[field]!, (field, item) => Matches(field, item, ns, subject, peer)));
    }

    /// <summary>True when one is; else null when one may be.</summary>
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
            // Known to clusters with both families alone.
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
            // One label before Cilium 1.19, any number since.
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
