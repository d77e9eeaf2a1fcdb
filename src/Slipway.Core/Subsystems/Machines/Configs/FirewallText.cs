using Slipway.Core.Cilium;
using Slipway.Core.Configs.Final;

namespace Slipway.Core.Configs;

/// <summary>Describes the rules of Talos' firewall by their sources, such as <c>operators, nodes: 50000-50001/tcp</c>.</summary>
internal sealed class FirewallText(ClusterSpec spec, MemberAddresses members)
{
    private const int MaxNamed = 4;

    /// <returns>A heading, then one line for each group of sources.</returns>
    public IReadOnlyList<string> Describe(FirewallChain chain)
    {
        if (!chain.IsOn)
        {
            return ["Talos' firewall admits anyone again; only Cilium's policies may still drop connections to the node"];
        }

        var heading = chain.Blocks
            ? "Talos' firewall, which is active as soon as the node boots, accepts new connections only from:"
            : "Talos' firewall closes these ports to everybody except the listed sources:";
        var isDenyList = chain.Rules.ToLookup(rule => rule.IsDenyList && !chain.Blocks);
        var denied = isDenyList[true].Select(rule => rule with { Subnets = rule.Except, Except = new HashSet<string>() });
        return
        [
            heading,
            .. ListRules(isDenyList[false], MaxNamed).Select(rule => $"  {rule}"),
            .. ListRules(denied, MaxNamed).Select(rule => $"Talos' firewall blocks {rule}"),
        ];
    }

    /// <summary>Describes the sources and exceptions that a firewall adds to the previous one, and those that it removes.</summary>
    /// <returns>No lines if both have the same rules.</returns>
    public IReadOnlyList<string> DescribeChange(FirewallChain previous, FirewallChain chain)
    {
        var closes = ListMissing(chain, previous, rule => rule.Subnets).ToLookup(ClosesPorts);
        return
        [
            .. Label("removes the firewall rule for", ListMissing(previous, chain, rule => rule.Subnets)),
            .. Label("closes these ports to everybody except", closes[true]),
            .. Label("adds a firewall rule for", closes[false]),
            .. Label("removes the firewall exception that blocks", ListMissing(previous, chain, rule => rule.Except)),
            .. Label("adds a firewall exception that blocks", ListMissing(chain, previous, rule => rule.Except)),
        ];

        // Without the default block, the first rule for a port closes it to all other sources.
        bool ClosesPorts(FirewallOpening rule) => previous.IsOpen(rule.Protocol, rule.Ports[0].From) && !rule.Admits("0.0.0.0/0");

        IEnumerable<string> Label(string label, IEnumerable<FirewallOpening> rules) =>
            ListRules(rules, maxNamed: int.MaxValue).Select(rule => $"{label} {rule}");
    }

    /// <summary>Lists each port range with the networks that one firewall names for it and the other firewall does not.</summary>
    /// <param name="getNetworks">Selects a rule's sources or its exceptions. The result has the missing ones as its sources.</param>
    private static IEnumerable<FirewallOpening> ListMissing(
        FirewallChain chain,
        FirewallChain other,
        Func<FirewallOpening, IEnumerable<string>> getNetworks
    ) =>
        from rule in chain.Rules
        from range in rule.Ports
        let known = other.Rules.Where(candidate =>
            candidate.Concerns(rule.Protocol, range.From) && candidate.Concerns(rule.Protocol, range.To)
        )
        let missing = getNetworks(rule)
            .Except(known.Where(candidate => candidate.IsDenyList == rule.IsDenyList || chain.Blocks).SelectMany(getNetworks))
            .ToHashSet()
        where missing.Count > 0
        select new FirewallOpening(rule.Document, rule.Protocol, [range], Subnets: missing, Except: new HashSet<string>());

    private IEnumerable<string> ListRules(IEnumerable<FirewallOpening> rules, int maxNamed) =>
        rules
            .GroupBy(rule => NameSources(rule, maxNamed) + NameExceptions(rule), StringComparer.Ordinal)
            .Select(group => $"{group.Key}: {string.Join(", ", group.SelectMany(ListPorts))}");

    private static IEnumerable<string> ListPorts(FirewallOpening rule) => rule.Ranges.Select(range => $"{range.Text}/{rule.Protocol}");

    /// <summary>Names the groups among a rule's sources. Other addresses are shown literally.</summary>
    private string NameSources(FirewallOpening rule, int maxNamed)
    {
        if (IngressRule.Everybody.All(rule.Subnets.Contains))
        {
            return "everybody";
        }

        (string Name, IReadOnlyCollection<string> Ranges)[] groups =
        [
            ("operators", spec.Network.OperatorCidrs),
            ("nodes", members.Nodes),
            ("control planes", members.ControlPlanes),
            ("pods", PodRanges.For(spec)),
            ("this link (DHCPv6)", ["fe80::/10"]),
        ];
        var rest = rule.Subnets.ToHashSet(StringComparer.Ordinal);
        var names = new List<string>();
        foreach (var (name, ranges) in groups.Where(group => group.Ranges.All(rule.Subnets.Contains) && group.Ranges.Any(rest.Contains)))
        {
            names.Add(name);
            rest.ExceptWith(ranges);
        }

        if (rest.Count > 0)
        {
            names.Add(ShortList.Names([.. rest.Order(StringComparer.Ordinal)], maxNamed));
        }

        return string.Join(", ", names);
    }

    private static string NameExceptions(FirewallOpening rule) =>
        rule.Except.Count == 0 ? "" : $" (not {ShortList.Names([.. rule.Except.Order(StringComparer.Ordinal)], MaxNamed)})";
}
