using Slipway.Core.Installers;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Rollouts;

/// <summary>Kernel arguments and extensions that a node is without after a boot. What a pending upgrade would bring is no loss.</summary>
internal static class BootLosses
{
    /// <summary>The record of the upgrade from which the node came back wrong, while it is kept cordoned; null for any other.</summary>
    public static UpgradeRecord? FindHeld(NodeSpec node, ObservedState observed) =>
        observed.Cluster.NodeFor(node) is { IsCordoned: true, IsCordonedByUs: true }
        && observed.Local.FindUpgrade(node.Name, observed.Nodes.GetValueOrDefault(node.Name))
            is ({ LacksArguments: true } or { LostExtensions: not null })
                and var record
            ? record
            : null;

    /// <summary>What the spec still wants of all that the node had, or was held for; null when it has that.</summary>
    public static string? Find(ClusterSpec spec, NodeSpec node, NodeObservation before, NodeObservation seen, UpgradeRecord? held)
    {
        var wanted = NodeImage.Select(spec, node).KernelArguments;
        var due = held is { LacksArguments: true } ? wanted : wanted.Intersect(Words(before) ?? []);
        var extensions = (Extensions(before) ?? [])
            .Except(NodeImage.Droppable(spec, node))
            .Union(held?.LostExtensions ?? [])
            .Except(spec.DropExtensions);
        List<string> lost =
        [
            .. due.Except(Words(seen) ?? due).Select(KernelArgumentText.Mask),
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

    private static string[]? Words(NodeObservation seen) => seen.Boot?.Cmdline?.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<string>? Extensions(NodeObservation seen) => seen.Boot?.Extensions.Select(extension => extension.Name);
}
