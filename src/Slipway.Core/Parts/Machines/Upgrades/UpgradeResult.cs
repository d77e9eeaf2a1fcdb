using Slipway.Core.Failures;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Upgrades;

/// <summary>Whether a node has what it was upgraded for.</summary>
internal static class UpgradeResult
{
    /// <summary>
    /// A node that cannot boot a new image boots the former one again by itself. Where both have the same version and no schematic, only
    /// the boot entry tells.
    /// </summary>
    public static bool HasFallenBack(NodeImage image, NodeObservation before, NodeObservation seen) =>
        image.Talos.IsAtLeast(1, 12)
        && before.Boot?.Entry is { } entry
        && entry == seen.Boot?.Entry
        // Talos guesses the entry after a kexec. A new version is the better witness.
        && (seen.Talos != image.Talos || before.Talos == image.Talos);

    /// <exception cref="SlipwayException">Rejected: the node runs its former system, or lacks extensions or kernel arguments.</exception>
    public static void ThrowIfNotUpgraded(
        UpgradeStage stage,
        ClusterSpec spec,
        NodeSpec node,
        NodeObservation before,
        NodeObservation seen,
        LocalObservation local
    )
    {
        var image = NodeImage.Select(spec, node);
        var (left, missing) = (UpgradePlanner.ForNode(stage, spec, node, seen, local), KernelArgumentCheck.Describe(spec, node, seen));
        var hasFallenBack = HasFallenBack(image, before, seen);
        if (!hasFallenBack && seen.Talos == image.Talos && FindLostExtensions(spec, image, before, seen) is { Count: > 0 } lost)
        {
            throw new SlipwayException(
                FailureReason.Rejected,
                $"{node.Name} ({node.Address}): the new image lacks {(lost.Count == 1 ? "the extension" : "the extensions")} "
                    + string.Join(", ", lost)
            )
            {
                Node = node.Name,
                Expected = $"{image.Name} with {string.Join(", ", lost)}",
                Found =
                    seen.Boot!.Extensions.Count == 0 ? "no extensions" : string.Join(", ", seen.Boot.Extensions.Select(has => has.Name)),
                Hint =
                    "no other node was upgraded; use an installer that contains them, or list them in talos.dropExtensions; "
                    + $"'slipway rollback --boot {node.Name}' boots the former system",
            };
        }

        if (hasFallenBack || left is not null)
        {
            throw new SlipwayException(FailureReason.Rejected, $"{node.Name} ({node.Address}): rebooted, but still runs the old image")
            {
                Node = node.Name,
                Expected = image.Name,
                Found =
                    stage == UpgradeStage.AfterConfig && image.Archive is null && missing is not null
                        ? missing
                        : Describe(left, seen, hasFallenBack),
                Hint =
                    "a node that cannot boot a new image reverts to the old one; no other node was upgraded. Watch the console during the "
                    + $"next attempt, and check 'talosctl -n {node.Address} dmesg'; to stay on the old image, restore it in the spec",
            };
        }

        // Arguments that the config carries are not looked for before the node has its config. A new cluster has nothing to protect:
        // it is brought up, and its verification names the arguments.
        var isDue =
            stage == UpgradeStage.AfterConfig
                ? !local.IsDayZero
                : image.SchematicId is not null || ArgumentPlaces.Find(spec, node) == ArgumentPlace.Image;
        if (isDue && missing is not null)
        {
            throw new SlipwayException(
                FailureReason.Rejected,
                $"{node.Name} ({node.Address}): kernel arguments are missing after the upgrade"
            )
            {
                Node = node.Name,
                Expected = string.Join(' ', image.KernelArguments.Select(KernelArgumentText.Mask)),
                Found = missing,
                Hint = $"no other node was upgraded; {Remedy(node)}",
            };
        }
    }

    /// <summary>
    /// A node that a bad image left without arguments or extensions needs no upgrade by the plan: it runs the image of the spec. A run
    /// that is started again must stop at it all the same.
    /// </summary>
    /// <param name="next">The nodes that are to be upgraded.</param>
    /// <exception cref="SlipwayException">Rejected.</exception>
    public static void ThrowIfFailedEarlier(IReadOnlyList<NodeSpec> next, DesiredState desired, ObservedState observed)
    {
        var (spec, local) = (desired.Spec, observed.Local);
        var images = next.Select(node => NodeImage.Select(spec, node).Name).ToHashSet();
        foreach (var node in desired.NodesInScope.Where(_ => next.Count > 0 && !local.IsDayZero))
        {
            if (
                observed.Nodes.GetValueOrDefault(node.Name) is not { Mode: NodeMode.Configured, Boot: { Installing: false } boot } seen
                || Enum.GetValues<UpgradeStage>().Any(stage => UpgradePlanner.ForNode(stage, spec, node, seen, local) is not null)
            )
            {
                continue;
            }

            // The image's name tells of a run from another machine, of which there is no record here.
            var (image, record) = (NodeImage.Select(spec, node).Name, local.Upgraded.GetValueOrDefault(node.Name));
            var lost = (record?.LostExtensions ?? []).Except(spec.DropExtensions).Except(boot.Extensions.Select(has => has.Name)).ToList();
            var lacks = lost.Count > 0 ? $"{node.Name} lacks {string.Join(", ", lost)}" : KernelArgumentCheck.Describe(spec, node, seen);
            if (lacks is not null && (record is not null || images.Contains(image)))
            {
                throw new SlipwayException(FailureReason.Rejected, $"no node was upgraded, because {image} failed on {node.Name}")
                {
                    Node = node.Name,
                    Expected = $"{node.Name} with its kernel arguments and extensions",
                    Found = lacks,
                    Hint = Remedy(node),
                };
            }
        }
    }

    private static string Remedy(NodeSpec node) =>
        $"correct the installer or the profile in the spec, then run 'slipway up'; 'slipway rollback --boot {node.Name}' boots the former "
        + "system";

    private static string Describe(PlannedAction? upgrade, NodeObservation seen, bool hasFallenBack)
    {
        var left = (upgrade?.Changes ?? []).Select(change =>
            $"{change.Path}: {change.Before ?? "nothing"} instead of {change.After ?? "nothing"}"
        );
        return string.Join("; ", hasFallenBack ? left.Append($"boot entry {seen.Boot!.Entry}, as before the upgrade") : left);
    }

    /// <summary>Extensions that the node had, and those that the spec lists for the image.</summary>
    public static List<string> FindLostExtensions(ClusterSpec spec, NodeImage image, NodeObservation before, NodeObservation seen) =>
        seen.Boot is { } boot
            ?
            [
                .. (before.Boot?.Extensions ?? [])
                    .Select(had => had.Name)
                    .Except(spec.DropExtensions)
                    // A factory's name for an extension may differ from the extension's own.
                    .Union(image.SchematicId is null ? image.Extensions : [])
                    .Except(boot.Extensions.Select(has => has.Name))
                    .Order(StringComparer.Ordinal),
            ]
            : [];
}
