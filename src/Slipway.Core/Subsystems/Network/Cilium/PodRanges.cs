using Slipway.MachineConfig.Formats;

namespace Slipway.Core.Cilium;

/// <summary>The ranges from which pods get their addresses: <c>network.podCIDRs</c>, or Cilium's own pool where that is in use.</summary>
internal static class PodRanges
{
    public static IReadOnlyList<string> For(ClusterSpec spec) =>
        For(spec, new ValueReader(UserValues.Read(spec.Cilium, "", new List<Diagnostic>()).Values));

    /// <param name="values">Either the user's helm values or the complete values.</param>
    public static IReadOnlyList<string> For(ClusterSpec spec, ValueReader values) =>
        IsPool(values)
            ?
            [
                .. spec
                    .Network.PodCidrs.Select(range => range.Contains(':') ? 6 : 4)
                    .Distinct()
                    .SelectMany(family => Pool(values, family))
                    .Select(range => $"{range.Network}"),
            ]
            : spec.Network.PodCidrs;

    public static bool IsPool(ValueReader values) => values.Text("ipam/mode") is "cluster-pool";

    public static string PoolPath(int family) => $"ipam/operator/clusterPoolIPv{family}PodCIDRList";

    /// <summary>Returns the <paramref name="ranges"/> that are outside <c>network.podCIDRs</c>, and so unknown to Talos.</summary>
    public static IReadOnlyList<string> OutsideSpec(ClusterSpec spec, IEnumerable<string> ranges) =>
        [.. Parse(ranges).Where(range => !Parse(spec.Network.PodCidrs).Any(known => known.Contains(range))).Select(range => $"{range}")];

    private static IEnumerable<Cidr> Pool(ValueReader values, int family) =>
        Parse(values.Words(PoolPath(family))).ToList() is { Count: > 0 } own ? own : Parse([ChartDefaults.InForce([], PoolPath(family))]);

    private static IEnumerable<Cidr> Parse(IEnumerable<string> ranges) => ranges.Select(NetworkSettings.ParseRange).OfType<Cidr>();
}
