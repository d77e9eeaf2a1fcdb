using Slipway.Core.Installers;
using Slipway.Core.Refusals;
using Slipway.Core.Rollouts;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Upgrades;

/// <summary>
/// Ensures that an upgrade can be rolled back. A disk holds two systems. The installer keeps the one that would boot next and overwrites
/// the other (Talos: bootloader/sdboot, Upgrade; bootloader/grub, flip). Three rules follow. The installer runs at most once per boot. It
/// never reinstalls an image that has booted on the node and failed. It overwrites the last working system only if the plan says so.
/// <see cref="Effects.NodeUpgrader"/> is the only caller of the installer, and checks these rules before each call.
/// </summary>
internal static class RollbackRules
{
    /// <summary>Creates the <see cref="UpgradeMark"/> that records an upgrade starting now.</summary>
    public static UpgradeMark CreateMark(UpgradeStage stage, ClusterSpec spec, NodeSpec node, NodeObservation seen, LocalObservation local)
    {
        var image = NodeImage.Select(spec, node);
        var hasArgumentsInConfig = stage == UpgradeStage.AfterConfig && ArgumentPlaces.Find(spec, node) == ArgumentPlace.MachineConfig;
        var changesSchematic = image.SchematicId is { } id && id != seen.Boot?.SchematicId;
        return new()
        {
            Machine = seen.Uuid,
            Image = local.IdentifyArchive(image) ?? image.Reference,
            Digest = image.IsBuiltByUp ? local.Archives.GetValueOrDefault(image.Archive!)?.Digest : null,
            Arguments = hasArgumentsInConfig ? BootedSystem.Hash(image.KernelArguments.Select(KernelArgumentText.Mask)) : null,
            Talos = image.Talos.ToString(),
            Extensions = UpgradeResult.FindLostExtensions(spec, node, image, seen, seen with { Boot = new() }),
            IsDistinct = image.Talos != seen.Talos || changesSchematic,
            BootId = seen.BootId,
            AwaitsReady = seen.Ready && !local.IsDayZero,
            Former = BootedSystem.From(seen) with { HasFailed = LastUpgrade.Find(seen, local)?.RunsFailed == true },
        };
    }

    /// <summary>True if the installer would write the same system as in the last upgrade.</summary>
    public static bool Repeats(this UpgradeMark next, LastUpgrade last) =>
        next.Image == last.Mark.Image && (next.Arguments is null || next.Arguments == last.Mark.Arguments);

    /// <summary>Returns the planned upgrade with notes on how it affects the node's ability to roll back.</summary>
    public static PlannedAction Judge(PlannedAction upgrade, UpgradeMark next, LastUpgrade last, LocalObservation local)
    {
        var loss = FindLoss(next, last, local);
        var repeats = next.Repeats(last);
        var pending =
            last.Progress == UpgradeProgress.AwaitsReboot && !(repeats && last.Mark.IsWritten) && last.Seen.Talos!.IsAtLeast(1, 13)
                ? "may reboot twice: an earlier run has called the installer, which must not run again before a reboot"
                : null;
        return upgrade with
        {
            Consequences = [.. upgrade.Consequences, .. new[] { loss, pending }.OfType<string>()],
            LosesWayBack = loss is not null,
            Loss = loss is null ? null : $"a system to go back to: the upgrade {loss}",
            HasFailedBefore = repeats && (last.HasFallenBack || IsInVain(next, last)),
        };
    }

    /// <summary>
    /// Describes how the upgrade overwrites the last working system. Returns null if that system is kept, if the upgrade is refused anyway,
    /// or if the cluster is new.
    /// </summary>
    public static string? FindLoss(UpgradeMark next, LastUpgrade last, LocalObservation local)
    {
        var name = last.Seen.Name;
        if (local.IsDayZero || IsInVain(next, last))
        {
            return null;
        }

        if (last.Progress == UpgradeProgress.Unknown)
        {
            return $"overwrites the previous system if {name} has booted the image of an interrupted upgrade, "
                + "which the node does not report";
        }

        if (last.HasUnknownDefault)
        {
            return $"overwrites the running system if you chose it in the boot menu of {name} and have not run 'talosctl rollback' since";
        }

        var otherWorks = last.Progress == UpgradeProgress.RunsNew ? !last.Mark.Former.HasFailed : !last.Mark.IsWritten;
        return last.RunsFailed && otherWorks
            ? $"overwrites the last system that worked on {name}; to keep that, first run 'slipway rollback --boot {name}'"
            : null;
    }

    /// <summary>Refuses to reinstall an image that has already booted and failed on the node; null if the installer may run.</summary>
    public static ChangeRefusal? FindRefusal(string image, UpgradeMark next, LastUpgrade? last, LocalObservation local)
    {
        if (last is null || local.IsDayZero || !IsInVain(next, last))
        {
            return null;
        }

        // Allow the reinstall if a wipe has erased the whole system disk. Any other wipe leaves both Talos installations on it.
        var isRunning = last.Seen.Mode == NodeMode.Configured;
        if (!isRunning && !last.Seen.Disks.Any(disk => disk.IsSystemDisk))
        {
            return null;
        }

        var name = last.Seen.Name;
        return new ChangeRefusal(
            [name],
            $"{image} has booted on {name} and failed; installing it again would overwrite the previous system",
            "an image that has not failed on the node",
            $"{image} installed next to the previous Talos {last.Mark.Former.Talos}",
            isRunning
                ? ImageFixes.CorrectOrRollBack(name).Append(", after which an image of the same name can be tried again")
                : NextStep.Do(ImageFixes.SetInstaller(name), "name a corrected image in the spec, then run the same command again")
        );
    }

    /// <summary>True if the node already runs this image and it has not passed the checks, so installing it again cannot help.</summary>
    private static bool IsInVain(UpgradeMark next, LastUpgrade last) =>
        last is { Progress: UpgradeProgress.RunsNew, Mark.New: null or { HasFailed: true } } && next.Repeats(last);
}
