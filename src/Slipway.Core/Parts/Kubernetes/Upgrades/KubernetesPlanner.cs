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
        var correctsFlags = ChangesMinorVersion(desired, observed);
        var nodes = desired
            .ActiveControlPlanes.OrderBy(node => Cidrs.SortKey(node.Address), StringComparer.Ordinal)
            .Concat(desired.ActiveWorkers)
            .Select(node => (Spec: node, Images: ListChanges(desired, node, observed.Nodes.GetValueOrDefault(node.Name), correctsFlags)))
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

    /// <summary>True if a component on any node goes to another minor version.</summary>
    internal static bool ChangesMinorVersion(DesiredState desired, ObservedState observed) =>
        desired
            .ActiveNodes.SelectMany(node => Changes(desired, node, observed.Nodes.GetValueOrDefault(node.Name)))
            .Any(change => Images.VersionOf(change.Before) is { } before && before.Line != Images.VersionOf(change.After)?.Line);

    /// <summary>
    /// Lists the components that get another image. During a minor upgrade, also lists those that have the new image with previous flags:
    /// such a component may be the one that has stopped the upgrade.
    /// </summary>
    internal static IReadOnlyList<KubernetesImageChange> ListChanges(
        DesiredState desired,
        NodeSpec node,
        NodeObservation? seen,
        bool correctsFlags
    )
    {
        var images = Changes(desired, node, seen);
        var wanted = desired.Configs[node.Name];
        if (!correctsFlags || seen is not { Mode: NodeMode.Configured } || ConfigPlanner.Start(seen, wanted) is not { } live)
        {
            return images;
        }

        var outdated = KubernetesFlags.FindOutdated(live, wanted.Reveal());
        var changes = new List<KubernetesImageChange>();
        foreach (var (part, image) in KubernetesImages.List(wanted.Reveal()))
        {
            var change = images.FirstOrDefault(change => change.Part == part);
            if (outdated.Contains(part))
            {
                change = (change ?? new(part, image, image)) with { CorrectsFlags = true };
            }

            if (change is not null)
            {
                changes.Add(change);
            }
        }

        return changes;
    }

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
        var summary = changes.TrueForAll(change => change.Before == change.After)
            ? $"restart the {step.Title} with the flags of the spec"
            : $"{(downgrade is null ? "upgrade" : "downgrade")} the {step.Title} to Kubernetes {spec.Kubernetes}";
        var action = PlannedAction.Update(node.Name, summary) with
        {
            Consequences =
            [
                .. changes.Where(change => change.Part == KubernetesPart.ApiServer).SelectMany(Consequences),
                .. changes.Where(change => change.CorrectsFlags).Select(DescribeFlags),
                .. step == KubernetesStep.Kubelets ? [] : ApiServerRestarts.Describe(spec, node),
            ],
        };
        return action.With([.. changes.Select(change => PlannedChange.From(Show(change), Risks.None))]).As(downgrade);
    }

    private static string DescribeFlags(KubernetesImageChange change) =>
        $"{change.Part.Name} gets the feature gates of the spec in this step, and loses the flags that the spec removes";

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
