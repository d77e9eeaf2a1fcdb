using Slipway.MachineConfig.Validation;
using Slipway.MachineConfig.Validation.Kinds;

namespace Slipway.Core.Configs.Final;

/// <summary>A NetworkRuleConfig: allowed sources for a set of ports.</summary>
internal sealed record FirewallOpening(
    ConfigValue Document,
    string Protocol,
    IReadOnlyList<(int From, int To)> Ports,
    IReadOnlySet<string> Subnets,
    IReadOnlySet<string> Except
)
{
    public string Name => Document["name"].Text;

    public static FirewallOpening Read(ConfigValue rule)
    {
        var sources = rule["ingress"].Items;
        return new FirewallOpening(
            rule,
            rule["portSelector"]["protocol"].Text,
            [.. rule["portSelector"]["ports"].Items.Select(port => NetworkRules.Range(port.Text))],
            sources.Select(source => source["subnet"].Text).ToHashSet(),
            sources.Select(source => source["except"].Text).Where(subnet => subnet.Length > 0).ToHashSet()
        );
    }

    public bool Concerns(string protocol, int port) =>
        protocol.Equals(Protocol, StringComparison.OrdinalIgnoreCase) && Ports.Any(range => range.From <= port && port <= range.To);

    /// <summary>
    /// True if the rule allows the range. An exception that covers only part of the range is ignored, because it is assumed to be
    /// intentional. An exception that covers the whole range excludes it, whichever of the rule's subnets the exception belongs to.
    /// </summary>
    public bool Admits(string range) => Contains(Subnets, range) && !Contains(Except, range);

    /// <summary>True if the rule allows the whole range, with no exception inside it.</summary>
    public bool AdmitsAll(string range) =>
        Admits(range) && !(Cidrs.TryParse(range, out var whole) && Cidrs.ParseAll(Except).Any(subnet => Cidrs.Contains(whole, subnet)));

    /// <summary>True if the rule allows at least part of the range.</summary>
    public bool AdmitsPart(string range) =>
        Admits(range)
        || (
            !Contains(Except, range)
            && Cidrs.TryParse(range, out var whole)
            && Cidrs.ParseAll(Subnets).Any(subnet => Cidrs.Contains(whole, subnet))
        );

    /// <summary>
    /// True if the subnets cover the range. Tries an exact match first: the firewall lists each node, so 500 nodes would otherwise need 500
    /// × 500 comparisons on every node.
    /// </summary>
    private static bool Contains(IReadOnlySet<string> subnets, string range) =>
        subnets.Contains(range) || (Cidrs.TryParse(range, out var inner) && Cidrs.Cover([.. Cidrs.ParseAll(subnets)], inner));
}
