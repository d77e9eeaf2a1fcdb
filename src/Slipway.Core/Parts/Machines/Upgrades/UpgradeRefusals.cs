using System.ComponentModel;
using Slipway.Core.Installers;
using Slipway.Core.Refusals;
using Slipway.Core.Rollouts;

namespace Slipway.Core.Upgrades;

/// <summary>Upgrades that would harm a node, found before the first one begins.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class UpgradeRefusals
{
    /// <summary>One for each node that a run would upgrade, and must not.</summary>
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        Find(UpgradePlanner.BeforeConfig(desired, observed).Concat(UpgradePlanner.AfterConfig(desired, observed)), desired, observed);

    internal static IEnumerable<ChangeRefusal> Find(IEnumerable<PlannedAction> upgrades, DesiredState desired, ObservedState observed)
    {
        var nodes = upgrades.Select(upgrade => desired.Spec.Nodes.First(node => node.Name == upgrade.Target)).Distinct().ToList();
        return nodes
            .Select(node => Find(desired.Spec, node, observed.Nodes[node.Name]))
            .OfType<ChangeRefusal>()
            .Concat(UpgradeResult.FindEarlierFailures(nodes.FindAll(node => desired.Concerns(node.Name)), desired, observed));
    }

    /// <summary>Why a node must not be upgraded as the spec wants; null when it may.</summary>
    public static ChangeRefusal? Find(ClusterSpec spec, NodeSpec node, NodeObservation seen)
    {
        if (seen is not { Talos: { } runs, Boot: { } boot })
        {
            return null;
        }

        var image = NodeImage.Select(spec, node);
        if (ImageLosses.Find(spec, node, seen, boot) is { } losses)
        {
            return losses;
        }

        return image.Archive is not null && !runs.IsAtLeast(1, 13)
            ? new ChangeRefusal(
                [node.Name],
                $"Talos {runs} does not support installer archives",
                "a node with Talos 1.13 or later",
                $"Talos {runs}",
                "first upgrade it to 1.13 with an installer from a registry: use 'installer' instead of 'installerArchive' for that "
                    + $"run; '{InstallerTag.Command} --push REGISTRY/NAME' does that"
            )
            : Versions(node, runs, image.Talos) ?? Kubernetes(node, seen, runs, image.Talos);
    }

    /// <summary>
    /// Talos takes hosts up to two lines older (pkg/machinery/compatibility, MinimumHostUpgradeVersion of talos110 to talos114).
    /// It would take newer ones too, but the config on such a node may have kinds that the older line does not know, and it
    /// would come up in maintenance mode.
    /// </summary>
    private static ChangeRefusal? Versions(NodeSpec node, ReleaseVersion runs, ReleaseVersion wanted) =>
        runs.Major != wanted.Major || wanted.Minor - runs.Minor > 2
            ? new ChangeRefusal(
                [node.Name],
                $"Talos {runs.Line} cannot be upgraded directly to {wanted}",
                $"at most two minor versions newer than {runs}",
                wanted.ToString(),
                NextStep.Do(
                    ImageFixes.SetVersion(node, runs) with
                    {
                        Value = null,
                    },
                    $"first set talos.version to {runs.Major}.{runs.Minor + 2} or lower"
                )
            )
        : wanted.Minor < runs.Minor
            ? new ChangeRefusal(
                [node.Name],
                $"Talos {wanted} is older than {runs} on the node, and may not understand the config on its disk",
                $"{runs.Line} or later",
                wanted.ToString(),
                NextStep
                    .Do(ImageFixes.SetVersion(node, runs), $"set talos.version to {runs} in the spec")
                    .Or(
                        new("or boot the system from before the last upgrade with", AdvisedCommand.Rollback.With("--boot", node.Name)),
                        ", "
                    )
            )
        : null;

    /// <summary>
    /// The node boots the new Talos with the config that it has: 1.14 refuses it for a Kubernetes that it does not support, and the node
    /// never comes back (controllers/config/acquire.go); 1.11 to 1.13 take no change of it that leaves kubelet as it is.
    /// </summary>
    private static ChangeRefusal? Kubernetes(NodeSpec node, NodeObservation seen, ReleaseVersion runs, ReleaseVersion wanted) =>
        runs.Line != wanted.Line
        && TalosRelease.Assume(wanted) is var release
        && seen.Config is { } config
        && RunningSettings.Read(config.Reveal(), runs).Kubernetes.Values.Where(version => !release.Supports(version)).Min()
            is { } kubernetes
            ? new ChangeRefusal(
                [node.Name],
                $"Talos {wanted} does not support Kubernetes {kubernetes}, which the node runs",
                $"Kubernetes {release.KubernetesRange}",
                kubernetes.ToString(),
                NextStep.Do(ImageFixes.SetVersion(node, runs), $"first upgrade Kubernetes alone: keep talos.version at {runs} for that run")
            )
            : null;
}
