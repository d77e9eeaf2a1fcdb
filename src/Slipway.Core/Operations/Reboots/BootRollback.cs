using Slipway.Core.Refusals;
using Slipway.Core.Rollouts;

namespace Slipway.Core.Reboots;

/// <summary>
/// The rules of 'rollback --boot': finds the system in the other boot entry, refuses unsafe rollbacks, and verifies the result.
/// </summary>
internal static class BootRollback
{
    /// <param name="journaled">
    /// The Talos version before the last upgrade, according to the local run journals. Used if the node has no upgrade mark (the record of
    /// its last upgrade).
    /// </param>
    /// <exception cref="SlipwayException">Unsafe: the entry cannot be booted safely.</exception>
    public static OtherBootEntry FindOther(NodeSpec node, NodeObservation seen, LocalObservation local, ReleaseVersion? journaled)
    {
        if (DefaultBootEntry.FindOther(seen, local) is not null)
        {
            return new(seen.Talos) { System = BootedSystem.From(seen), IsRunning = true };
        }

        var last = LastUpgrade.Find(seen, local);

        // Up to Talos 1.12 the reboot is part of the upgrade, so an upgrade never waits for a separate reboot.
        var waits = last?.Progress == UpgradeProgress.AwaitsReboot && last.Seen.Talos!.IsAtLeast(1, 13);
        if (waits && !last!.Mark.IsWritten)
        {
            throw Refuse(
                node,
                "an upgrade was interrupted, so it is unknown which system a rollback would boot",
                "a finished upgrade",
                $"no response from the installer of {last.Mark.Image}",
                new NextStep("finish the upgrade with", AdvisedCommand.Up).Append(
                    $"; 'slipway reboot {node.Name}' boots its image if that was written"
                )
            );
        }

        // While an upgrade waits for its reboot, the new image is the default boot entry, so the other entry is the running system.
        var system =
            waits || last?.Progress == UpgradeProgress.RunsNew ? last!.Mark.Former
            : last?.Progress == UpgradeProgress.RunsFormer ? last.Mark.New
            : null;
        if (last?.HasNeverBooted == true || system?.HasFailed == true)
        {
            var afterMenu =
                last?.HasUnknownDefault == true
                    ? $". If you chose the running system in the boot menu, first run 'talosctl -n {node.Address} rollback' once"
                    : "";
            throw Refuse(
                node,
                "its other boot entry holds an image that has failed on it, or whose installation was interrupted",
                "a system that has worked",
                system is null ? $"{last!.Mark.Image}, which did not boot" : $"Talos {system.Talos} from an upgrade that failed",
                new NextStep("install the image of the spec with", AdvisedCommand.Up).Append(afterMenu)
            );
        }

        return system is null ? new(journaled) : new(ReleaseVersion.Parse(system.Talos)) { System = system, IsRunning = waits };
    }

    /// <summary>Whether the other system would start an older etcd than the node runs.</summary>
    /// <returns>Null if unknown.</returns>
    public static bool? HasOlderEtcd(NodeSpec node, NodeObservation seen, OtherBootEntry other)
    {
        if (node.Role != NodeRole.ControlPlane || seen.Talos is not { } runs)
        {
            return false;
        }

        // An upgrade spans at most two minor versions.
        var oldest = other.Talos ?? new ReleaseVersion(runs.Major, Math.Max(runs.Minor - 2, 0), 0);

        // An etcd image that the config pins applies to both systems.
        var mayBeOlder = EtcdVersions.FindMinor(seen.Config, oldest) < EtcdVersions.FindMinor(seen.Config, runs);
        if (!mayBeOlder)
        {
            return false;
        }

        // If the other system's version is unknown, the comparison above used a guessed version, so the result is unknown.
        return other.Talos is null ? null : true;
    }

