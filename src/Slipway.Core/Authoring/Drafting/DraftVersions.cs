namespace Slipway.Core.Spec.Drafting;

/// <summary>The versions of a new cluster, by the table: the newest lines that fit together, each at its newest known patch.</summary>
internal static class DraftVersions
{
    private static VersionTable Table => VersionTable.Known;

    /// <summary>The line stays that of the machines, because a blank machine must understand the config that it gets.</summary>
    public static ReleaseVersion ChooseTalos(ReleaseVersion runs) =>
        Table.Talos.Find(runs)?.Newest is { } newest && newest > runs ? newest : runs;

    /// <summary>Gives a machine of an older line a version of its own, if that line can be a part of the cluster.</summary>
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

    /// <summary>The newest that this Talos takes, and if possible one that a Cilium was tested with.</summary>
    public static ReleaseVersion ChooseKubernetes(ReleaseVersion talos)
    {
        var taken = Table.Kubernetes.Lines.Select(line => line.Newest!).Where(TalosRelease.Assume(talos).Supports).ToList();
        return taken.FindLast(kubernetes => FindTestedCilium(kubernetes) is not null)
            ?? taken.FirstOrDefault()
            ?? Table.Kubernetes.Last.Newest!;
    }

    /// <summary>The newest that this Cilium was tested with. If Talos takes none of those, the nearest that it takes.</summary>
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

    /// <summary>Finds a report that the two versions fail together, whatever their settings.</summary>
    public static KnownFailure? FindFailure(ReleaseVersion talos, ReleaseVersion cilium) =>
        Table.FindFailures(talos, cilium).FirstOrDefault(failure => failure.When is null);

    private static KnownLine? FindTestedCilium(ReleaseVersion kubernetes) =>
        Table.Cilium.Lines.LastOrDefault(line => line.Kubernetes?.Holds(kubernetes) == true);
}
