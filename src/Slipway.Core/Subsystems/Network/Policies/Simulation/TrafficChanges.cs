using System.Text.Json.Nodes;

namespace Slipway.Core.Policies.Simulation;

/// <summary>Traffic that a policy change allows or blocks, for peers named in the spec or the old policies.</summary>
internal static class TrafficChanges
{
    /// <summary>
    /// The maximum number of changes to list, which keeps the plan readable. 'slipway policy simulate' shows all traffic.
    /// </summary>
    private const int MaxListed = 6;

    /// <summary>Represents all DNS names that no policy lists.</summary>
    private const string UnlistedName = "unnamed.invalid";

    /// <param name="audit">True if Cilium is in audit mode before or after the change. Only DNS names are reported then.</param>
    /// <returns>Such as <c>closes RPC 8899-8900/tcp of val-1 to operators 192.0.2.0/24</c>.</returns>
    public static IReadOnlyList<string> Find(
        ClusterSpec spec,
        IReadOnlyList<Manifest> before,
        IReadOnlyList<Manifest> after,
        bool audit = false
    )
    {
        var was = new PolicySimulation(before, audit);
        var will = new PolicySimulation(after, audit);
        if (audit)
        {
            return [.. DescribeDnsChanges(spec, [.. before, .. after], was, will)];
        }

        var ends = TrafficTable.Protected(spec, will);
        var removedPeers = ListAllowedPeers(before)
            .ExceptBy(ListAllowedPeers(after).Select(peer => peer.Name), peer => peer.Name)
            .Take(MaxListed)
            .ToList();
        var changes = Rows(was)
            .Zip(Rows(will))
            .Where(pair => pair.First.Verdict.GetsThrough != pair.Second.Verdict.GetsThrough)
            .Select(pair => pair.Second)
            .GroupBy(row => (row.Verdict.GetsThrough, row.To, row.From))
            .Select(group =>
            {
                var ports = string.Join(", ", group.Select(row => row.Port.Subject));
                return $"{(group.Key.GetsThrough ? "opens" : "closes")} {ports} of {group.Key.To} to {group.Key.From}";
            })
            .ToList();
        return
        [
            .. DescribeDnsChanges(spec, [.. before, .. after], was, will),
            .. changes.Take(MaxListed),
            .. changes.Count > MaxListed ? [$"and {changes.Count - MaxListed} more such changes"] : (string[])[],
        ];

        IEnumerable<TrafficRow> Rows(PolicySimulation policies) =>
            [
                .. TrafficTable.Build(spec, policies, [], ends, []),
                .. removedPeers.Count > 0 ? TrafficTable.Build(spec, policies, removedPeers, ends, []) : [],
            ];
    }

    /// <summary>Describes the DNS names that become reachable or unreachable for Jupiter's pods.</summary>
    private static IEnumerable<string> DescribeDnsChanges(
        ClusterSpec spec,
        IEnumerable<Manifest> policies,
        PolicySimulation was,
        PolicySimulation will
    )
    {
        var pod = ClusterEnds.JupiterPod(spec);
        var patterns = policies
            .SelectMany(policy => PolicyRules.Specs(policy.Content))
            .SelectMany(entry => PolicyRules.Items(entry.Spec["egress"]))
            .SelectMany(rule => PolicyRules.Items(rule.Item["toFQDNs"]))
            .Select(name => $"{name.Item["matchName"] ?? name.Item["matchPattern"]}")
            .Where(pattern => pattern != "*")
            .ToHashSet(StringComparer.Ordinal);
        var closed = patterns.Where(IsClosed).ToHashSet(StringComparer.Ordinal);
        if (IsClosed(UnlistedName))
        {
            var open = patterns.Where(pattern => Reaches(will, pattern)).ToHashSet(StringComparer.Ordinal);
            yield return $"blocks {pod.Name} from reaching all DNS names except: "
                + ShortList.Names(["cluster-internal names", .. Shown(open)], MaxListed);
        }
        else if (closed.Count > 0)
        {
            yield return $"blocks {pod.Name} from reaching these DNS names: {ShortList.Names(Shown(closed), MaxListed)}";
        }

        var opened = patterns.Where(IsOpened).ToHashSet(StringComparer.Ordinal);
        if (IsOpened(UnlistedName))
        {
            opened.Add("all others");
        }

        if (opened.Count > 0)
        {
            yield return $"allows {pod.Name} to reach more DNS names: {ShortList.Names(Shown(opened), MaxListed)}";
        }

        // Slipway adds *.*.solana.com for each *.solana.com, so show only the latter.
        static IReadOnlyList<string> Shown(IReadOnlySet<string> names) =>
            [
                .. names
                    .Where(name => !name.StartsWith("*.*.", StringComparison.Ordinal) || !names.Contains(name[2..]))
                    .Order(StringComparer.Ordinal),
            ];

        bool IsClosed(string pattern) => Reaches(was, pattern) && !Reaches(will, pattern);

        bool IsOpened(string pattern) => !Reaches(was, pattern) && Reaches(will, pattern);

        bool Reaches(PolicySimulation rules, string pattern)
        {
            var name = pattern.Replace('*', 'x');
            return rules.AllowsLookup(pod, name) && rules.Judge(pod, NetworkEnd.Outside(name), 443).GetsThrough;
        }
    }

    /// <summary>Lists the pods and networks that ingress rules allow explicitly.</summary>
    private static IEnumerable<NetworkEnd> ListAllowedPeers(IEnumerable<Manifest> policies)
    {
        foreach (
            var (rule, _) in policies
                .SelectMany(policy => PolicyRules.Specs(policy.Content))
                .SelectMany(entry => PolicyRules.Items(entry.Spec["ingress"]))
        )
        {
            foreach (var (selector, _) in PolicyRules.Items(rule["fromEndpoints"]))
            {
                var labels = (selector["matchLabels"] as JsonObject ?? []).ToDictionary(label => label.Key, label => $"{label.Value}");
                if (labels.Remove(PolicyJson.NamespaceLabel, out var ns))
                {
                    yield return NetworkEnd.Pod(
                        ns,
                        labels.ToDictionary(label => label.Key.Replace("k8s:", "", StringComparison.Ordinal), label => label.Value)
                    );
                }
            }

            foreach (var range in rule["fromCIDR"] as JsonArray ?? [])
            {
                if (Cidrs.TryParse($"{range}", out var network))
                {
                    yield return NetworkEnd.Outside(network.BaseAddress) with
                    {
                        Name = $"{network}",
                    };
                }
            }
        }
    }
}
