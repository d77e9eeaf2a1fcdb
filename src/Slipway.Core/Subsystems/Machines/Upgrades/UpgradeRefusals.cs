using System.ComponentModel;
using Slipway.Core.Installers;
using Slipway.Core.Refusals;
using Slipway.Core.Rollouts;

namespace Slipway.Core.Upgrades;

/// <summary>Finds upgrades that would harm a node, before the first upgrade begins.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class UpgradeRefusals
{
    /// <summary>Returns a refusal for each planned upgrade that must not happen.</summary>
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        Find(UpgradePlanner.BeforeConfig(desired, observed).Concat(UpgradePlanner.AfterConfig(desired, observed)), desired, observed)
            .Concat(MissingExtensions.Find(desired, observed));

    internal static IEnumerable<ChangeRefusal> Find(IEnumerable<PlannedAction> upgrades, DesiredState desired, ObservedState observed)
    {
        var nodes = upgrades.Select(upgrade => desired.Spec.Nodes.First(node => node.Name == upgrade.Target)).Distinct().ToList();
        return nodes
            .Select(node => Find(desired.Spec, node, observed.Nodes[node.Name]))
            .OfType<ChangeRefusal>()
            .Concat(UpgradeResult.FindEarlierFailures(nodes.FindAll(node => desired.Concerns(node.Name)), desired, observed));
    }

    /// <summary>Returns why the node must not be upgraded to the spec's image; null if it may.</summary>
    public static ChangeRefusal? Find(ClusterSpec spec, NodeSpec node, NodeObservation seen)
    {
        var image = NodeImage.Select(spec, node);
        if (image.IsBuiltByUp && !NodeImage.AcceptsArchive(image.Talos))
        {
            return new ChangeRefusal(
                [node.Name],
                $"Talos {image.Talos} can get the XDP filter only from an installer in a registry",
                "Talos 1.13 or later, or 'installer' in the spec",
                $"Talos {image.Talos}",
                $"run '{InstallerTag.PushCommand}': it builds the installer and adds it to the spec"
            );
        }

        if (seen is not { Talos: { } runs, Boot: { } boot })
        {
            return null;
        }

        if (ImageLosses.Find(spec, node, seen, boot) is { } losses)
        {
            return losses;
        }

        return image.Archive is not null && !NodeImage.AcceptsArchive(runs)
            ? new ChangeRefusal(
                [node.Name],
                $"Talos {runs} does not support installer archives",
                "a node with Talos 1.13 or later",
                $"Talos {runs}",
                $"first upgrade it to 1.13 with an installer from a registry: '{InstallerTag.PushCommand}' adds one to the spec"
            )
            : Versions(node, runs, image.Talos) ?? Kubernetes(node, seen, runs, image.Talos);
    }

    /// <summary>
    /// Refuses an upgrade by more than two minor versions (pkg/machinery/compatibility, MinimumHostUpgradeVersion of talos110 to talos114),
    /// and a minor downgrade. Talos accepts downgrades, but if the config has document kinds that the older version does not know, the node
    /// boots into maintenance mode.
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
    /// Refuses a Talos version that does not support the Kubernetes version in the node's current config. Talos 1.14 rejects such a config
    /// at boot, and the node never comes back (controllers/config/acquire.go). Talos 1.11 to 1.13 reject every config change that keeps
    /// the kubelet version.
    /// </summary>
    private static ChangeRefusal? Kubernetes(NodeSpec node, NodeObservation seen, ReleaseVersion runs, ReleaseVersion wanted)
    {
        if (runs.Line == wanted.Line)
        {
            return null;
        }

        var release = TalosRelease.Assume(wanted);
        if (seen.Config is null)
        {
            return null;
        }

        var versions = RunningSettings.Read(seen.Config.Reveal(), runs).Kubernetes.Values;
        if (versions.Where(version => !release.Supports(version)).Min() is not { } unsupported)
        {
            return null;
        }

        return new ChangeRefusal(
            [node.Name],
            $"Talos {wanted} does not support Kubernetes {unsupported}, which the node runs",
            $"Kubernetes {release.KubernetesRange}",
            unsupported.ToString(),
            NextStep.Do(ImageFixes.SetVersion(node, runs), $"first upgrade Kubernetes alone: keep talos.version at {runs} for that run")
        );
    }
}
