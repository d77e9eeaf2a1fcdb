using System.ComponentModel;
using System.Globalization;
using Slipway.Core.Configs;
using Slipway.Core.Filter;
using Slipway.Core.Installers;
using Slipway.MachineConfig.Comparing;
using static Slipway.Core.Installers.ImageDifferences;

namespace Slipway.Core.Upgrades;

/// <summary>
/// Plans upgrades for installed nodes that need another Talos version, other kernel arguments or other extensions. Changing the image in
/// the config has no effect on an installed node.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class UpgradePlanner
{
    public static IReadOnlyList<PlannedAction> BeforeConfig(DesiredState desired, ObservedState observed) =>
        Plan(UpgradeStage.BeforeConfig, desired, observed);

    public static IReadOnlyList<PlannedAction> AfterConfig(DesiredState desired, ObservedState observed) =>
        Plan(UpgradeStage.AfterConfig, desired, observed);

    /// <summary>Returns one action per node. Control planes come first, and are upgraded one at a time.</summary>
    private static IReadOnlyList<PlannedAction> Plan(UpgradeStage moment, DesiredState desired, ObservedState observed) =>
        [
            .. desired
                .ActiveControlPlanes.Concat(desired.ActiveWorkers)
                .Select(node =>
                    observed.Nodes.TryGetValue(node.Name, out var seen) ? ForNode(moment, desired.Spec, node, seen, observed.Local) : null
                )
                .OfType<PlannedAction>(),
        ];

    /// <summary>Plans one node's upgrade. Null if the node needs none at this stage, or if its state does not allow a decision.</summary>
    public static PlannedAction? ForNode(UpgradeStage moment, ClusterSpec spec, NodeSpec node, NodeObservation seen, LocalObservation local)
    {
        if (SwitchedOffFilter.KeepsImage(spec, node, seen, local))
        {
            return null;
        }

        // A local installer archive can be installed only by an upgrade. A node of a new cluster cannot report its image while it is
        // unreachable or installing, so use the upgrade record to decide whether it still needs the archive.
        var isInstalling =
            local.IsDayZero
            && seen is { Mode: NodeMode.Unreachable } or { Stage: NodeStage.Installing or NodeStage.Rebooting } or { Boot.Installing: true }
            && LacksArchive(NodeImage.Select(spec, node), node, local);
        if (seen.Mode == NodeMode.Maintenance || isInstalling)
        {
            return moment == UpgradeStage.AfterConfig ? AfterInstall(spec, node, seen, local) : null;
        }

        if (
            seen
            is not {
                Mode: NodeMode.Configured,
                Talos: not null,
                Stage: NodeStage.Booting or NodeStage.Running,
                Boot: { Installing: false } boot
            }
        )
        {
            return null;
        }

        var image = NodeImage.Select(spec, node);
        List<ConfigChange> changes =
            moment == UpgradeStage.BeforeConfig || image.Archive is not null
                ? ImageChanges(spec, image, node, seen, boot, local)
                : [.. ReleaseChanges(image, seen, boot), .. ArgumentChanges(spec, node, image, boot)];
        if (image.Archive is null && local.Upgraded.GetValueOrDefault(node.Name)?.Image == UpgradeRecord.BeforeWipe)
        {
            changes = [.. changes.Union(RoleChanges(spec, node, image, boot))];
        }

        return changes.Count == 0 ? null : Action(moment, spec, node, seen, local, changes);
    }

    /// <summary>
    /// Plans the upgrade that follows a blank machine's first config. A wiped machine still has Talos on its disk, and boots that system
    /// instead of running the installer.
    /// </summary>
    private static PlannedAction? AfterInstall(ClusterSpec spec, NodeSpec node, NodeObservation seen, LocalObservation local)
    {
        if (BootsArchive(spec, node, seen, local))
        {
            return null;
        }

        var image = NodeImage.Select(spec, node);
        List<ConfigChange> changes =
            image.Archive is { } archive ? [Change("installer", image.Reference, Path.GetFileName(archive))]
            : seen is { Talos: not null, Boot: { } boot } ? [.. ReleaseChanges(image, seen, boot), .. RoleChanges(spec, node, image, boot)]
            : [];
        return changes.Count == 0 ? null : Action(UpgradeStage.AfterConfig, spec, node, seen, local, changes);
    }

    /// <summary>
    /// True if it is unknown whether the node has received this installer archive, based on the local file and the last upgrade record.
    /// </summary>
    private static bool IsArchiveUnknown(NodeImage image, NodeSpec node, NodeObservation seen, LocalObservation local)
    {
        var record = local.FindUpgrade(node.Name, seen);
        if (image.IsBuiltByUp)
        {
            return record?.Image != image.Name;
        }

        return image.Archive is not null && (local.IdentifyArchive(image) is null || record is null);
    }

    private static bool LacksArchive(NodeImage image, NodeSpec node, LocalObservation local) =>
        image.Archive is not null
        && local.Upgraded.GetValueOrDefault(node.Name) is { } record
        && record.Image != local.IdentifyArchive(image);

    /// <summary>
    /// Detects a downgrade of the filter: an older Slipway would replace the filter that a newer one installed, unless the spec pins the
    /// version.
    /// </summary>
    private static Downgrade? FindFilterDowngrade(NodeImage image, NodeObservation seen) =>
        image is { IsBuiltByUp: true, FilterVersion: { } wanted } && ReleaseVersion.TryParse(seen.FilterVersion, out var runs)
            ? Downgrade.Find(FilterExtension.Name, "xdp.version", runs, wanted)
            : null;

    private static PlannedAction Action(
        UpgradeStage moment,
        ClusterSpec spec,
        NodeSpec node,
        NodeObservation seen,
        LocalObservation local,
        IReadOnlyList<ConfigChange> changes
    )
    {
        var image = NodeImage.Select(spec, node);
        var downgrade = changes.Any(change => change.Path == "talos")
            ? Downgrade.Find("Talos", "talos.version", seen.Talos, image.Talos)
            : null;
        downgrade ??= FindFilterDowngrade(image, seen);
        var upgrade = PlannedAction
            .Update(node.Name, $"{(downgrade is null ? "upgrade" : "downgrade")} to {image.Name}{Size(image, local)}", ActionCost.Upgrade)
            .With([.. changes.Select(Assess)]) with
        {
            Disks = PendingVolumes.FindDisksAtBoot(node, seen),
            Consequences = [$"reboots to apply {string.Join(", ", changes.Select(Cause).Distinct())}"],
        };
        upgrade = upgrade.As(downgrade);
        return LastUpgrade.Find(seen, local) is { } last
            ? RollbackRules.Judge(upgrade, RollbackRules.CreateMark(moment, spec, node, seen, local), last, local)
            : upgrade;
    }

    private static PlannedChange Assess(ConfigChange change) =>
        PlannedChange.From(change, change.Kind == ChangeKind.Removed ? Risks.Reboot | Risks.Validator : Risks.Reboot);

    private static string Cause(ConfigChange change) =>
        change.Path.Split('.')[0] switch
        {
            "talos" => $"Talos {change.After}",
            "kernelArguments" => "changed kernel arguments",
            "extensions" => "changed extensions",
            _ => "a different installer image",
        };

    private static string Size(NodeImage image, LocalObservation local) =>
        image.Archive is { } archive && local.Archives.GetValueOrDefault(archive) is { Problem: null } file
            ? string.Create(CultureInfo.InvariantCulture, $", sent from here ({file.Bytes / 1e6:0.#} MB)")
            : "";

    private static List<ConfigChange> ImageChanges(
        ClusterSpec spec,
        NodeImage image,
        NodeSpec node,
        NodeObservation seen,
        BootObservation boot,
        LocalObservation local
    )
    {
        var changes = ReleaseChanges(image, seen, boot);
        if (image.SchematicId is not null)
        {
            return changes;
        }

        changes.AddRange(ExtensionChanges(image, boot));

        // An upgrade to a built installer lists the missing arguments, because its name contains only their checksum.
        List<ConfigChange> arguments = image.IsBuiltHere ? [.. MissingArguments(image, boot)] : [];

        // If no record says which archive the node received, missing arguments prove that it runs another image.
        var runsOtherImage = arguments.Count > 0 && IsArchiveUnknown(image, node, seen, local);
        if (changes.Count > 0 || runsOtherImage)
        {
            return [.. changes, .. arguments];
        }

        var otherImage = image switch
        {
            { IsBuiltByUp: true } => FindOtherImageByInputs(image, node, seen, local),
            { Archive: { } archive } => FindOtherImageByDigest(archive, node, seen, local),
            // The stock installer has no schematic, so only the upgrade record distinguishes it from an image with the XDP filter.
            { IsStock: true } when SwitchedOffFilter.FindBuiltImage(spec, node, seen, local) is { } built => built,
            _ => FindOtherImageByName(image, node, seen, local),
        };
        return otherImage is null ? [] : [Change("installer", otherImage, image.Name), .. arguments];
    }

    /// <summary>Lists the differences, reported by the node, that prove it runs another image.</summary>
    private static List<ConfigChange> ReleaseChanges(NodeImage image, NodeObservation seen, BootObservation boot)
    {
        var changes = new List<ConfigChange>();
        if (seen.Talos != image.Talos)
        {
            changes.Add(Change("talos", seen.Talos!.ToString(), image.Talos.ToString()));
        }

        if (image.SchematicId is { } wanted && !RunsSchematic(boot, wanted))
        {
            changes.AddRange(SchematicChanges(image, boot));
        }

        // Report the kernel arguments of the running factory image as removed, because the stock installer has none. Only an upgrade can
        // remove them.
        if (image.IsStock && boot.Schematic is { KernelArguments.Count: > 0 } other)
        {
            changes.AddRange(Differences("kernelArguments", other.KernelArguments, []));
        }

        return changes;
    }

    /// <summary>True if the node runs the wanted schematic. A non-factory image without extensions counts as the empty schematic.</summary>
    private static bool RunsSchematic(BootObservation boot, string wanted) =>
        boot.SchematicId == wanted || (boot is { SchematicId: null, Extensions.Count: 0 } && wanted == Schematic.Empty.Id);

    private static IEnumerable<ConfigChange> SchematicChanges(NodeImage image, BootObservation boot)
    {
        var changes = new List<ConfigChange>();
        var runs = boot.Schematic;
        if (runs is null && boot is { SchematicId: null, Extensions.Count: 0 })
        {
            // An image without a schematic and without extensions is stock Talos.
            runs = Schematic.Empty;
        }

        if (image.Schematic is { } wanted && runs is not null)
        {
            changes.AddRange(Differences("kernelArguments", runs.KernelArguments, wanted.KernelArguments));
            changes.AddRange(Differences("extensions", runs.Extensions, wanted.Extensions));
        }

        // If the node does not report the content of its schematic, describe the new one. The two IDs alone explain nothing.
        var content = image.Schematic?.Extensions.Concat(image.Schematic.KernelArguments.Select(KernelArgumentText.Mask)).ToList();
        string? note = null;
        if (changes.Count == 0 && content is not null)
        {
            note = $"the new one adds {string.Join(", ", content.DefaultIfEmpty("nothing"))} to Talos";
        }

        return changes.Append(Change("schematic", boot.SchematicId, image.SchematicId) with { Note = note });
    }

    /// <summary>
    /// Compares the running custom image with the wanted image by name. A node does not report the name, so it comes from an earlier run's
    /// record or from the node's config, which changes only after the upgrade. A name is ignored if its tag does not match the node's Talos
    /// version.
    /// </summary>
    /// <returns>The image that the node runs; null if that is the wanted image or unknown.</returns>
    private static string? FindOtherImageByName(NodeImage image, NodeSpec node, NodeObservation seen, LocalObservation local)
    {
        if (local.FindUpgrade(node.Name, seen)?.Left == image.Reference)
        {
            return UpgradeRecord.Former;
        }

        var live = !image.IsStock && seen.Config is { } config ? InstallImages.In(config) : null;
        if (live is null || live == image.Reference)
        {
            return null;
        }

        var noted = local.FindUpgrade(node.Name, seen) is { } record && HasBooted(record, seen) ? record.Image : null;
        var runs = new[] { noted, live }.FirstOrDefault(name => name is not null && MayBring(name, seen.Talos!));
        return runs == image.Reference ? null : runs;
    }

    /// <summary>False if the image was written during the current boot, so that it runs only after the next one.</summary>
    private static bool HasBooted(UpgradeRecord record, NodeObservation seen) =>
        record.WrittenIn is null || record.WrittenIn != seen.BootId;

    /// <summary>
    /// False if the image's tag has another Talos version. A suffix that operators append, as in <c>v1.13.9-2</c>, is ignored.
    /// </summary>
    private static bool MayBring(string image, ReleaseVersion talos) =>
        !ReleaseVersion.TryParse(image.Split('@')[0].Split(':')[^1], out var tagged)
        || (tagged.Major, tagged.Minor, tagged.Patch) == (talos.Major, talos.Minor, talos.Patch);

    /// <summary>
    /// Returns the image that the node runs, if that is known to differ from this archive; otherwise null. Only the upgrade records
    /// identify the image, because the config names only the original installer. Without a record, a node that shows no other difference is
    /// not upgraded.
    /// </summary>
    private static string? FindOtherImageByDigest(string archive, NodeSpec node, NodeObservation seen, LocalObservation local)
    {
        if (local.Archives.GetValueOrDefault(archive)?.Digest is not { } digest || local.FindUpgrade(node.Name, seen) is not { } record)
        {
            return null;
        }

        var runsArchive = local.IsRecordOf(digest, record, seen) && HasBooted(record, seen);
        return runsArchive ? null : record.Image;
    }

    /// <summary>
    /// Returns the image that the node runs or will boot, if its last upgrade record shows that it was built from other inputs than the
    /// wanted image; otherwise null. Unknown inputs cause no upgrade, because the node already has all contents of the wanted image.
    /// </summary>
    private static string? FindOtherImageByInputs(NodeImage image, NodeSpec node, NodeObservation seen, LocalObservation local)
    {
        if (local.FindUpgrade(node.Name, seen) is not { } record)
        {
            return null;
        }

        if (!HasBooted(record, seen))
        {
            return record.Image;
        }

        if (record.Image == UpgradeRecord.Former)
        {
            var leftImage = LastUpgrade.Find(seen, local)?.Mark.Image ?? record.Left;
            return leftImage == image.Name ? record.Image : null;
        }

        return MayHaveSameInputs(image, record.Image) ? null : record.Image;
    }

    private static List<ConfigChange> ArgumentChanges(ClusterSpec spec, NodeSpec node, NodeImage image, BootObservation boot) =>
        ArgumentPlaces.Find(spec, node) == ArgumentPlace.MachineConfig && boot is { Uki: false, Cmdline: { } cmdline }
            ?
            [
                .. image
                    .KernelArguments.Except(cmdline.Split(' '))
                    .Select(argument => Change("kernelArguments", null, KernelArgumentText.Mask(argument))),
            ]
            : [];
}

/// <summary>The point in a run at which a node is upgraded.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum UpgradeStage
{
    /// <summary>
    /// Before the node's config is sent, because the config is written for the new Talos version and an older version may reject it.
    /// </summary>
    BeforeConfig,

    /// <summary>
    /// After the node's config is sent. Up to Talos 1.11, GRUB's kernel arguments come from the config at the time of the upgrade, and only
    /// a configured node accepts an uploaded installer (Talos: permissions of ImageService.Import).
    /// </summary>
    AfterConfig,
}
