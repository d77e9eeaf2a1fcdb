namespace Slipway.Core.Refusals;

/// <summary>
/// Refuses to apply versions that are newer than the version table, unless the spec allows it and the version is the next minor. Such a
/// spec can still be read, so that the cluster can be inspected, backed up and recovered.
/// </summary>
internal static class NewerVersions
{
    public static IEnumerable<ChangeRefusal> Find(ClusterSpec spec)
    {
        var table = VersionTable.Known;
        foreach (var used in UsedVersion.List(spec).Where(used => used.IsNewer))
        {
            if (used.FindObstacle(spec.AllowsNewerVersions) is { } hint)
            {
                yield return new ChangeRefusal(
                    Names(node => used.Product == table.Talos ? spec.TalosOf(node) == used.Version : used.Product == table.Kubernetes),
                    $"{used.Product.Name} {used.Version.Line} is newer than this Slipway knows",
                    $"a release of {used.Product.Range}",
                    $"{used.Version}",
                    hint
                );
            }
        }

        // Check that Talos supports the newer Kubernetes version; for known Kubernetes versions, spec validation checks this. A Talos
        // version that Slipway does not know is left to the node's dry run.
        foreach (var talos in table.Kubernetes.IsNewer(spec.Kubernetes) ? spec.Nodes.Select(spec.TalosOf).Distinct() : [])
        {
            if (TalosRelease.ForVersion(talos) is { } release && !release.Supports(spec.Kubernetes))
            {
                yield return new ChangeRefusal(
                    Names(node => spec.TalosOf(node) == talos),
                    release.DescribeMisfit(spec.Kubernetes),
                    $"Kubernetes {release.KubernetesRange}",
                    $"{spec.Kubernetes}",
                    "upgrade Talos first, or lower kubernetes.version"
                );
            }
        }

        List<string> Names(Func<NodeSpec, bool> isConcerned) => [.. spec.Nodes.Where(isConcerned).Select(node => node.Name)];
    }
}
