using Slipway.Core.Cilium;

namespace Slipway.Core.Policies.Simulation;

/// <summary>The verdict for an unknown sender on a range of ports.</summary>
internal sealed record PortState(PortRange Ports, Transport Transport, bool IsInternal, PolicyOutcome Outcome)
{
    /// <summary>True unless the ports are known to be closed.</summary>
    public bool IsOpen => Outcome != PolicyOutcome.Dropped;
}

/// <summary>The ports of a node that an unknown sender can reach.</summary>
/// <param name="states">Ranges that together cover all TCP and UDP ports, in rising order for each protocol.</param>
internal sealed class OpenPorts(IReadOnlyList<PortState> states)
{
    private const int MaxRanges = 8;

    public bool IsCertain => states.All(state => state.Outcome != PolicyOutcome.Unknown);

    /// <summary>The open ranges, such as <c>8000-8030</c> for both protocols and <c>50000/tcp</c> for one.</summary>
    public IReadOnlyList<string> All => field ??= List(state => state.IsOpen);

    public IReadOnlyList<string> Internal => field ??= List(state => state is { IsOpen: true, IsInternal: true });

    /// <summary>A phrase that lists the open ports, or the closed ports if most are open.</summary>
    public string Summary => field ??= IsCertain ? Describe() : $"at most {Describe()}";

    private string Describe()
    {
        if (states.Where(state => state.IsOpen).Sum(state => state.Ports.Count) <= PortMatch.All.Count)
        {
            return All.Count == 0 ? "none" : ShortList.Names(All, MaxRanges);
        }

        if (states.All(state => state.IsOpen))
        {
            return "all ports";
        }

        if (Internal.Count > 0)
        {
            return $"most ports, including the internal {ShortList.Names(Internal, MaxRanges)}";
        }

        // The firewall closes the default ports of both tunnel protocols, whichever is in use.
        var others = List(state => state is { IsOpen: false, IsInternal: false })
            .Except([$"{PodRouting.GenevePort}/udp", $"{PodRouting.VxlanPort}/udp"])
            .ToList();
        return others.Count == 0 ? "all but the internal ports" : $"all but the internal ports and {ShortList.Names(others, MaxRanges)}";
    }

    private List<string> List(Func<PortState, bool> isListed)
    {
        var merged = new List<PortState>();
        foreach (var state in states.Where(isListed))
        {
            if (merged is [.., var last] && last.Transport == state.Transport && last.Ports.Last + 1 == state.Ports.First)
            {
                merged[^1] = last with { Ports = last.Ports with { Last = state.Ports.Last } };
            }
            else
            {
                merged.Add(state);
            }
        }

        return
        [
            .. from state in merged
            group state by state.Ports into same
            orderby same.Key.First
            select same.Count() > 1 ? same.Key.Text : new TrafficPort("", same.Key, same.First().Transport).Range,
        ];
    }
}

/// <summary>The ports that an unknown sender can reach on a group of nodes, as 'slipway status' reports them.</summary>
/// <param name="Open">The ports that are not known to be closed; null if the nodes were not read.</param>
/// <param name="Internal">The internal ports among them.</param>
/// <param name="Unexpected">The internal ports that some other source reaches although the spec does not admit it.</param>
internal sealed record ReachGroup(
    IReadOnlyList<string> Nodes,
    string Summary,
    IReadOnlyList<string>? Open,
    IReadOnlyList<string>? Internal,
    IReadOnlyList<string>? Unexpected
)
{
    private const int MaxNamed = 5;

    /// <returns>Such as <c>cp1, cp2: all but the internal ports; worker1: 8000-8030</c>.</returns>
    public static string Describe(IEnumerable<ReachGroup> groups) =>
        string.Join(
            "; ",
            groups
                .GroupBy(one => one.Summary)
                .Select(same => $"{ShortList.Names([.. same.SelectMany(one => one.Nodes)], MaxNamed)}: {same.Key}")
        );

    /// <summary>Groups the nodes that have the same open ports, in the order of the nodes.</summary>
    /// <param name="findWanted">Returns the machine config that a node should have; null if it is unknown.</param>
    public static IReadOnlyList<ReachGroup> List(LiveReach reach, IEnumerable<NodeSpec> nodes, Func<NodeSpec, Sensitive?> findWanted) =>
        [
            .. from node in nodes
            let one = Create(reach, node, findWanted(node))
            // Nodes with different roles have different internal ports, so the same summary can stand for different lists.
            group one by (one.Summary, string.Join(' ', one.Open ?? []), string.Join(' ', one.Internal ?? [])) into same
            select same.First() with
            {
                Nodes = [.. same.SelectMany(one => one.Nodes)],
            },
        ];

    private static ReachGroup Create(LiveReach reach, NodeSpec node, Sensitive? wanted)
    {
        if (reach.FindOpenPorts(node) is not { } open)
        {
            return new([node.Name], "unknown", null, null, null);
        }

        var exposures = wanted is null ? [] : reach.FindExposures(node, wanted)!.Where(exposure => !exposure.IsStranger).ToList();
        var notes = exposures.Select(exposure => $", and {exposure.Source} reaches {exposure.Service.Service}");
        var ports = exposures.Select(exposure => $"{exposure.Port}/{exposure.Service.Protocol}");
        return new([node.Name], open.Summary + string.Concat(notes), open.All, open.Internal, [.. ports]);
    }
}
