namespace Slipway.Core.Spec;

/// <summary>A version that a spec names, or gets by default.</summary>
/// <param name="Key">Where it is set, such as <c>talos.version</c>.</param>
internal sealed record UsedVersion(KnownProduct Product, ReleaseVersion Version, string Key)
{
    /// <summary>The key that lets a run change a cluster with the minor after the last known one.</summary>
    public const string AllowKey = "allowNewerVersions";

    public static IReadOnlyList<UsedVersion> List(ClusterSpec spec) =>
        [
            new(VersionTable.Known.Talos, spec.Talos, "talos.version"),
            .. spec
                .Nodes.Index()
                .Where(node => node.Item.Talos is { } own && own != spec.Talos)
                .DistinctBy(node => node.Item.Talos)
                .Select(node => new UsedVersion(VersionTable.Known.Talos, node.Item.Talos!, $"nodes[{node.Index}].talos.version")),
            new(VersionTable.Known.Kubernetes, spec.Kubernetes, "kubernetes.version"),
            new(VersionTable.Known.Cilium, spec.Cilium.Version, "cilium.version"),
        ];

    /// <summary>Advice for each version that gets no fixes any more. A simulated cluster needs none.</summary>
    public static IEnumerable<Diagnostic> FindEnded(ClusterSpec spec, string file, DateTimeOffset now) =>
        from used in spec.Cilium.Chart.Kind == ChartSourceKind.StandIn ? [] : List(spec)
        let line = used.Product.Find(used.Version)
        where line?.HasEnded(VersionTable.Known.Today(now)) == true
        let place = spec.Places.TryGetValue(used.Key, out var own) ? own : spec.Places.GetValueOrDefault(used.Key.Split('.', '[')[0])
        select Diagnostic.AtLine(
            file,
            Math.Max(place.Line, 1),
            Math.Max(place.Column, 1),
            $"{used.Product.Name} {line.Line} no longer gets fixes: it reached its end of life on {VersionTable.Format(line.Ends!.Value)}",
            null,
            "'slipway versions' shows the next step of an upgrade"
        ) with
        {
            Severity = Severity.Warning,
            Path = used.Key,
            IsAdvice = true,
        };

    public bool IsNewer => Product.IsNewer(Version);

    /// <summary>For a version that <see cref="IsNewer"/>: what to do so that runs change the cluster; null when they do.</summary>
    /// <param name="isAllowed">The value of <see cref="AllowKey"/>.</param>
    public string? FindObstacle(bool isAllowed) =>
        !Product.IsNext(Version) ? $"update Slipway, or correct {Key}"
        : isAllowed ? null
        : $"update Slipway, or set '{AllowKey}: true' to treat {Version.Line} as {Product.Last.Line}";
}