    /// <summary>
    /// Refuses the rollback if etcd's data has been upgraded to a newer version. Call it only if <see cref="HasOlderEtcd"/> is true.
    /// </summary>
    /// <param name="members">The other control planes.</param>
    /// <exception cref="SlipwayException">Unsafe: no member is known to still run the older etcd.</exception>
    public static void ThrowIfEtcdMoved(NodeSpec node, NodeObservation seen, ReleaseVersion former, IEnumerable<NodeObservation> members)
    {
        if (EtcdVersions.FindMinor(seen.Config, former) is { } minor && EtcdVersions.HasMovedPast(minor, members))
        {
            var older = $"3.{minor}";
            var newer = $"3.{EtcdVersions.FindMinor(seen.Config, seen.Talos!)}";
            throw Refuse(
                node,
                $"Talos {former} has etcd {older}, which does not start on the data of etcd {newer}",
                $"etcd {newer} or later",
                $"etcd {older}",
                NextStep
                    .Do(
                        new ManualStep.EditSpec(null, "patches.controlPlane", null),
                        $"pin an image of etcd {newer} with cluster.etcd.image in patches.controlPlane and run",
                        AdvisedCommand.Up
                    )
                    .Append(", then run the same command again")
            );
        }
    }

    /// <exception cref="SlipwayException">
    /// Unsafe: the node's config has settings that the previous Talos version rejects and the running version accepts.
    /// </exception>
    public static void ThrowIfUnreadable(NodeSpec node, NodeObservation seen, ReleaseVersion former)
    {
        if (seen is not { Config: { } config, Talos: { } runs })
        {
            return;
        }

        var accepted = Errors(runs).Select(finding => (finding.Line, finding.Column)).ToHashSet();
        if (Errors(former).FirstOrDefault(finding => !accepted.Contains((finding.Line, finding.Column))) is { } problem)
        {
            throw Refuse(
                node,
                $"Talos {former} cannot read its machine config",
                $"a machine config for Talos {former}",
                problem.Message,
                new NextStep("first undo the run that changed the config; if that was the last run, use", AdvisedCommand.Rollback).Append(
                    ", and otherwise find it with 'slipway rollback --list'"
                )
            );
        }

        IEnumerable<Diagnostic> Errors(ReleaseVersion talos) =>
            ConfigValidator.Validate(seen.Name, config.Reveal(), talos).Where(finding => finding.Severity == Severity.Error);
    }

    /// <returns>False if the node reports nothing that distinguishes its two systems.</returns>
    /// <exception cref="SlipwayException">
    /// Rejected: the node booted the same system again, or a different system than the plan showed.
    /// </exception>
    public static bool Verify(NodeSpec node, OtherBootEntry other, NodeObservation before, NodeObservation seen)
    {
        var left = BootedSystem.From(before);
        var booted = BootedSystem.From(seen);
        var isSame = !other.IsRunning && booted.LooksLike(left);

        // Up to Talos 1.11, boot entries of the same version have the same name.
        var hasEntries = left.Entry is not null && booted.Entry is not null && seen.Talos?.IsAtLeast(1, 12) == true;
        if (isSame && hasEntries && left.Entry == booted.Entry)
        {
            throw new SlipwayException(FailureReason.Rejected, $"{node.Name} ({node.Address}): booted the same system again")
            {
                Node = node.Name,
                Expected = "the system of the other boot entry",
                Found = $"Talos {seen.Talos} from the boot entry {seen.Boot!.Entry}, as before",
                Step = ImageFixes
                    .Correct(node.Name, "or name a working image in the spec")
                    .After("the other system may not start on this machine: watch the console during the next attempt"),
            };
        }

        if (other.Talos is { } wanted && (wanted != seen.Talos || other.System?.LooksLike(booted) == false))
        {
            throw new SlipwayException(FailureReason.Rejected, $"{node.Name} ({node.Address}): did not boot its previous system")
            {
                Node = node.Name,
                Expected = $"Talos {wanted}, as before the last upgrade",
                Found = wanted == seen.Talos ? $"Talos {wanted} with other extensions or kernel arguments" : $"Talos {seen.Talos}",
                Step = ImageFixes
                    .Correct(node.Name, "name its image in the spec")
                    .After("another installer may have overwritten the previous system"),
            };
        }

        return !isSame || hasEntries;
    }

    private static SlipwayException Refuse(NodeSpec node, string why, string expected, string found, NextStep step) =>
        new(FailureReason.Unsafe, $"{node.Name} was not rebooted: {why}")
        {
            Node = node.Name,
            Expected = expected,
            Found = found,
            Step = step,
        };
}
