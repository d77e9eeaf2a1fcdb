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

    private static ChangeRefusal? Find(ClusterSpec spec, NodeSpec node, ObservedState observed)
    {
        var image = NodeImage.Select(spec, node);
        var record = observed.Local.Upgraded.GetValueOrDefault(node.Name);

        // A wiped machine boots the system on its disk, and has not run the installer yet.
        if (
            observed.Nodes.GetValueOrDefault(node.Name) is not { Config: { } config, Boot: { Installing: false } boot } seen
            || image is { IsBuiltHere: true } or { SchematicId: not null }
            || record?.Image == UpgradeRecord.BeforeWipe
        )
        {
            return null;
        }

        var missing = image.Extensions.Except(boot.Extensions.Select(extension => extension.Name)).ToList();
        var runsImage = record is null && image.Archive is null && seen.Talos == image.Talos && InstallImages.In(config) == image.Reference;
        var build = $"run '{FilterProtection.FormatBuildCommand(spec, node)}', which builds an installer with the XDP filter";
        if (runsImage && missing.Count > 0)
        {
            return new(
                [node.Name],
                $"the node already runs {image.Name}, which lacks {string.Join(", ", missing)}",
                "an installer with these extensions",
                image.Name,
                missing.Contains(FilterExtension.Name) ? build : "build an installer with them under another name, and name it in the spec"
            );
        }

        var isDeclared = spec.Xdp.Version is not null || image.ListedExtensions.Any(FilterExtension.Is);
        return missing.Contains(FilterExtension.Name) && !isDeclared && !observed.Local.IsDayZero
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
