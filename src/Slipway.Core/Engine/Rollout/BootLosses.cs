using Slipway.Core.Installers;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Rollouts;

/// <summary>
/// Finds kernel arguments and extensions that a node lost in a reboot. Those that a pending upgrade has yet to add do not count.
/// </summary>
internal static class BootLosses
{
    /// <summary>
    /// Returns the record of an upgrade in which the node lost kernel arguments or extensions. Returns null if there is none, or if Slipway
    /// no longer keeps the node cordoned.
    /// </summary>
    public static UpgradeRecord? FindHeld(NodeSpec node, ObservedState observed)
    {
        if (observed.Cluster.NodeFor(node) is not { IsCordoned: true, IsCordonedByUs: true })
        {
            return null;
        }

        var upgrade = observed.Local.FindUpgrade(node.Name, observed.Nodes.GetValueOrDefault(node.Name));
        return upgrade is { LacksArguments: true } or { LostExtensions: not null } ? upgrade : null;
    }

    /// <summary>
    /// Describes the kernel arguments and extensions that the node lacks after a reboot, or returns null. An item counts if the spec still
    /// wants it and the node either had it before the reboot or lost it in the earlier upgrade <paramref name="held"/>.
    /// </summary>
    public static string? Find(ClusterSpec spec, NodeSpec node, NodeObservation before, NodeObservation seen, UpgradeRecord? held)
    {
        var wanted = NodeImage.Select(spec, node).KernelArguments;
        var required = held is { LacksArguments: true } ? wanted : wanted.Intersect(KernelArguments(before) ?? []);
        var extensions = (Extensions(before) ?? [])
            .Except(NodeImage.Droppable(spec, node))
            .Union(held?.LostExtensions ?? [])
            .Except(spec.DropExtensions);
        List<string> lost =
        [
            .. required.Except(KernelArguments(seen) ?? required).Select(KernelArgumentText.Mask),
            .. extensions.Except(Extensions(seen) ?? extensions),
        ];
        return lost.Count == 0 ? null : $"{node.Name} lacks {string.Join(", ", lost)}";
    }

    public static SlipwayException Refuse(NodeSpec node, string lacks) =>
        new(FailureReason.Rejected, $"{node.Name} ({node.Address}): kernel arguments or extensions are missing after the reboot")
        {
            Node = node.Name,
            Expected = $"{node.Name} with its kernel arguments and extensions",
            Found = lacks,
            Step = ImageFixes.CorrectOrRollBack(node.Name).After("no other node was begun"),
        };

    private static string[]? KernelArguments(NodeObservation seen) =>
        seen.Boot?.Cmdline?.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<string>? Extensions(NodeObservation seen) => seen.Boot?.Extensions.Select(extension => extension.Name);
}
