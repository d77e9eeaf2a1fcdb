namespace Slipway.Core.Versions;

/// <summary>One edit of a spec towards the newest known versions.</summary>
/// <param name="Key">The spec key, such as <c>talos.version</c>.</param>
internal sealed record UpgradeStep(string Key, ReleaseVersion Version);

/// <summary>
/// Plans the upgrade of a spec to the newest known versions, one change at a time, so that the versions are compatible after every step.
/// </summary>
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

        // Each project tests upgrades from the latest patch release of the previous minor version.
        return Patch(talos)
            ?? Patch(cilium)
            ?? Patch(kubernetes)
            ?? UpgradeCilium(cilium, kubernetes.Version)
            ?? UpgradeTalos(talos, kubernetes.Version)
            ?? UpgradeKubernetes(kubernetes, talos, cilium);

        UsedVersion Oldest(KnownProduct product) => all.Where(used => used.Product == product).MinBy(used => used.Version)!;
    }

    private static UpgradeStep? UpgradeCilium(UsedVersion cilium, ReleaseVersion kubernetes)
    {
        var next = NextMinor(cilium);
        return Step(cilium, next, fits: next?.Kubernetes?.First is not { } oldest || oldest <= kubernetes);
    }

    private static UpgradeStep? UpgradeTalos(UsedVersion talos, ReleaseVersion kubernetes)
    {
        var next = NextMinor(talos);
        return Step(talos, next, fits: next?.Kubernetes?.Holds(kubernetes) == true);
    }

    private static UpgradeStep? UpgradeKubernetes(UsedVersion kubernetes, UsedVersion talos, UsedVersion cilium)
    {
        var next = NextMinor(kubernetes);
        if (next?.Newest is not { } target)
        {
            return null;
        }

        var fitsTalos = CurrentMinor(talos).Kubernetes!.Holds(target);
        var fitsCilium = CurrentMinor(cilium).Kubernetes?.Last is not { } newest || target <= newest;
        return Step(kubernetes, next, fitsTalos && fitsCilium);
    }

    private static KnownMinorVersion CurrentMinor(UsedVersion used) => used.Product.FindNearest(used.Version);

    private static KnownMinorVersion? NextMinor(UsedVersion used) =>
        used.Product.Lines.FirstOrDefault(known => known.Line > CurrentMinor(used).Line);

    private static UpgradeStep? Patch(UsedVersion used) => Step(used, CurrentMinor(used), fits: true);

    private static UpgradeStep? Step(UsedVersion used, KnownMinorVersion? line, bool fits) =>
        fits && line?.Newest is { } newest && newest > used.Version ? new UpgradeStep(used.Key, newest) : null;
}
