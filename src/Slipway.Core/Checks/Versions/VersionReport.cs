using Slipway.Core.Configs.Generation;
using Slipway.Core.Installers;

namespace Slipway.Core.Versions;

/// <summary>The versions that were seen in a cluster.</summary>
/// <param name="Unknown">What could not be read, and why.</param>
internal sealed record RunningVersions(IReadOnlyList<(KnownProduct Product, ReleaseVersion Version)> Seen, IReadOnlyList<string> Unknown)
{
    public static RunningVersions NotAsked { get; } = new([], []);
}

/// <summary>The result of 'slipway versions': the spec's versions and the running versions, compared with the version table.</summary>
/// <param name="Date">The date of the version table.</param>
/// <param name="Next">
/// The next upgrade step; null if the version table has none, or if the cluster does not run the spec's versions yet.
/// </param>
internal sealed record VersionReport(
    string Date,
    IReadOnlyList<VersionReport.Row> Products,
    IReadOnlyList<KnownVersions.Failure> Failures,
    IReadOnlyList<string> Unknown,
    VersionReport.Edit? Next,
    string Advice
)
{
    public static VersionReport Create(ClusterSpec spec, RunningVersions running, DateTimeOffset now)
    {
        var table = VersionTable.Known;
        var used = UsedVersion.List(spec);
        var clients = spec.Validators.Select(validator => Images.VersionOf(validator.Image)).OfType<ReleaseVersion>().Distinct();
        var named = spec.IsDescription ? [] : used.Concat(clients.Select(version => new UsedVersion(table.Agave, version, "validators")));
        var wanted = named.ToLookup(version => version.Product, version => version.Version);
        var seen = running.Seen.ToLookup(version => version.Product, version => version.Version);
        var differing = wanted.FirstOrDefault(product => product.Key != table.Agave && seen[product.Key].Except(product).Any())?.Key;
        var lacksCilium = spec.IsDescription && !seen.Contains(table.Cilium);
        var step = differing is null ? UpgradePath.FindNext(lacksCilium ? WithNewestCilium(spec) : spec) : null;

        var failures =
            from talos in wanted[table.Talos].Union(seen[table.Talos])
            from cilium in wanted[table.Cilium].Union(seen[table.Cilium])
            from failure in table.FindFailures(talos, cilium)
            select KnownVersions.Failure.Create(failure);
        return new VersionReport(
            VersionTable.Format(table.Date),
            [
                .. new[] { table.Talos, table.Kubernetes, table.Cilium, table.Agave }
                    .Where(product => wanted.Contains(product) || seen.Contains(product))
                    .Select(product => Describe(product, wanted[product], seen[product], table.Today(now))),
            ],
            [.. failures.Distinct()],
            running.Unknown,
            step is null ? null : new Edit(step.Key, $"{step.Version}"),
            Advise(spec, used, differing, step)
        );
    }

    /// <summary>
    /// Returns the spec with the newest Cilium version, for a cluster without Cilium. A Cilium that is not installed needs no upgrade, and
    /// must not hold back the other products.
    /// </summary>
    private static ClusterSpec WithNewestCilium(ClusterSpec spec) =>
        spec with
        {
            Cilium = spec.Cilium with { Version = VersionTable.Known.Cilium.Last.Newest! },
        };

    private static string Advise(ClusterSpec spec, IEnumerable<UsedVersion> used, KnownProduct? differing, UpgradeStep? step)
    {
        if (differing is not null)
        {
            return $"the cluster runs another {differing.Name} than the spec names; 'slipway plan' shows what changes";
        }

        if (step is not null && spec.IsDescription)
        {
            return $"upgrade {used.First(version => version.Key == step.Key).Product.Name} to {step.Version}";
        }

        if (step is not null)
        {
            var needsInstaller =
                step.Key.EndsWith("talos.version", StringComparison.Ordinal)
                && spec.Xdp.Mode != FilterMode.Off
                && ValidatorNodes.Find(spec).Any(node => !NodeImage.Select(spec, node).IsBuiltByUp);
            var build = needsInstaller ? $"'{InstallerTag.Command}' and " : "";
            return $"set {step.Key} to {step.Version}, then run {build}'slipway up'";
        }

        if (used.FirstOrDefault(version => version.IsNewer) is { } newer)
        {
            return $"update Slipway: it does not know {newer.Product.Name} {newer.Version.Line}";
        }

        return "none; these are the newest known versions that were tested together";
    }

    /// <summary>
    /// Builds a product's row. The newest patch release and the end of life are those of the oldest running or wanted version.
    /// </summary>
    private static Row Describe(KnownProduct product, IEnumerable<ReleaseVersion> wanted, IEnumerable<ReleaseVersion> seen, DateOnly today)
    {
        var line = product.Find(wanted.Concat(seen).Min()!);
        return new Row(
            product.Name,
            [.. seen.Distinct().Order().Select(version => $"{version}")],
            [.. wanted.Order().Select(version => $"{version}")],
            line?.Newest?.ToString(),
            product.Range,
            line?.Ends is { } ends ? VersionTable.Format(ends) : null,
            line?.HasEnded(today) == true
        );
    }

    /// <param name="Known">The range of minor versions in the table.</param>
    internal sealed record Row(
        string Product,
        IReadOnlyList<string> Runs,
        IReadOnlyList<string> Spec,
        string? NewestPatch,
        string Known,
        string? EndOfLife,
        bool HasEnded
    );

    internal sealed record Edit(string Key, string Version);
}
