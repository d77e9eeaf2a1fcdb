using Slipway.Core.Installers;
using Slipway.Core.Refusals;
using Slipway.Core.Rollouts;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Upgrades;

/// <summary>Checks that an upgrade had the intended result.</summary>
internal static class UpgradeResult
{
    private const string Stopped = "the upgrade has stopped at this node";

    /// <summary>
    /// True if the node failed to boot the new image and automatically fell back to the previous one. The version, extensions and kernel
    /// arguments must match too, because Talos only guesses the boot entry after a kexec (controllers/runtime/booted_entry.go).
    /// </summary>
    public static bool HasFallenBack(NodeImage image, NodeObservation before, NodeObservation seen) =>
        image.Talos.IsAtLeast(1, 12)
        && before.Boot?.Entry is { } entry
        && entry == seen.Boot?.Entry
        && BootedSystem.From(seen).LooksLike(BootedSystem.From(before));

    /// <summary>
    /// Creates the error for a node that restarted before its installer finished. That does not mean that the image is faulty.
    /// </summary>
    public static SlipwayException Restarted(NodeSpec node, NodeImage image, NodeObservation seen) =>
        new(FailureReason.Rejected, $"{node.Name} ({node.Address}): restarted before {image.Name} was written")
        {
            Node = node.Name,
            Expected = "the node stays up until its installer has ended",
            Found = $"a new boot of Talos {seen.Talos}, with no sign of the new image",
            Step = NextStep.Retry(
                "look for a power cut, a crash or a manual reboot in the machine's event log, then run the same command to continue"
            ),
        };

    /// <exception cref="SlipwayException">Rejected: the node runs its previous image, or lacks extensions or kernel arguments.</exception>
    public static void ThrowIfNotUpgraded(
        UpgradeStage stage,
        ClusterSpec spec,
        NodeSpec node,
        NodeObservation before,
        NodeObservation seen,
        LocalObservation local,
        IEnumerable<NodeObservation> allNodes
    )
    {
        var image = NodeImage.Select(spec, node);
        var remainingUpgrade = UpgradePlanner.ForNode(stage, spec, node, seen, local);
        var missingArguments = KernelArgumentCheck.Describe(spec, node, seen);
        var hasFallenBack = HasFallenBack(image, before, seen);
        var runsNewVersion = !hasFallenBack && seen.Talos == image.Talos;
        if (runsNewVersion && FindLostExtensions(spec, node, image, before, seen) is { Count: > 0 } lost)
        {
            throw CreateLostExtensionsFailure(node, image, seen, lost);
        }

        if (hasFallenBack || remainingUpgrade is not null)
        {
            var argumentsFound = stage == UpgradeStage.AfterConfig && image.Archive is null ? missingArguments : null;
            var found = argumentsFound ?? Describe(remainingUpgrade, seen, hasFallenBack);
            throw CreateOldImageFailure(node, image, before, found, ImageFixes.KeepRunning(node, seen.Talos, image.Talos, allNodes));
        }

        if (LacksArguments(stage, spec, node, seen, local))
        {
            throw new SlipwayException(
                FailureReason.Rejected,
                $"{node.Name} ({node.Address}): kernel arguments are missing after the upgrade"
            )
            {
                Node = node.Name,
                Expected = string.Join(' ', image.KernelArguments.Select(KernelArgumentText.Mask)),
                Found = missingArguments,
                Step = ImageFixes.CorrectOrRollBack(node.Name).After(Stopped),
            };
        }
    }

    /// <summary>
    /// True if missing kernel arguments must fail the upgrade. Arguments that come from the config are checked only once the node has its
    /// config. A new cluster has no workload to protect, so its run continues and the final verification reports them.
    /// </summary>
    public static bool LacksArguments(UpgradeStage stage, ClusterSpec spec, NodeSpec node, NodeObservation seen, LocalObservation local) =>
        KernelArgumentCheck.Missing(spec, node, seen).Count > 0
        && (
            stage == UpgradeStage.AfterConfig
                ? !local.IsDayZero
                : NodeImage.Select(spec, node).SchematicId is not null || ArgumentPlaces.Find(spec, node) == ArgumentPlace.Image
        );

    /// <summary>
    /// Describes the extensions or kernel arguments that the node lacks because of a faulty image, or returns null. The plan has no upgrade
    /// for such a node, because it runs the spec's image.
    /// </summary>
    public static string? FindLacks(ClusterSpec spec, NodeSpec node, NodeObservation? seen, LocalObservation local)
    {
        if (
            seen is not { Mode: NodeMode.Configured, Boot: { Installing: false } boot }
            || Enum.GetValues<UpgradeStage>().Any(stage => UpgradePlanner.ForNode(stage, spec, node, seen, local) is not null)
        )
        {
            return null;
        }

        var noted = local.FindUpgrade(node.Name, seen)?.LostExtensions ?? [];
        var lost = noted.Except(spec.DropExtensions).Except(boot.Extensions.Select(has => has.Name)).ToList();
        return lost.Count > 0 ? $"{node.Name} lacks {string.Join(", ", lost)}" : KernelArgumentCheck.Describe(spec, node, seen);
    }

