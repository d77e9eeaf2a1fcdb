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
            .. ListRules(spec, openings, MaxNamed).Select(rule => $"  {rule}"),
        ];

    /// <summary>Describes the sources and exceptions that this firewall adds to the previous one, and those that it removes.</summary>
    /// <returns>No lines if both have the same rules.</returns>
    public IReadOnlyList<string> DescribeChangeFrom(FirewallAccess previous, ClusterSpec spec)
    {
        return
        [
            .. Label("removes the firewall rule for", previous.ListMissingIn(this, opening => opening.Subnets)),
            .. Label("adds a firewall rule for", ListMissingIn(previous, opening => opening.Subnets)),
            .. Label("removes the firewall exception that blocks", previous.ListMissingIn(this, opening => opening.Except)),
            .. Label("adds a firewall exception that blocks", ListMissingIn(previous, opening => opening.Except)),
        ];

        IEnumerable<string> Label(string label, IEnumerable<FirewallOpening> rules) =>
            ListRules(spec, rules, maxNamed: int.MaxValue).Select(rule => $"{label} {rule}");
    }

    /// <summary>Lists each port range with the networks that this firewall names for it and the other firewall does not.</summary>
    /// <param name="getNetworks">Selects a rule's sources or its exceptions. The result has the missing ones as its sources.</param>
    private IEnumerable<FirewallOpening> ListMissingIn(FirewallAccess other, Func<FirewallOpening, IEnumerable<string>> getNetworks) =>
        from opening in openings
        from range in opening.Ports
        let known = other.FindRules(opening.Protocol, range).SelectMany(getNetworks)
        let missing = getNetworks(opening).Except(known).ToHashSet()
        where missing.Count > 0
        select new FirewallOpening(opening.Document, opening.Protocol, [range], Subnets: missing, Except: new HashSet<string>());

    private IEnumerable<FirewallOpening> FindRules(string protocol, (int From, int To) range) =>
        openings.Where(opening => opening.Protocol == protocol && opening.Ports.Contains(range));

    private static IEnumerable<string> ListRules(ClusterSpec spec, IEnumerable<FirewallOpening> rules, int maxNamed) =>
        rules
            .GroupBy(opening => Name(spec, opening, maxNamed), StringComparer.Ordinal)
            .Select(group => $"{group.Key}: {string.Join(", ", group.SelectMany(Ports))}");

    private static IEnumerable<string> Ports(FirewallOpening opening) =>
        opening.Ports.Select(range => $"{new PortRange(range.From, range.To).Text}/{opening.Protocol}");

    /// <summary>
    /// Names the sources of a rule, such as <c>operators, nodes</c>. Addresses that are not in the spec are shown literally.
    /// </summary>
    private static string Name(ClusterSpec spec, FirewallOpening opening, int maxNamed)
    {
        if (s_everybody.All(opening.Subnets.Contains))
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

        if (rest.Count > 0)
        {
            names.Add(ShortList.Names([.. rest.Order(StringComparer.Ordinal)], maxNamed));
        }

        return string.Join(", ", names) + Except(opening);
    }

    private static string Except(FirewallOpening opening) =>
        opening.Except.Count == 0 ? "" : $" (not {ShortList.Names([.. opening.Except.Order(StringComparer.Ordinal)], MaxNamed)})";
}
