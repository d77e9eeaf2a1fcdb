using System.ComponentModel;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Generation;

namespace Slipway.Core.KubernetesUpgrades;

/// <summary>
/// Which parts of Kubernetes are to run from other images, in the order of 'talosctl upgrade-k8s': all API servers, then controller
/// managers and schedulers, then kubelets. A node that is still blank gets them with its first config.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class KubernetesPlanner
{
    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed)
    {
        var nodes = desired
            .ActiveControlPlanes.OrderBy(node => Cidrs.SortKey(node.Address), StringComparer.Ordinal)
            .Concat(desired.ActiveWorkers)
            .Select(node => (Spec: node, Images: Changes(desired, node, observed.Nodes.GetValueOrDefault(node.Name))))
            .Where(node => node.Images.Count > 0)
            .ToList();
        return
        [
            .. KubernetesStep.All.SelectMany(step =>
                nodes.Select(node => ForNode(desired.Spec, step, node.Spec, node.Images)).OfType<PlannedAction>()
            ),
        ];
    }

    internal static IReadOnlyList<KubernetesImageChange> Changes(DesiredState desired, NodeSpec node, NodeObservation? seen) =>
        seen is { Mode: NodeMode.Configured } && ConfigPlanner.Start(seen, desired.Configs[node.Name]) is { } live
            ? KubernetesImages.Compare(live, desired.Configs[node.Name].Reveal())
            : [];

    private static PlannedAction? ForNode(ClusterSpec spec, KubernetesStep step, NodeSpec node, IReadOnlyList<KubernetesImageChange> images)
    {
        var changes = images.Where(image => step.Parts.Contains(image.Part)).ToList();
        if (changes.Count == 0)
        {
            return null;
        }

        var downgrade = changes
            .Select(change =>
                Images.VersionOf(change.After) is { } after
                    ? Downgrade.Find("Kubernetes", "kubernetes.version", Images.VersionOf(change.Before), after)
                    : null
            )
            .FirstOrDefault(found => found is not null);
        var action = PlannedAction.Update(
            node.Name,
            $"{(downgrade is null ? "upgrade" : "downgrade")} the {step.Title} to Kubernetes {spec.Kubernetes}"
        ) with
        {
            Consequences =
            [
                .. changes.Where(change => change.Part == KubernetesPart.ApiServer).SelectMany(Consequences),
                .. step == KubernetesStep.Kubelets ? [] : ApiServerRestarts.Describe(spec, node),
            ],
        };
        return action.With([.. changes.Select(change => PlannedChange.From(Show(change), Risks.None))]).As(downgrade);
    }

    private static ConfigChange Show(KubernetesImageChange change) =>
        new()
        {
            Kind = change.Before is null ? ChangeKind.Added : ChangeKind.Changed,
            Document = "image",
            Path = change.Part.Name,
            Before = change.Before,
            After = change.After,
        };

    /// <summary>A new minor version of the API server writes objects that the old one cannot read.</summary>
    private static IEnumerable<string> Consequences(KubernetesImageChange change)
    {
        if (
            Images.VersionOf(change.Before) is { } before
            && Images.VersionOf(change.After) is { } after
            && !before.IsAtLeast(after.Major, after.Minor)
        )
        {
            yield return $"cannot be undone: Kubernetes {before} -> {after}; Kubernetes does not support downgrades";
        }
    }
}
