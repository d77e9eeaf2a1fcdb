using Slipway.Core.Filter;

namespace Slipway.Core.Installers;

/// <summary>
/// With xdp.mode off, a spec that names no installer asks for an image without the filter. A node that already has the filter keeps its
/// image nevertheless, so that switching the filter off and on again reboots nothing.
/// </summary>
internal static class SwitchedOffFilter
{
    /// <summary>Returns the image for the filter switched on, if the node runs that image and may keep it; otherwise null.</summary>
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
        var image = NodeImage.Select(spec with { Xdp = spec.Xdp with { Mode = FilterMode.Observe } }, node) with { FilterVersion = null };
        var lacksContent = ImageDifferences.ExtensionChanges(image, boot).Any() || ImageDifferences.MissingArguments(image, boot).Any();
        return image.IsBuiltByUp && seen.Talos == image.Talos && !lacksContent ? image : null;
    }
}
