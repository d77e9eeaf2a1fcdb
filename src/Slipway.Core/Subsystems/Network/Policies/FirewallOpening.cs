using Slipway.MachineConfig.Formats;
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

    public IEnumerable<PortRange> Ranges => Ports.Select(range => new PortRange(range.From, range.To));

    /// <summary>True for one of Slipway's rules, and for a rule into which one was merged.</summary>
    public bool IsSlipways => Name.StartsWith("slipway-", StringComparison.Ordinal) || SplitNames(Name).Length > 1;

    /// <summary>True for a rule that admits everybody except some networks. It opens nothing unless the default action is block.</summary>
    public bool IsDenyList => Except.Count > 0 && IngressRule.Everybody.Any(Subnets.Contains);

    /// <summary>False if Talos would reject the rule's ports or sources.</summary>
    public bool IsValid { get; private init; }

    /// <summary>Returns the name of a rule into which the given rules are merged. An imported rule may be merged already.</summary>
    public static string JoinNames(IEnumerable<string> names) => string.Join('+', names.SelectMany(SplitNames).Distinct());

    public static string[] SplitNames(string name) => name.Split('+');

    public static FirewallOpening Read(ConfigValue rule)
    {
        var sources = rule["ingress"].Items;
        var read = new FirewallOpening(
            rule,
            rule["portSelector"]["protocol"].Text.ToLowerInvariant(),
            [.. rule["portSelector"]["ports"].Items.Select(port => NetworkRules.Range(port.Text))],
            sources.Select(source => source["subnet"].Text).ToHashSet(),
            sources.Select(source => source["except"].Text).Where(subnet => subnet.Length > 0).ToHashSet()
        );
        var ranges = read.Ranges.ToList();
        return read with
        {
            IsValid =
                ranges.TrueForAll(range => range is { First: > 0, Count: > 0 })
                && PortRange.Merge(ranges).Count == ranges.Count
                && read.Subnets.Concat(read.Except).All(subnet => Cidr.TryParse(subnet, out _)),
        };
    }

    /// <summary>Lists the rule's subnets with its exceptions subtracted.</summary>
    public IEnumerable<string> ListAdmitted() =>
        Except.Count == 0
            ? Subnets
            : Cidrs.ParseAll(Subnets).SelectMany(subnet => Cidrs.Without(subnet, [.. Cidrs.ParseAll(Except)])).Select(range => $"{range}");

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
