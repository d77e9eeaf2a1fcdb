using Slipway.Core.Installers;

namespace Slipway.Core.Filter;

/// <summary>
/// Warns in a plan about nodes where the XDP filter will start to drop packets, and nodes where it still will not drop floods.
/// </summary>
internal static class FilterWarnings
{
    private const int MaxNames = 4;

    public static IEnumerable<string> Find(DesiredState desired, ObservedState observed) => Find(desired, observed, upgrades: true);

    /// <summary>Returns the warnings for a run that changes only the filter's settings and does not upgrade the filter extension.</summary>
    public static IEnumerable<string> FindWithoutUpgrade(DesiredState desired, ObservedState observed) =>
        Find(desired, observed, upgrades: false);

    /// <summary>Lists the packets that a filter in the spec's mode drops since extension version 0.7.0, but did not drop before.</summary>
    public static string DescribeNewDrops(ClusterSpec spec)
    {
        var isGuard = spec.Xdp.Mode == FilterMode.Guard;
        var excess = isGuard ? "floods" : "packets over the rate limits";
        List<string> drops =
        [
            spec.Xdp.Stake is null
                ? $"{excess} without a stake source (xdp.mode: {(isGuard ? "guard" : "enforce")} takes effect)"
                : $"{excess} while the stake table is stale or does not list the node",
            "floods that are spread over many ports",
        ];
        if (spec.Xdp.Limits is not null)
        {
            drops.Add("packets over xdp.limits on all ports of a role together, instead of on each port");
        }

        if (isGuard && spec.Policies.DenyCidrs.Count > 0)
        {
            drops.Add("all packets from policies.denyCIDRs, even without a flood");
        }

        return string.Join("; ", drops);
    }

    private static IEnumerable<string> Find(DesiredState desired, ObservedState observed, bool upgrades) =>
        from node in desired.NodesInScope
        where ValidatorNodes.Contains(node)
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        let upgrade = upgrades ? NodeImage.Select(desired.Spec, node).FilterVersion?.ToString() : null
        let text = Describe(desired.Spec, node, desired.Configs[node.Name], seen, upgrade ?? seen?.FilterVersion)
        where text is not null
        group node.Name by text into nodes
        select $"the filter on {ShortList.Names([.. nodes], MaxNames)} {nodes.Key}";

    /// <param name="nextVersion">The version of the node's extension after the run.</param>
    private static string? Describe(ClusterSpec spec, NodeSpec node, Sensitive wanted, NodeObservation? seen, string? nextVersion)
    {
        var mode = FilterSettings.ReadMode(wanted) ?? FilterMode.Off;
        var hasFilter = seen is { HasFilterExtension: true };
        // Do not warn that the filter drops nothing if the node lacks the extension or is about to lose it: the suggested 'slipway xdp
        // mode' would be refused.
        if (!mode.MayDrop() && (!hasFilter || spec.DropExtensions.Contains(FilterExtension.Name)))
        {
            return null;
        }

        var needsStakeTable = FilterProtection.NeedsStakeTable(nextVersion);
        if (!mode.MayDrop())
        {
            // Check the running extension version too, because the suggested 'slipway xdp mode' does not upgrade the extension.
            var isOld = needsStakeTable || FilterProtection.NeedsStakeTable(seen?.FilterVersion);
            var upgrade = isOld && spec.Xdp.Stake is null ? $"{FilterProtection.SuggestUpgrade(spec, node)} and" : "run";
            var state = mode == FilterMode.Off ? "is off" : "only observes";
            return $"{state}, and drops nothing; to drop floods, {upgrade} '{AdvisedCommand.GuardFilter}'";
        }

        if (needsStakeTable && DescribeMissingTable(spec, seen) is { } missing)
        {
            return $"only observes: its extension drops no flood without a stake table, and {missing}; to get an extension that needs "
                + $"none, {FilterProtection.SuggestUpgrade(spec, node)}";
        }

        if (seen?.Config is not { } live || FilterSettings.ReadMode(live)?.MayDrop() == true)
        {
            return null;
        }

        var start = mode == FilterMode.Guard ? "whenever the node is flooded (mode: guard)" : "(mode: enforce)";
        var condition = hasFilter ? "" : ", once the node has booted an image with the filter";
        var atTc = XdpSlots.Choose(node) == XdpSlots.Tcx ? "; with xdpSlot: tcx, it runs at tc instead of XDP, which needs more CPU" : "";
        return $"begins to drop packets {start}{condition}{DescribePriority(spec, seen, nextVersion)}{atTc}";
    }

    /// <summary>Returns why an old agent will have no usable stake table; null if it may have one.</summary>
    private static string? DescribeMissingTable(ClusterSpec spec, NodeObservation? seen)
    {
        if (spec.Xdp.Stake is null)
        {
            return "xdp.stake is not set";
        }

        return seen?.FilterAgent is { HasStakeSource: true } agent && FilterProtection.Decide(agent).NeedsUpgrade
            ? agent.StakeProblem
            : null;
    }

    private static string DescribePriority(ClusterSpec spec, NodeObservation seen, string? nextVersion)
    {
        const string Listed = "until a validator runs and the stake table lists its node";
        return (spec.Xdp.Stake, seen.FilterAgent) switch
        {
            (null, _) when FilterProtection.NeedsStakeKey(nextVersion) => "; staked senders get no priority, because xdp.stake is not set",
            (_, { StakeProblem: null }) => "",
            _ when FilterProtection.NeedsStakeTable(nextVersion) => $", but not {Listed}",
            _ => $"; staked senders get no priority {Listed}",
        };
    }
}
