using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.Core.Refusals;

namespace Slipway.Core.Upgrades;

/// <summary>
/// Refuses to reboot a node for an extension that the operator's own installer is not known to contain. Slipway cannot look into such an
/// image.
/// </summary>
internal static class MissingExtensions
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        desired.NodesInScope.Select(node => Find(desired.Spec, node, observed)).OfType<ChangeRefusal>();

    /// <summary>True if the XDP filter must come from the operator's own installer, and the spec does not list it there.</summary>
    public static bool IsFilterAssumed(ClusterSpec spec, NodeImage image) =>
        HasUnknownContent(image)
        && image.Extensions.Contains(FilterExtension.Name)
        && spec.Xdp.Version is null
        && !image.ListedExtensions.Any(FilterExtension.Is);

    private static bool HasUnknownContent(NodeImage image) => image is { IsBuiltHere: false, SchematicId: null };

    private static ChangeRefusal? Find(ClusterSpec spec, NodeSpec node, ObservedState observed)
    {
        var image = NodeImage.Select(spec, node);
        var record = observed.Local.Upgraded.GetValueOrDefault(node.Name);

        // A wiped machine boots the system on its disk, and has not run the installer yet. A first run must go on to install Cilium.
        if (
            observed.Nodes.GetValueOrDefault(node.Name) is not { Config: { } config, Boot: { Installing: false } boot } seen
            || !HasUnknownContent(image)
            || record?.Image == UpgradeRecord.BeforeWipe
            || observed.Local.IsDayZero
        )
        {
            return null;
        }

        var missing = image.Extensions.Except(boot.Extensions.Select(extension => extension.Name)).ToList();
        var runsImage = record is null && image.Archive is null && seen.Talos == image.Talos && InstallImages.In(config) == image.Reference;
        var build = $"run '{InstallerTag.PushCommand}', which builds an installer with the XDP filter";
        if (runsImage && missing.Count > 0)
        {
            return new(
                [node.Name],
                $"the node already runs {image.Name}, which lacks {string.Join(", ", missing)}",
                $"an installer with {string.Join(", ", missing)}",
                image.Name,
                missing.Contains(FilterExtension.Name) ? build : "build such an installer under another name, and name it in the spec"
            );
        }

        return missing.Contains(FilterExtension.Name) && IsFilterAssumed(spec, image)
            ? new(
                [node.Name],
                $"Slipway did not build {image.Name}, and the spec does not say that it contains the XDP filter",
                $"an installer with the extension {FilterExtension.Name}",
                image.Name,
                $"{build}; if yours has it, add example/{FilterExtension.Name} to the extensions beside that installer"
            )
            : null;
    }
}
