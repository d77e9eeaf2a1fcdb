using Slipway.Core.Failures;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Comparing;

namespace Slipway.Core.Upgrades.Effects;

/// <summary>Whether a node has what it was upgraded for.</summary>
internal sealed class UpgradeResult(UpgradeStage stage, DesiredState desired, IFacts latest)
{
    public static UpgradeResult For(RunContext run, UpgradeStage stage) => new(stage, run.Wanted, run.Facts);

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
    public void ThrowIfNotUpgraded(NodeSpec node, NodeImage image, NodeObservation before, NodeObservation seen)
    {
        var hasFallenBack = HasFallenBack(image, before, seen);
        if (!hasFallenBack && seen.Talos == image.Talos && LostExtensions(image, before, seen) is { Count: > 0 } lost)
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

        if (hasFallenBack || UpgradePlanner.ForNode(stage, desired.Spec, node, seen, latest.Local) is not null)
        {
            throw new SlipwayException(FailureReason.Rejected, $"{node.Name} ({node.Address}): rebooted, but still runs the old image")
            {
                Node = node.Name,
                Expected = image.Name,
                Found =
                    stage == UpgradeStage.AfterConfig && image.Archive is null && Missing(node, seen) is { Length: > 0 } arguments
                        ? arguments
                        : Left(node, seen, hasFallenBack),
                Hint =
                    "a node that cannot boot a new image reverts to the old one; no other node was upgraded. Watch the console during the "
                    + $"next attempt, and check 'talosctl -n {node.Address} dmesg'; to stay on the old image, restore it in the spec",
            };
        }

        // Arguments that the config carries are not looked for before the node has its config.
        if (stage == UpgradeStage.BeforeConfig && image.SchematicId is not null && Missing(node, seen) is { Length: > 0 } missing)
        {
            throw new SlipwayException(
                FailureReason.Rejected,
                $"{node.Name} ({node.Address}): kernel arguments are missing after the upgrade"
            )
            {
                Node = node.Name,
                Expected = string.Join(' ', image.KernelArguments.Select(KernelArgumentText.Mask)),
                Found = missing,
                Hint = "no other node was upgraded; 'slipway plan' shows why each argument is missing",
            };
        }
    }

    private string Missing(NodeSpec node, NodeObservation seen) => KernelArgumentCheck.Describe(desired.Spec, node, seen) ?? "";

    private string Left(NodeSpec node, NodeObservation seen, bool hasFallenBack)
    {
        var left = (UpgradePlanner.ForNode(stage, desired.Spec, node, seen, latest.Local)?.Changes ?? []).Select(change =>
            $"{change.Path}: {change.Before ?? "nothing"} instead of {change.After ?? "nothing"}"
        );
        return string.Join("; ", hasFallenBack ? left.Append($"boot entry {seen.Boot!.Entry}, as before the upgrade") : left);
    }

    /// <summary>Extensions that the node had, and those that the spec lists for the image.</summary>
    private List<string> LostExtensions(NodeImage image, NodeObservation before, NodeObservation seen) =>
        seen.Boot is { } boot
            ?
            [
                .. (before.Boot?.Extensions ?? [])
                    .Select(had => had.Name)
                    .Except(desired.Spec.DropExtensions)
                    // A factory's name for an extension may differ from the extension's own.
                    .Union(image.SchematicId is null ? image.Extensions : [])
                    .Except(boot.Extensions.Select(has => has.Name))
                    .Order(StringComparer.Ordinal),
            ]
            : [];
}
