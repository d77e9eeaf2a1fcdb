using System.ComponentModel;
using Slipway.Core.Configs;
using Slipway.Core.Configs.Generation;

namespace Slipway.Core.KubernetesUpgrades;

/// <summary>
/// Plans the image changes of Kubernetes components in the order of 'talosctl upgrade-k8s': all API servers, then controller managers and
/// schedulers, then kubelets. A blank node gets the images with its first config.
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

    /// <summary>
    /// Plans to give each failing API server the spec's settings or its previous image. This runs before other changes, because they need a
    /// working control plane.
    /// </summary>
    internal static IReadOnlyList<PlannedAction> PlanRepairs(DesiredState desired, ObservedState observed) =>
        [
            .. from node in desired.ActiveControlPlanes
            where FailedKubernetesUpgrade.IsApiServerFailing(node, observed)
            let changes = ListRepairs(desired, node, observed.Nodes[node.Name])
            // Leave minor upgrades to a later phase, because they may need a newer Talos first.
            where !changes.Any(change => change.IsMinorUpgrade)
            let action = ForNode(desired.Spec, KubernetesStep.ApiServers, node, changes)
            where action is not null
            select action,
        ];

    /// <summary>Lists the changes that repair a failing API server; empty if it already has the spec's settings.</summary>
    internal static IReadOnlyList<KubernetesImageChange> ListRepairs(DesiredState desired, NodeSpec node, NodeObservation seen)
    {
        var part = KubernetesPart.ApiServer;
        var wanted = desired.Configs[node.Name];
        if (ConfigPlanner.Start(seen, wanted) is not { } live || KubernetesImages.FindImage(wanted.Reveal(), part) is not { } image)
        {
            return [];
        }

        return KubernetesFlags.ReplaceApiServer(live, wanted.Reveal()) is null
            ? [.. ListChanges(desired, node, seen, correctsFlags: true).Where(change => change.Part == part)]
            : [new(part, KubernetesImages.FindImage(live, part), image) { CorrectsFlags = true }];
    }

    internal static IReadOnlyList<KubernetesImageChange> Changes(DesiredState desired, NodeSpec node, NodeObservation? seen) =>
        seen is { Mode: NodeMode.Configured } && ConfigPlanner.Start(seen, desired.Configs[node.Name]) is { } live
            ? KubernetesImages.Compare(live, desired.Configs[node.Name].Reveal())
            : [];

    /// <summary>True if a component on any node changes its minor version.</summary>
    internal static bool ChangesMinorVersion(DesiredState desired, ObservedState observed) =>
        desired
            .ActiveNodes.SelectMany(node => Changes(desired, node, observed.Nodes.GetValueOrDefault(node.Name)))
            .Any(change => Images.VersionOf(change.Before) is { } before && before.Line != Images.VersionOf(change.After)?.Line);

    /// <summary>
    /// Lists the components whose image changes. During a minor upgrade it also lists components that have the new image but outdated
    /// flags, because such a component may have stopped the upgrade.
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

        // A rollback's target version differs from the spec's.
        var version = downgrade is null ? spec.Kubernetes : Images.VersionOf(changes[0].After);
        var summary = changes.TrueForAll(change => change.Before == change.After)
            ? $"restart the {step.Title} with the settings of the spec"
            : $"{(downgrade is null ? "upgrade" : "downgrade")} the {step.Title} to Kubernetes {version}";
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
        $"{change.Part.Name} gets its changed settings from the spec in this step";

    private static ConfigChange Show(KubernetesImageChange change) =>
        new()
        {
            Kind = change.Before is null ? ChangeKind.Added : ChangeKind.Changed,
            Document = "image",
            Path = change.Part.Name,
            Before = change.Before,
            After = change.After,
        };

    /// <summary>
    /// Describes the risks of changing the API server's minor version. A new minor version writes objects that the old one cannot read.
    /// </summary>
    private static IEnumerable<string> Consequences(KubernetesImageChange change)
    {
        if (change.IsMinorUpgrade)
        {
            var versions = $"{Images.VersionOf(change.Before)} -> {Images.VersionOf(change.After)}";
            yield return $"cannot be undone: Kubernetes {versions}; Kubernetes does not support downgrades";
        }
        else if (Images.VersionOf(change.Before) is { } failed && failed.Line != Images.VersionOf(change.After)?.Line)
        {
            yield return $"is safe only if this API server has never started with {failed}, which Slipway cannot see; "
                + "otherwise correct its settings, or restore etcd";
        }
    }
}
