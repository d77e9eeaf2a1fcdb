using System.Text.Json.Nodes;

namespace Slipway.Core.Policies.Simulation;

/// <summary>Traffic that a policy change allows or blocks, for peers named in the spec or the old policies.</summary>
internal static class TrafficChanges
{
    /// <summary>More would hide the first ones; 'slipway policy simulate' shows all.</summary>
    private const int Max = 6;

    /// <summary>Names that no policy has.</summary>
    private const string Others = "all others";

    /// <param name="audit">True when packets pass all the same, before the change or after it: then only DNS names are told.</param>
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
            return [.. Names(spec, [.. before, .. after], was, will)];
        }

        var ends = TrafficTable.Protected(spec, will);
        var forgotten = Named(before).ExceptBy(Named(after).Select(peer => peer.Name), peer => peer.Name).Take(Max).ToList();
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
            .. Names(spec, [.. before, .. after], was, will),
            .. changes.Take(Max),
            .. changes.Count > Max ? [$"and {changes.Count - Max} more such changes"] : (string[])[],
        ];

        IEnumerable<TrafficRow> Rows(PolicySimulation policies) =>
            [
                .. TrafficTable.Build(spec, policies, [], ends, []),
                .. forgotten.Count > 0 ? TrafficTable.Build(spec, policies, forgotten, ends, []) : [],
            ];
    }

    /// <summary>DNS names that Jupiter's pods can reach no more, or from now on.</summary>
    private static IEnumerable<string> Names(ClusterSpec spec, IEnumerable<Manifest> policies, PolicySimulation was, PolicySimulation will)
    {
        var pod = ClusterEnds.JupiterPod(spec);
        var patterns = policies
            .SelectMany(policy => PolicyRules.Specs(policy.Content))
            .SelectMany(entry => PolicyRules.Items(entry.Spec["egress"]))
            .SelectMany(rule => PolicyRules.Items(rule.Item["toFQDNs"]))
            .Select(name => $"{name.Item["matchName"] ?? name.Item["matchPattern"]}")
            .Where(pattern => pattern != "*")
            .Append(Others)
            .ToHashSet(StringComparer.Ordinal);
        var closed = patterns.Where(pattern => Reaches(was, pattern) && !Reaches(will, pattern)).ToHashSet(StringComparer.Ordinal);
        if (closed.Contains(Others))
        {
            var open = patterns.Where(pattern => Reaches(will, pattern)).ToHashSet(StringComparer.Ordinal);
            yield return $"closes names to {pod.Name}: all but {ShortList.Names(["those of the cluster", .. Shown(open)], Max)}";
        }
        else if (closed.Count > 0)
        {
            yield return $"closes names to {pod.Name}: {ShortList.Names(Shown(closed), Max)}";
        }

        var opened = patterns.Where(pattern => !Reaches(was, pattern) && Reaches(will, pattern)).ToHashSet(StringComparer.Ordinal);
        if (opened.Count > 0)
        {
            yield return $"opens names to {pod.Name}: {ShortList.Names(Shown(opened), Max)}";
        }

        // Slipway writes *.*.solana.com beside *.solana.com, and people mean one thing by both.
        static IReadOnlyList<string> Shown(IReadOnlySet<string> names) =>
            [
                .. names
                    .Where(name => !name.StartsWith("*.*.", StringComparison.Ordinal) || !names.Contains(name[2..]))
                    .Order(StringComparer.Ordinal),
            ];

        bool Reaches(PolicySimulation rules, string pattern)
        {
            var name = pattern == Others ? "unnamed.invalid" : pattern.Replace('*', 'x');
            return rules.AllowsLookup(pod, name) && rules.Judge(pod, NetworkEnd.Outside(name), 443).GetsThrough;
        }
    }

    /// <summary>Pods and networks that policies let in by name.</summary>
    private static IEnumerable<NetworkEnd> Named(IEnumerable<Manifest> policies)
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
