using Slipway.Core.Filter;
using Slipway.Core.Installers;

namespace Slipway.Core.Upgrades;

/// <summary>Plans the builds of installers with the XDP filter. An installer is built only when a node is upgraded to it.</summary>
internal static class InstallerPlanner
{
    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed)
    {
        var unbuilt = desired.NodesInScope.Where(node => NeedsBuild(NodeImage.Select(desired.Spec, node), observed.Local));
        return ForNodes(desired.Spec, unbuilt.Where(node => NeedsUpgrade(desired.Spec, node, observed)), observed.Local);
    }

    /// <summary>Returns one action for each installer of these nodes that is not built yet.</summary>
    public static IReadOnlyList<PlannedAction> ForNodes(ClusterSpec spec, IEnumerable<NodeSpec> nodes, LocalObservation local) =>
        [
            .. nodes
                .Select(node => NodeImage.Select(spec, node))
                .Where(image => NeedsBuild(image, local))
                .DistinctBy(image => image.Name)
                .Select(Build),
        ];

    /// <summary>Returns a node whose installer the action builds.</summary>
    public static NodeSpec FindNode(ClusterSpec spec, PlannedAction build) =>
        spec.Nodes.First(node => NodeImage.Select(spec, node) is { IsBuiltByUp: true } image && image.Name == build.Target);

    /// <summary>
    /// True if 'up' must build the image's archive. False for a Talos version too old to receive an archive, which
    /// <see cref="UpgradeRefusals"/> reports.
    /// </summary>
    public static bool NeedsBuild(NodeImage image, LocalObservation local) =>
        image is { CanUpBuild: true, Archive: { } archive } && !local.Archives.ContainsKey(archive);

    private static bool NeedsUpgrade(ClusterSpec spec, NodeSpec node, ObservedState observed) =>
        observed.Nodes.TryGetValue(node.Name, out var seen)
        && Enum.GetValues<UpgradeStage>().Any(stage => UpgradePlanner.ForNode(stage, spec, node, seen, observed.Local) is not null);

    private static PlannedAction Build(NodeImage image)
    {
        var summary = $"build the installer with Talos {image.Talos} and {FilterExtension.Name} {image.FilterVersion}";
        var build = PlannedAction.Create(image.Name, summary).On(TargetKind.File);
        return image.SecureBoot
            ? build with
            {
                Consequences = ["your Secure Boot keys sign it; a machine whose firmware does not trust them will not boot again"],
            }
            : build;
    }
}
