namespace Slipway.Core.Versions;

/// <summary>The version table in the form that is printed as text or JSON.</summary>
/// <param name="Date">The table's date. All dates have the form <c>2026-12-26</c>.</param>
internal sealed record KnownVersions(
    string Date,
    IReadOnlyList<KnownVersions.Release> Releases,
    IReadOnlyList<KnownVersions.Floor> Solana,
    IReadOnlyList<KnownVersions.Failure> Failures
)
{
    /// <summary>The versions of the default talosconfig's cluster; null if they were not read.</summary>
    public VersionReport? Running { get; init; }

    public static KnownVersions Create(VersionTable table) =>
        new(
            VersionTable.Format(table.Date),
            [
                .. from product in new[] { table.Talos, table.Kubernetes, table.Cilium, table.Agave }
                from line in product.Lines
                select new Release(
                    product.Name,
                    $"{line.Line}",
                    line.Newest?.ToString(),
                    line.Ends is { } ends ? VersionTable.Format(ends) : null,
                    line.Kubernetes?.ToString(),
                    line.Etcd?.ToString(),
                    line.Source
                ),
            ],
            [.. table.Solana.Select(floor => new Floor(floor.Cluster, $"{floor.Oldest}", $"{floor.Recommended}", floor.Source))],
            [.. table.Failures.Select(Failure.Create)]
        );

    /// <param name="Kubernetes">The Kubernetes minor versions that this Talos supports, or that this Cilium was tested with.</param>
    internal sealed record Release(
        string Product,
        string Line,
        string? Newest,
        string? EndOfLife,
        string? Kubernetes,
        string? Etcd,
        string Source
    );

    internal sealed record Floor(string Cluster, string OldestAgave, string RecommendedAgave, string Source);

    internal sealed record Failure(string Message, string Fix, string Source)
    {
        public static Failure Create(KnownFailure failure) => new($"{failure}", failure.Fix, failure.Source);
    }
}
