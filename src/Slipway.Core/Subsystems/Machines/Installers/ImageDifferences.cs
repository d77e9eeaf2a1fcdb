using Slipway.Core.Filter;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Installers;

/// <summary>Compares the extensions and kernel arguments that a machine booted with those of an installer.</summary>
internal static class ImageDifferences
{
    /// <summary>
    /// Lists the extensions and kernel arguments that differ between the wanted image and the Talos installation left on a wiped machine's
    /// disk. Empty if the wanted image has an image factory schematic.
    /// </summary>
    public static List<ConfigChange> RoleChanges(ClusterSpec spec, NodeSpec node, NodeImage image, BootObservation boot)
    {
        if (image.SchematicId is not null)
        {
            return [];
        }

        var unused = boot.Extensions.Select(has => has.Name).Intersect(NodeImage.Droppable(spec, node)).Except(image.Extensions);
        return
        [
            .. ExtensionChanges(image, boot),
            .. unused.Select(name => Change($"extensions.{name}", name, null)),
            .. ArgumentPlaces.Find(spec, node) == ArgumentPlace.Image ? MissingArguments(image, boot) : [],
        ];
    }

    /// <summary>True for a wiped machine whose disk still boots the system from the spec's installer archive.</summary>
    public static bool BootsArchive(ClusterSpec spec, NodeSpec node, NodeObservation seen, LocalObservation local)
    {
        var image = NodeImage.Select(spec, node);
        if (local.IdentifyArchive(image) is not { } archive)
        {
            return false;
        }

        if (seen is not { Mode: NodeMode.Maintenance, Boot: { Installing: false } boot })
        {
            return false;
        }

        if (seen.Talos != image.Talos || MemoryBoot.FindSign(seen) is not null)
        {
            return false;
        }

        if (local.FindUpgrade(node.Name, seen) is { } record)
        {
            var isSameImage = image.IsBuiltByUp ? MayHaveSameInputs(image, record.Image) : local.IsRecordOf(archive, record, seen);
            if (!isSameImage)
            {
                return false;
            }
        }

        // Require evidence: either a recorded upgrade, or extensions that distinguish the archive from a stock image of the same version.
        if (LastUpgrade.Find(seen, local)?.Progress != UpgradeProgress.RunsNew && image.Extensions.Count == 0)
        {
            return false;
        }

        var lacksArguments = image.IsBuiltHere && MissingArguments(image, boot).Any();
        return !lacksArguments && RoleChanges(spec, node, image, boot).Count == 0;
    }

    /// <summary>
    /// True if the recorded image may have been built from the same inputs as the wanted image. An archive's digest does not reveal its
    /// inputs, so a digest counts as a match.
    /// </summary>
    /// <param name="recorded">An <see cref="UpgradeRecord.Image"/>.</param>
    public static bool MayHaveSameInputs(NodeImage image, string recorded) =>
        recorded.StartsWith("sha256:", StringComparison.Ordinal) || InstallerTag.Find(recorded) == InstallerTag.Find(image.Name);

    public static IEnumerable<ConfigChange> MissingArguments(NodeImage image, BootObservation boot) =>
        boot.Cmdline is { } cmdline ? Differences("kernelArguments", [], [.. image.KernelArguments.Except(cmdline.Split())]) : [];

    public static IEnumerable<ConfigChange> ExtensionChanges(NodeImage image, BootObservation boot)
    {
        foreach (var name in image.Extensions.Except(boot.Extensions.Select(extension => extension.Name)))
        {
            yield return Change($"extensions.{name}", null, name);
        }

        if (
            image.FilterVersion is { } wanted
            && boot.Extensions.FirstOrDefault(extension => extension.Name == FilterExtension.Name) is { } filter
            && !FilterExtension.HasVersion(filter.Version, wanted)
        )
        {
            yield return Change($"extensions.{FilterExtension.Name}", filter.Version, wanted.ToString());
        }
    }

    /// <remarks>Items are masked as kernel arguments, which may contain secrets. Masking leaves extension names unchanged.</remarks>
    public static IEnumerable<ConfigChange> Differences(string path, IReadOnlyList<string> before, IReadOnlyList<string> after) =>
        [
            .. before.Except(after).Select(gone => Change(path, KernelArgumentText.Mask(gone), null)),
            .. after.Except(before).Select(added => Change(path, null, KernelArgumentText.Mask(added))),
        ];

    public static ConfigChange Change(string path, string? before, string? after) =>
        new()
        {
            Kind =
                before is null ? ChangeKind.Added
                : after is null ? ChangeKind.Removed
                : ChangeKind.Changed,
            Document = "image",
            Path = path,
            Before = before,
            After = after,
        };
}
