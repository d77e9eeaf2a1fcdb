using Slipway.Core.Filter;

namespace Slipway.Core.Installers;

/// <summary>
/// Lets a node keep its image with the XDP filter while xdp.mode is off. A spec that names no installer would otherwise select an image
/// without the filter, and switching the filter off or on would need a reboot.
/// </summary>
internal static class SwitchedOffFilter
{
    /// <summary>
    /// True if the node may keep its image: no extension or kernel argument is missing, and its last upgrade record does not show that the
    /// image was built from different inputs.
    /// </summary>
    public static bool KeepsImage(ClusterSpec spec, NodeSpec node, NodeObservation seen, LocalObservation local)
    {
        if (FindKeptImage(spec, node, seen) is null)
        {
            return false;
        }

        // Only the upgrade record reveals a kernel argument that was removed from the spec.
        var recorded = local.FindUpgrade(node.Name, seen)?.Image;
        return recorded is null or UpgradeRecord.Former
            || ImageDifferences.MayHaveSameInputs(SelectSwitchedOn(spec, node, InstallerTag.Find(recorded)?.Filter), recorded);
    }

    /// <summary>Returns the installer that Slipway built for the node's filter, if its record names one; otherwise null.</summary>
    public static string? FindBuiltImage(ClusterSpec spec, NodeSpec node, NodeObservation seen, LocalObservation local)
    {
        var isSwitchedOff = spec.Xdp.Mode == FilterMode.Off && ValidatorNodes.Contains(node) && seen.HasFilterExtension;
        return isSwitchedOff && local.FindUpgrade(node.Name, seen)?.Image is { } name && InstallerTag.Find(name) is not null ? name : null;
    }

    /// <summary>
    /// Returns the image that the spec would select with the XDP filter on, for a node that may keep that image while xdp.mode is off.
    /// Returns null if the node lacks any of the image's contents or must drop them.
    /// </summary>
    public static NodeImage? FindKeptImage(ClusterSpec spec, NodeSpec node, NodeObservation seen)
    {
        if (spec.Xdp.Mode != FilterMode.Off || spec.DropExtensions.Contains(FilterExtension.Name))
        {
            return null;
        }

        if (seen is not { HasFilterExtension: true, Boot: { SchematicId: null } boot })
        {
            return null;
        }

        // The version of a filter that is off does not matter.
        var image = SelectSwitchedOn(spec, node, filter: null) with { FilterVersion = null };
        var lacksContent = ImageDifferences.ExtensionChanges(image, boot).Any() || ImageDifferences.MissingArguments(image, boot).Any();
        return image.IsBuiltByUp && seen.Talos == image.Talos && !lacksContent ? image : null;
    }

    private static NodeImage SelectSwitchedOn(ClusterSpec spec, NodeSpec node, ReleaseVersion? filter) =>
        NodeImage.Select(spec with { Xdp = spec.Xdp with { Mode = FilterMode.Observe, Version = filter } }, node);
}
