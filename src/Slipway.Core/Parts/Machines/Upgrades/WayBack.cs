using Slipway.Core.Installers;
using Slipway.Core.Refusals;
using Slipway.Core.Rollouts;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Upgrades;

/// <summary>
/// The second law, for images: a change keeps its way back. A disk holds two systems. The installer keeps the one that would boot next and
/// overwrites the other (Talos: bootloader/sdboot, Upgrade; bootloader/grub, flip). So it runs at most once in a boot, never with an image
/// that the node has booted in vain, and over the last system that worked only when an operator has read that in the plan.
/// <see cref="Effects.NodeUpgrader"/> is the only caller of the installer, and asks these rules before each call.
/// </summary>
internal static class WayBack
{
    /// <summary>The mark for an upgrade that would begin now.</summary>
    public static UpgradeMark CreateMark(UpgradeStage stage, ClusterSpec spec, NodeSpec node, NodeObservation seen, LocalObservation local)
    {
        var image = NodeImage.Select(spec, node);
        return new()
        {
            Machine = seen.Uuid,
            // An archive has the name that its maker gave it, which is the same for many.
            Image = (image.Archive is { } path ? local.Archives.GetValueOrDefault(path)?.Digest : null) ?? image.Reference,
            Arguments =
                stage == UpgradeStage.AfterConfig && ArgumentPlaces.Find(spec, node) == ArgumentPlace.MachineConfig
                    ? BootedSystem.Hash(image.KernelArguments.Select(KernelArgumentText.Mask))
                    : null,
            Talos = image.Talos.ToString(),
            Extensions = UpgradeResult.FindLostExtensions(spec, node, image, seen, seen with { Boot = new() }),
            IsDistinct = image.Talos != seen.Talos || (image.SchematicId is { } id && id != seen.Boot?.SchematicId),
            BootId = seen.BootId,
            AwaitsReady = seen.Ready && !local.IsDayZero,
            Former = BootedSystem.From(seen) with { HasFailed = LastUpgrade.Find(seen, local)?.RunsFailed == true },
        };
    }

    /// <summary>Whether the installer would write the same system as it did last.</summary>
    public static bool Repeats(this UpgradeMark next, LastUpgrade last) =>
        next.Image == last.Mark.Image && (next.Arguments is null || next.Arguments == last.Mark.Arguments);

    /// <summary>Adds to an upgrade what it means for the node's way back.</summary>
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

    /// <summary>How the upgrade takes the last system that worked; null when it does not, or is refused. A new cluster has none.</summary>
    public static string? FindLoss(UpgradeMark next, LastUpgrade last, LocalObservation local)
    {
        var name = last.Seen.Name;
        if (local.IsDayZero || IsInVain(next, last))
        {
            return null;
        }

        if (last.Progress == UpgradeProgress.Unknown)
        {
            return $"overwrites the former system if {name} has booted the image of an interrupted upgrade, which the node does not tell";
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

    /// <summary>Null when the installer may run.</summary>
    public static ChangeRefusal? FindRefusal(string image, UpgradeMark next, LastUpgrade? last, LocalObservation local)
    {
        if (last is null || local.IsDayZero || !IsInVain(next, last))
        {
            return null;
        }

        // A wipe keeps both systems on the disk, unless it erased the whole disk.
        var isRunning = last.Seen.Mode == NodeMode.Configured;
        if (!isRunning && !last.Seen.Disks.Any(disk => disk.IsSystemDisk))
        {
            return null;
        }

        var name = last.Seen.Name;
        return new ChangeRefusal(
            [name],
            $"{image} has booted on {name} and failed; to install it again would overwrite the former system",
            "an image that has not failed on the node",
            $"{image} beside the former Talos {last.Mark.Former.Talos}",
            isRunning
                ? ImageFixes.CorrectOrRollBack(name).Append(", after which an image of the same name can be tried again")
                : NextStep.Do(ImageFixes.SetInstaller(name), "name a corrected image in the spec, then run the same command again")
        );
    }

    /// <summary>The node runs this very image, and the plan still wants it.</summary>
    private static bool IsInVain(UpgradeMark next, LastUpgrade last) =>
        last is { Progress: UpgradeProgress.RunsNew, Mark.New: null or { HasFailed: true } } && next.Repeats(last);
}
