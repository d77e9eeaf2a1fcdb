using System.Net;
using System.Text.Json.Nodes;

namespace Slipway.Core.Policies;

/// <summary>
/// Builds the policies that always drop the denied source ranges on all nodes and pods. A deny rule overrides every allow rule, so the
/// addresses of operators, nodes and pods are excluded from the denied ranges here. Rate limits are left to the XDP filter, because Cilium
/// has none.
/// </summary>
internal static class DenyPolicies
{
    public static IEnumerable<Manifest> For(ClusterSpec spec)
    {
        var denied = Denied(spec).ToList();
        if (denied.Count == 0)
        {
            yield break;
        }

        yield return PolicyJson.ClusterPolicy("slipway-deny-nodes", Spec("nodeSelector", [], denied));
        yield return PolicyJson.ClusterPolicy("slipway-deny-pods", Spec("endpointSelector", [], denied));
    }

    /// <summary>Returns the ranges to deny, each with the protected ranges inside it as exceptions.</summary>
    public static IEnumerable<(string Cidr, IReadOnlyList<string> Except)> Denied(ClusterSpec spec)
    {
        var kept = Protected(spec).ToList();
        foreach (var text in spec.Policies.DenyCidrs)
        {
            if (Cidrs.TryParse(text, out var range) && !kept.Exists(keep => Cidrs.Contains(keep, range)))
            {
                yield return (
                    $"{range}",
                    [.. kept.Where(keep => Cidrs.Contains(range, keep)).Select(keep => $"{keep}").Distinct(StringComparer.Ordinal)]
                );
            }
        }
    }

    /// <summary>Lists the ranges to deny, with the protected ranges subtracted.</summary>
    public static IReadOnlyCollection<IPNetwork> ListDeniedRanges(ClusterSpec spec)
    {
        List<IPNetwork> kept = spec.Policies.DenyCidrs.Count == 0 ? [] : [.. Protected(spec)];
        return [.. Cidrs.ParseAll(spec.Policies.DenyCidrs).SelectMany(range => Cidrs.Without(range, kept)).Distinct()];
    }

    /// <summary>Returns the ranges that must never be denied: those of operators, nodes, pods, Services and the endpoint.</summary>
    public static IEnumerable<IPNetwork> Protected(ClusterSpec spec)
    {
        var texts = spec
            .Network.OperatorCidrs.Concat(spec.Network.PodCidrs)
            .Concat(spec.Network.ServiceCidrs)
            .Concat(NodeAddresses.Collect(spec.Nodes))
            .Append(Cidrs.Single(spec.Endpoint.Host.Trim('[', ']')) ?? "");
        foreach (var text in texts)
        {
            if (Cidrs.TryParse(text, out var range))
            {
                yield return range;
            }
        }
    }

    private static JsonObject Spec(string selector, JsonObject selected, List<(string Cidr, IReadOnlyList<string> Except)> denied) =>
        new()
        {
            ["description"] = "Source networks that are always dropped.",
            [selector] = selected,
            // Without this, the deny rules would enable default deny for every selected endpoint.
            ["enableDefaultDeny"] = new JsonObject { ["ingress"] = false, ["egress"] = false },
            ["ingressDeny"] = new JsonArray(
                new JsonObject { ["fromCIDRSet"] = PolicyJson.List(denied.Select(range => Set(range.Cidr, range.Except))) }
            ),
        };

    private static JsonObject Set(string cidr, IReadOnlyList<string> except)
    {
        var set = new JsonObject { ["cidr"] = cidr };
        if (except.Count > 0)
        {
            set["except"] = PolicyJson.Texts(except);
        }

        return set;
    }
}
