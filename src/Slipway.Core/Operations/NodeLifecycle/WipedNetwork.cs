using Slipway.Core.Configs;

namespace Slipway.Core.Leaving;

/// <summary>Describes in the plan of a wipe whether the machine keeps its network; see <see cref="KeptNetwork"/>.</summary>
internal static class WipedNetwork
{
    public static IEnumerable<string> Consequences(DepartureState state)
    {
        if (state.Departure.PowersOff)
        {
            yield break;
        }

        var kept = KeptNetwork.Find(state.Node, state.Machine);
        if (kept.Summary is { } summary)
        {
            yield return summary;
        }

        if (kept.Key is not null && !state.Departure.Returns)
        {
            yield return "before another machine gets its address, switch this one off or erase its system disk";
        }
    }

    public static IEnumerable<string> Warnings(DepartureState state)
    {
        var node = state.Node;
        if (state is { Departure.PowersOff: true, IsBlank: true })
        {
            yield return $"{node.Name} is in maintenance mode, in which Slipway cannot power it off; until you do, anyone who reaches "
                + $"{node.Address} can configure it";
        }

        if (KeptNetwork.Find(node, state.Machine).Gap is { } gap && state is { NeedsWipe: true, Departure.PowersOff: false })
        {
            yield return $"{node.Name} may not respond after the wipe, which deletes its network with its config: {gap}. "
                + DescribeRecovery(node);
        }
    }

    /// <summary>
    /// Explains how to recover a machine that stays unreachable. Its disk must be erased first, because boot media that find a META
    /// partition do not run the installer.
    /// </summary>
    public static string DescribeRecovery(NodeSpec node) =>
        $"If it stays unreachable, boot it with 'slipway boot-script {node.Name}': once with talos.experimental.wipe=system added to the "
        + "kernel line, and once without. Then run the same command again";
}
