using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Core.Layouts;

namespace Slipway.Core.Upgrades;

internal static class UpgradeWarnings
{
    public static IEnumerable<string> Find(DesiredState desired, ObservedState observed)
    {
        foreach (var (archive, file) in observed.Local.Archives.Where(archive => archive.Value.Problem is not null))
        {
            yield return $"installer archive {archive}: {file.Problem}; 'slipway up' will refuse to install or upgrade nodes "
                + $"until you copy the file here, or build it with '{InstallerTag.Command}'";
        }

        foreach (var outdated in InstallerTag.FindOutdated(desired.Spec, desired.ActiveNodes))
        {
            yield return $"{outdated}; 'slipway up' will refuse it; run '{InstallerTag.Command}' again";
        }

        foreach (var same in FindOldFilters(desired.Spec, observed))
        {
            var names = ShortList.Names([.. same.Select(node => node.Name)], 3);
            yield return $"{names}: {FilterExtension.Name} {same.Key} is older than {FilterExtension.Version}, "
                + $"which comes with this slipway; to upgrade it, {FilterProtection.SuggestUpgrade(desired.Spec, same.First())}";
        }

        foreach (var warning in FindNewDrops(desired, observed))
        {
            yield return warning;
        }

        var nodesByDoubt =
            from node in desired.ActiveNodes
            let doubt = DescribeDoubt(desired.Spec, node, observed)
            where doubt is not null
            group node.Name by doubt;
        foreach (var same in nodesByDoubt)
        {
            yield return $"{ShortList.Names([.. same], 3)}: {same.Key}";
        }

        foreach (var node in desired.ActiveNodes.Where(node => node.Platform != TalosPlatforms.Metal))
        {
            var named = NodeImage.PlatformIn(NodeImage.Select(desired.Spec, node).Reference) ?? node.Platform;
            var runs = observed.Nodes.GetValueOrDefault(node.Name)?.Boot?.Platform ?? node.Platform;
            if (named != node.Platform)
            {
                yield return $"{node.Name}: talos.platform is {node.Platform}, but the spec names an installer for {named}; correct either";
            }
            else if (runs != node.Platform)
            {
                yield return $"{node.Name} runs the platform {runs}; {node.Platform} comes with its next upgrade, and may rename its NICs";
            }
        }

        foreach (var node in desired.ActiveNodes)
        {
            if (observed.Nodes.GetValueOrDefault(node.Name) is not { Mode: NodeMode.Configured, Config: not null } seen)
            {
                continue;
            }

            if (
                UpgradePlanner.ForNode(UpgradeStage.BeforeConfig, desired.Spec, node, seen, observed.Local) is null
                && KernelArgumentCheck.Describe(desired.Spec, node, seen) is { } missing
            )
            {
                yield return missing;
            }
        }
    }

    /// <summary>
    /// Warns that the XDP filter drops more traffic after an upgrade to version 0.7.0 or later, which no longer needs a stake table to drop
    /// floods.
    /// </summary>
    private static IEnumerable<string> FindNewDrops(DesiredState desired, ObservedState observed) =>
        from node in desired.NodesInScope
        let spec = desired.Spec
        where spec.Xdp.Mode.MayDrop() && ValidatorNodes.Contains(node)
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        where FilterProtection.NeedsStakeTable(seen?.FilterVersion)
        let next = NodeImage.Select(spec, node).FilterVersion
        where !FilterProtection.NeedsStakeTable(next?.ToString())
        where UpgradePlanner.ForNode(UpgradeStage.BeforeConfig, spec, node, seen, observed.Local) is not null
        group node.Name by next is null ? $"if the new image has {FilterExtension.Name} 0.7.0 or later" : "after the upgrade" into nodes
        select $"{nodes.Key}, the filter on {ShortList.Names([.. nodes], 3)} also drops: {FilterWarnings.DescribeNewDrops(desired.Spec)}";

    /// <summary>Describes what the plan cannot determine about a node's image, or returns null.</summary>
    private static string? DescribeDoubt(ClusterSpec spec, NodeSpec node, ObservedState observed)
    {
        if (observed.Nodes.GetValueOrDefault(node.Name) is not { Boot: { } boot } seen)
        {
            return null;
        }

        var image = NodeImage.Select(spec, node);
        var local = observed.Local;
        if (Enum.GetValues<UpgradeStage>().Any(stage => UpgradePlanner.ForNode(stage, spec, node, seen, local) is not null))
        {
            return DescribeSecureBootRisk(image, boot);
        }

        if (seen.Mode != NodeMode.Configured)
        {
            return null;
        }

        if (image is { IsBuiltHere: true, IsBuiltByUp: false, Archive: { } archive })
        {
            return local.Archives.GetValueOrDefault(archive)?.Digest is not null && local.FindUpgrade(node.Name, seen) is null
                ? $"this state directory has no record that {image.Name} was sent; only a missing extension or kernel argument, or another "
                    + $"version, leads to an upgrade. '{InstallerTag.Command} --push REGISTRY/NAME' needs no record"
                : null;
        }

        return image.IsStock && !ValidatorNodes.Contains(node) && boot.Extensions.Any(has => has.Name == FilterExtension.Name)
            ? $"the running system has {FilterExtension.Name}, so it is not {image.Name}; to change that, run "
                + $"'talosctl -n {node.Address} upgrade --image {image.Reference}'"
            : null;
    }

    /// <summary>
    /// Warns if the new image is signed with a different key than the running system. An upgrade replaces the boot loader too, so the node
    /// cannot roll back if the firmware rejects that key.
    /// </summary>
    private static string? DescribeSecureBootRisk(NodeImage image, BootObservation boot)
    {
        if (image is { SecureBoot: true, IsBuiltHere: true } && boot.SchematicId is not null)
        {
            return $"the image factory signed the running system, but your keys signed {image.Name}; "
                + "unless they are enrolled in the firmware, the machine will not boot again";
        }

        if (boot is { SecureBoot: true, SchematicId: null } && image is { Archive: null, SchematicId: not null })
        {
            return $"the image factory did not sign the running system, but it signs {image.Name}; "
                + "unless its keys are enrolled in the firmware, the machine will not boot again";
        }

        return null;
    }

    /// <summary>Groups the nodes whose filter is outdated and stays so after this plan, by filter version.</summary>
    private static IEnumerable<IGrouping<string, NodeSpec>> FindOldFilters(ClusterSpec spec, ObservedState observed) =>
        from node in spec.Nodes
        where AgentConfigJson.IsWanted(spec, node)
        from extension in observed.Nodes.GetValueOrDefault(node.Name)?.Boot?.Extensions ?? []
        where extension.Name == FilterExtension.Name && FilterExtension.IsOutdated(extension.Version)
        where NodeImage.Select(spec, node).FilterVersion is not { } next || FilterExtension.IsOutdated(next.ToString())
        group node by extension.Version;
}
