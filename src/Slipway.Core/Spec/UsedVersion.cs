namespace Slipway.Core.Spec;

/// <summary>A version that a spec names, or gets by default.</summary>
/// <param name="Key">Where it is set, such as <c>talos.version</c>.</param>
internal sealed record UsedVersion(KnownProduct Product, ReleaseVersion Version, string Key)
{
    /// <summary>The spec key that allows a version that is one minor version newer than Slipway knows.</summary>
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

    /// <summary>Returns advice for each version that has reached its end of life. Simulated clusters are skipped.</summary>
    public static IEnumerable<Diagnostic> FindEnded(ClusterSpec spec, string file, DateTimeOffset now)
    {
        if (spec.Cilium.Chart.Kind == ChartSourceKind.StandIn)
        {
            yield break;
        }

        var today = VersionTable.Known.Today(now);
        foreach (var used in List(spec))
        {
            if (used.Product.Find(used.Version) is { } release && release.HasEnded(today))
            {
                yield return used.DescribeEnd(release, spec, file);
            }
        }
    }

    public bool IsNewer => Product.IsNewer(Version);

    /// <summary>
    /// For a version that <see cref="IsNewer"/>, returns what the operator must do before runs may change the cluster; null if they already
    /// may.
    /// </summary>
    /// <param name="isAllowed">The value of <see cref="AllowKey"/>.</param>
    public string? FindObstacle(bool isAllowed) =>
        !Product.IsNext(Version) ? $"update Slipway, or correct {Key}"
        : isAllowed ? null
        : $"update Slipway, or set '{AllowKey}: true' to treat {Version.Line} as {Product.Last.Line}";

    private Diagnostic DescribeEnd(KnownMinorVersion release, ClusterSpec spec, string file)
    {
        var place = FindPlace(spec);
        var endOfLife = VersionTable.Format(release.Ends!.Value);
        var diagnostic = Diagnostic.AtLine(
            file,
            Math.Max(place.Line, 1),
            Math.Max(place.Column, 1),
            $"{Product.Name} {release.Line} no longer gets fixes: it reached its end of life on {endOfLife}",
            hint: "'slipway versions' shows the next step of an upgrade"
        );
        return diagnostic with { Severity = Severity.Warning, Path = Key, IsAdvice = true };
    }

    /// <summary>Finds the position of the key, or else of its top-level section. Returns zeros if the spec has neither.</summary>
    private (int Line, int Column) FindPlace(ClusterSpec spec)
    {
        if (spec.Places.TryGetValue(Key, out var place))
        {
            return place;
        }

        var section = Key.Split('.', '[')[0];
        return spec.Places.GetValueOrDefault(section);
    }
}
