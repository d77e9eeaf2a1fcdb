namespace Slipway.Core.Versions;

/// <summary>One edit of a spec towards the newest known versions.</summary>
/// <param name="Key">Such as <c>talos.version</c>.</param>
internal sealed record UpgradeStep(string Key, ReleaseVersion Version);

/// <summary>Leads a spec to the newest known versions, one change at a time, so that they fit together after every step.</summary>
internal static class UpgradePath
{
    /// <returns>Null when the table has no further step, or does not know one of the versions.</returns>
    public static UpgradeStep? FindNext(ClusterSpec spec)
    {
        var table = VersionTable.Known;
        var all = UsedVersion.List(spec);
        if (all.Any(used => used.IsNewer))
        {
            return null;
        }

        var talos = Oldest(table.Talos);
        var kubernetes = Oldest(table.Kubernetes);
        var cilium = Oldest(table.Cilium);
        var nextTalos = Next(talos);
        var nextKubernetes = Next(kubernetes);
        var nextCilium = Next(cilium);

        // Each project tests its upgrades from the newest patch of the line before.
        return Patch(talos)
            ?? Patch(cilium)
            ?? Patch(kubernetes)
            ?? Step(cilium, nextCilium, nextCilium?.Kubernetes?.First is not { } first || first <= kubernetes.Version)
            ?? Step(talos, nextTalos, nextTalos?.Kubernetes?.Holds(kubernetes.Version) == true)
            ?? Step(
                kubernetes,
                nextKubernetes,
                nextKubernetes?.Newest is { } newer
                    && Line(talos).Kubernetes!.Holds(newer)
                    && (Line(cilium).Kubernetes?.Last is not { } last || newer <= last)
            );

        UsedVersion Oldest(KnownProduct product) => all.Where(used => used.Product == product).MinBy(used => used.Version)!;
    }

    private static KnownLine Line(UsedVersion used) => used.Product.FindNearest(used.Version);

    private static KnownLine? Next(UsedVersion used) => used.Product.Lines.FirstOrDefault(known => known.Line > Line(used).Line);

    private static UpgradeStep? Patch(UsedVersion used) => Step(used, Line(used), fits: true);

    private static UpgradeStep? Step(UsedVersion used, KnownLine? line, bool fits) =>
        fits && line?.Newest is { } newest && newest > used.Version ? new UpgradeStep(used.Key, newest) : null;
}
