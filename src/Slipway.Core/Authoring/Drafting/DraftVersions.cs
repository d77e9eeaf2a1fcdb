namespace Slipway.Core.Spec.Drafting;

/// <summary>
/// Chooses the versions of a new cluster from the version table: the newest compatible minor versions, each at its newest known patch
/// release.
/// </summary>
internal static class DraftVersions
{
    private static VersionTable Table => VersionTable.Known;

    /// <summary>
    /// Returns the newest known patch release of the machines' Talos minor version. The minor version is kept because a blank machine must
    /// understand the config that it receives.
    /// </summary>
    public static ReleaseVersion ChooseTalos(ReleaseVersion runs) =>
        Table.Talos.Find(runs)?.Newest is { } newest && newest > runs ? newest : runs;

    /// <summary>
    /// Sets a per-node Talos version for a machine on an older minor version, if that version supports the cluster's Kubernetes.
    /// </summary>
    public static DraftNode KeepLine(DraftNode node, ReleaseVersion talos, ReleaseVersion kubernetes) =>
        node.Observation.Talos is { } runs
        && runs < talos
        && runs.Line != talos.Line
        && TalosRelease.ForVersion(runs)?.Supports(kubernetes) == true
            ? node with
            {
                Talos = ChooseTalos(runs),
            }
            : node;

    /// <summary>Returns the newest Kubernetes version that this Talos supports, preferring versions that Cilium was tested with.</summary>
    public static ReleaseVersion ChooseKubernetes(ReleaseVersion talos)
    {
        var taken = Table.Kubernetes.Lines.Select(line => line.Newest!).Where(TalosRelease.Assume(talos).Supports).ToList();
        return taken.FindLast(kubernetes => FindTestedCilium(kubernetes) is not null)
            ?? taken.FirstOrDefault()
            ?? Table.Kubernetes.Last.Newest!;
    }

    /// <summary>
    /// Returns the newest Kubernetes version that this Cilium was tested with. If Talos supports no tested version, returns the nearest
    /// supported version.
    /// </summary>
    public static ReleaseVersion ChooseKubernetes(IReadOnlyList<ReleaseVersion> talos, ReleaseVersion cilium)
    {
        var all = Table.Kubernetes.Lines.Select(line => line.Newest!).ToList();
        var newestTested = all.FindLast(kubernetes => Table.Cilium.Find(cilium)?.Kubernetes?.Holds(kubernetes) == true) ?? all[^1];
        var taken = all.FindAll(kubernetes => talos.All(version => TalosRelease.Assume(version).Supports(kubernetes)));
        return taken.FindLast(kubernetes => kubernetes <= newestTested) ?? taken.FirstOrDefault() ?? ChooseKubernetes(talos.Max()!);
    }

    /// <summary>Chooses the newest Cilium with no known failure on these Talos versions, if possible a tested one.</summary>
    public static ReleaseVersion ChooseCilium(ReleaseVersion kubernetes, params IReadOnlyList<ReleaseVersion> talos)
    {
        var working = Table.Cilium.Lines.Where(line => talos.All(version => FindFailure(version, line.Newest!) is null)).ToList();
        var tested = working.FindLast(line => line.Kubernetes?.Holds(kubernetes) == true);
        return (tested ?? working.LastOrDefault() ?? Table.Cilium.Last).Newest!;
    }

    /// <summary>Finds a known failure of this Talos and Cilium combination that occurs regardless of settings.</summary>
    public static KnownFailure? FindFailure(ReleaseVersion talos, ReleaseVersion cilium) =>
        Table.FindFailures(talos, cilium).FirstOrDefault(failure => failure.When is null);

    private static KnownMinorVersion? FindTestedCilium(ReleaseVersion kubernetes) =>
        Table.Cilium.Lines.LastOrDefault(line => line.Kubernetes?.Holds(kubernetes) == true);
}