    /// <summary>Refuses further upgrades if the image has failed on a node in an earlier run.</summary>
    /// <param name="next">The nodes that would be upgraded.</param>
    public static IEnumerable<ChangeRefusal> FindEarlierFailures(
        IReadOnlyList<NodeSpec> next,
        DesiredState desired,
        ObservedState observed
    ) => [.. FindRepeats(next, desired.Spec, observed), .. FindLacking(next, desired, observed)];

    private static IEnumerable<ChangeRefusal> FindRepeats(IReadOnlyList<NodeSpec> next, ClusterSpec spec, ObservedState observed) =>
        from node in next
        let last = LastUpgrade.Find(observed.Nodes.GetValueOrDefault(node.Name), observed.Local)
        where last is not null
        let isFirst = UpgradePlanner.ForNode(UpgradeStage.BeforeConfig, spec, node, last.Seen, observed.Local) is not null
        let mark = RollbackRules.CreateMark(
            isFirst ? UpgradeStage.BeforeConfig : UpgradeStage.AfterConfig,
            spec,
            node,
            last.Seen,
            observed.Local
        )
        let refusal = RollbackRules.FindRefusal(NodeImage.Select(spec, node).Name, mark, last, observed.Local)
        where refusal is not null
        select refusal;

    private static IEnumerable<ChangeRefusal> FindLacking(IReadOnlyList<NodeSpec> next, DesiredState desired, ObservedState observed) =>
        from node in desired.NodesInScope
        where next.Count > 0 && !observed.Local.IsDayZero
        let image = NodeImage.Select(desired.Spec, node).Name
        let seen = observed.Nodes.GetValueOrDefault(node.Name)
        // Check nodes that have an upgrade record. Also check nodes whose image matches a pending upgrade, because an earlier run may have
        // upgraded them without leaving a record.
        where
            observed.Local.FindUpgrade(node.Name, seen) is not null
            || next.Any(other => NodeImage.Select(desired.Spec, other).Name == image)
        let lacks = FindLacks(desired.Spec, node, seen, observed.Local)
        where lacks is not null
        select new ChangeRefusal(
            [node.Name],
            $"no other node is upgraded, because {image} failed on {node.Name}",
            $"{node.Name} with its kernel arguments and extensions",
            lacks,
            ImageFixes.CorrectOrRollBack(node.Name)
        );

    private static SlipwayException CreateLostExtensionsFailure(NodeSpec node, NodeImage image, NodeObservation seen, List<string> lost)
    {
        var noun = lost.Count == 1 ? "the extension" : "the extensions";
        var names = string.Join(", ", lost);
        var present = seen.Boot!.Extensions;
        var orDrop = lost.TrueForAll(image.Extensions.Contains) ? "" : ", or list them in talos.dropExtensions";
        return new(FailureReason.Rejected, $"{node.Name} ({node.Address}): the new image lacks {noun} {names}")
        {
            Node = node.Name,
            Expected = $"{image.Name} with {names}",
            Found = present.Count == 0 ? "no extensions" : string.Join(", ", present.Select(extension => extension.Name)),
            Step = ImageFixes
                .Correct(node.Name, $"use an installer that contains them{orDrop}")
                .Or(ImageFixes.RollBack(node.Name))
                .After(Stopped),
        };
    }

    private static SlipwayException CreateOldImageFailure(
        NodeSpec node,
        NodeImage image,
        NodeObservation before,
        string found,
        NextStep keepRunning
    )
    {
        var powerCutNote = before.Talos?.IsAtLeast(1, 13) == false ? "A power cut during the upgrade looks the same. " : "";
        var explanation =
            $"when a new Talos fails to start, it reverts to the old one; {Stopped}. "
            + powerCutNote
            + $"Watch the console during the next attempt, and check 'talosctl -n {node.Address} dmesg'";
        return new(FailureReason.Rejected, $"{node.Name} ({node.Address}): rebooted, but still runs the old image")
        {
            Node = node.Name,
            Expected = image.Name,
            Found = found,
            Step = keepRunning.After(explanation),
        };
    }

    private static string Describe(PlannedAction? upgrade, NodeObservation seen, bool hasFallenBack)
    {
        var left = (upgrade?.Changes ?? []).Select(change =>
            $"{change.Path}: {change.Before ?? "nothing"} instead of {change.After ?? "nothing"}"
        );
        return string.Join("; ", hasFallenBack ? left.Append($"boot entry {seen.Boot!.Entry}, as before the upgrade") : left);
    }

    /// <summary>Lists the extensions that are missing although the node had them before or the spec lists them for the image.</summary>
    public static List<string> FindLostExtensions(
        ClusterSpec spec,
        NodeSpec node,
        NodeImage image,
        NodeObservation before,
        NodeObservation seen
    )
    {
        if (seen.Boot is not { } boot)
        {
            return [];
        }

        var expected = (before.Boot?.Extensions ?? []).Select(extension => extension.Name).Except(NodeImage.Droppable(spec, node));

        // Ignore the spec's list for a factory image, because the factory's name for an extension may differ from the name that the node
        // reports.
        if (image.SchematicId is null)
        {
            expected = expected.Union(image.Extensions);
        }

        return [.. expected.Except(boot.Extensions.Select(extension => extension.Name)).Order(StringComparer.Ordinal)];
    }
}
