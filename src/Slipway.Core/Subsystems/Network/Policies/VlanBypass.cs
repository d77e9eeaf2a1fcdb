namespace Slipway.Core.Policies;

/// <summary>Warns about nodes with a VLAN if the spec's Cilium version has a known bug that skips host policies on VLANs.</summary>
internal static class VlanBypass
{
    /// <summary>
    /// The issue that identifies the bug in the version table. The bug occurs when Cilium manages both a VLAN and its parent link. Only a
    /// running agent knows which links it manages, so every node with a VLAN is assumed to be affected.
    /// </summary>
    private const string UpstreamIssue = "cilium/cilium#40247";

    private const int MaxNamed = 4;

    /// <summary>Describes the bug and its fix if it may affect this node; null otherwise.</summary>
    public static string? Describe(ClusterSpec spec, string name) =>
        spec.Nodes.Any(node => node.Name == name && HasVlan(spec, node)) && FindFailure(spec) is { } failure
            ? $"{failure}; {failure.Fix}"
            : null;

    public static IEnumerable<Diagnostic> Check(ClusterSpec spec, string file)
    {
        var failure = FindFailure(spec);
        var nodes = spec.Nodes.Where(node => HasVlan(spec, node)).ToList();
        if (failure is null || nodes.Count == 0)
        {
            yield break;
        }

        var (line, column) = spec.Places.GetValueOrDefault("cilium.version");
        yield return Diagnostic.AtLine(file, line, column, $"{failure}", null, $"{failure.Fix} ({failure.Source})") with
        {
            Severity = Severity.Warning,
            Path = "cilium.version",
            Nodes = ShortList.Names([.. nodes.Select(node => node.Name)], MaxNamed),
        };
    }

    private static KnownFailure? FindFailure(ClusterSpec spec) =>
        VersionTable
            .Known.FindFailures(spec.Talos, spec.Cilium.Version)
            .FirstOrDefault(known => known.Source.Split("; ").Contains(UpstreamIssue));

    private static bool HasVlan(ClusterSpec spec, NodeSpec node) => spec.NetworkOf(node).Links.Any(link => link.Kind == LinkKind.Vlan);
}
