using Slipway.Core.Configs;

namespace Slipway.Core.Leaving;

/// <summary>What the plan of a wipe says about the machine's <see cref="KeptNetwork"/>.</summary>
internal static class WipedNetwork
{
    public static IEnumerable<string> Consequences(Departure departure, ObservedState observed)
    {
        var kept = KeptNetwork.Find(departure.Node, observed.Nodes.GetValueOrDefault(departure.Node.Name));
        if (kept.Summary is { } summary)
        {
            yield return summary;
        }

        if (kept.Key is not null && !departure.Returns)
        {
            yield return "before another machine gets its address, switch this one off or erase its system disk";
        }
    }

    public static IEnumerable<string> Warnings(Departure departure, ObservedState observed)
    {
        var node = departure.Node;
        if (
            KeptNetwork.Find(node, observed.Nodes.GetValueOrDefault(node.Name)).Gap is { } gap
            && DeparturePlanner.Runs(departure, observed)
        )
        {
            yield return $"{node.Name} may not answer after the wipe, which deletes its network with its config: {gap}. {WayOn(node)}";
        }
    }

    /// <summary>The key that the machine has once it is wiped.</summary>
    public static string? PredictKey(Departure departure, NodeObservation seen) =>
        KeptNetwork.Find(departure.Node, seen).Key ?? seen.NetworkKey;

    /// <summary>A medium that finds META on a disk runs no installer, so the disk is erased first.</summary>
    public static string WayOn(NodeSpec node) =>
        $"If it stays silent, boot it by 'slipway boot-script {node.Name}': once with talos.experimental.wipe=system added to the kernel "
        + "line, and once without. Then run the same command again";
}
