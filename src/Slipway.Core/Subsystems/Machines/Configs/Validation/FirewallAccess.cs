using Slipway.Core.Cilium;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>Sources that Talos' firewall allows, according to a node's fully patched config.</summary>
internal sealed class FirewallAccess(IReadOnlyList<FirewallOpening> openings)
{
    public const string Ended = "Talos' firewall admits anyone again; only Cilium's policies may still drop connections to the node";

    private const int MaxNamed = 4;

    private static readonly string[] s_everybody = ["0.0.0.0/0", "::/0"];

    /// <summary>Reads the firewall from the node's desired config; null if it does not block new connections by default.</summary>
    public static FirewallAccess? Read(DesiredState desired, NodeSpec node) =>
        desired.Configs.TryGetValue(node.Name, out var config) ? Read(desired.Spec, config.Reveal()) : null;

    /// <summary>Reads the firewall from a config; null if it does not block new connections by default.</summary>
    public static FirewallAccess? Read(ClusterSpec spec, string config)
    {
        // Avoid parsing: most configs have no firewall, and a cluster may have 500 configs.
        if (!config.Contains("NetworkDefaultActionConfig", StringComparison.Ordinal))
        {
            return null;
        }

        var findings = new List<Diagnostic>();
        var context = new ValidationContext("config", MachineConfigText.Parse("config", config, findings), spec.Talos, findings);
        return context.Values("NetworkDefaultActionConfig").LastOrDefault()?["ingress"].Is("block") == true
            ? new FirewallAccess([.. context.Values("NetworkRuleConfig").Select(FirewallOpening.Read)])
            : null;
    }

    public static bool IsChangedBy(ConfigChange change) => change.DocumentKind is "NetworkDefaultActionConfig" or "NetworkRuleConfig";

    /// <param name="change">A change whose resulting config has no firewall.</param>
    public static bool IsEndedBy(ConfigChange change) => change.DocumentKind == "NetworkDefaultActionConfig";

    /// <summary>True if every address in the range may connect to all of the ports.</summary>
    /// <param name="protocol"><c>tcp</c> or <c>udp</c>, case-insensitive.</param>
    public bool Admits(string range, string protocol, PortRange ports)
    {
        var open = openings
            .Where(opening => protocol.Equals(opening.Protocol, StringComparison.OrdinalIgnoreCase) && opening.Admits(range))
            .SelectMany(opening => opening.Ports)
            .Order();
        var next = ports.First;
        foreach (var (from, to) in open.TakeWhile(opening => opening.From <= next))
        {
            next = Math.Max(next, to + 1);
        }

        return next > ports.Last;
    }

    /// <returns>A heading, then one line for each group of sources, such as <c>  everybody: 8000-10000/udp, 8000-8002/tcp</c>.</returns>
    public IReadOnlyList<string> Describe(ClusterSpec spec) =>
        [
            "Talos' firewall, which is active as soon as the node boots, accepts new connections only from:",
            .. ListRules(spec, openings).Select(rule => $"  {rule}"),
        ];

    /// <summary>Describes the sources and ports that this firewall adds to the previous one, and those that it removes.</summary>
    /// <returns>No lines if both admit the same.</returns>
    public IReadOnlyList<string> DescribeChangeFrom(FirewallAccess previous, ClusterSpec spec) =>
        [
            .. ListRules(spec, previous.ListMissingIn(this)).Select(rule => $"removes the firewall rule for {rule}"),
            .. ListRules(spec, ListMissingIn(previous)).Select(rule => $"adds a firewall rule for {rule}"),
        ];

    /// <summary>Lists each port range with the sources for which the other firewall has no such rule.</summary>
    private IEnumerable<FirewallOpening> ListMissingIn(FirewallAccess other) =>
        from opening in openings
        from range in opening.Ports
        let subnets = opening.Subnets.Except(other.ListSources(opening, range)).ToHashSet()
        where subnets.Count > 0
        select opening with
        {
            Ports = [range],
            Subnets = subnets,
        };

    /// <summary>Lists the sources of the rules that have this port range, and the same protocol and exceptions as the given rule.</summary>
    private IEnumerable<string> ListSources(FirewallOpening like, (int From, int To) range) =>
        openings
            .Where(opening => opening.Protocol == like.Protocol && opening.Ports.Contains(range) && opening.Except.SetEquals(like.Except))
            .SelectMany(opening => opening.Subnets);

    private static IEnumerable<string> ListRules(ClusterSpec spec, IEnumerable<FirewallOpening> rules) =>
        rules
            .GroupBy(opening => Name(spec, opening), StringComparer.Ordinal)
            .Select(group => $"{group.Key}: {string.Join(", ", group.SelectMany(Ports))}");

    private static IEnumerable<string> Ports(FirewallOpening opening) =>
        opening.Ports.Select(range => $"{new PortRange(range.From, range.To).Text}/{opening.Protocol}");

    /// <summary>
    /// Names the sources of a rule, such as <c>operators, nodes</c>. Addresses that are not in the spec are shown literally.
    /// </summary>
    private static string Name(ClusterSpec spec, FirewallOpening opening)
    {
        if (s_everybody.Any(opening.Subnets.Contains))
        {
            return $"everybody{Except(opening)}";
        }

        var rest = opening.Subnets.ToHashSet(StringComparer.Ordinal);
        var names = new List<string>();
        foreach (
            var (name, ranges) in (ReadOnlySpan<(string, IReadOnlyList<string>)>)
                [
                    ("operators", spec.Network.OperatorCidrs),
                    ("nodes", NodeAddresses.Collect(spec.Nodes)),
                    ("control planes", NodeAddresses.Collect(spec.ControlPlanes)),
                    ("pods", PodRanges.For(spec)),
                    ("this link (DHCPv6)", ["fe80::/10"]),
                ]
        )
        {
            if (ranges.Count > 0 && ranges.All(opening.Subnets.Contains) && ranges.Any(rest.Contains))
            {
                names.Add(name);
                rest.ExceptWith(ranges);
            }
        }

        names.AddRange(rest.Order(StringComparer.Ordinal).Take(MaxNamed));
        return string.Join(", ", names) + (rest.Count > MaxNamed ? $" and {rest.Count - MaxNamed} more" : "") + Except(opening);
    }

    private static string Except(FirewallOpening opening) =>
        opening.Except.Count == 0 ? "" : $" (not {string.Join(", ", opening.Except.Order(StringComparer.Ordinal).Take(MaxNamed))})";
}
