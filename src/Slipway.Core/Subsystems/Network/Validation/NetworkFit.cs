using System.ComponentModel;
using Slipway.Core.Cilium;

namespace Slipway.Core.Fit;

/// <summary>A problem with the network that the spec and its config patches describe.</summary>
/// <param name="Key">The responsible key of cluster.yaml, such as <c>network.tunnel</c>. The key may be absent from the file.</param>
internal sealed record NetworkProblem(string Key, string Message, string Expected, string Hint)
{
    /// <summary>
    /// True if a new cluster cannot work with this problem. Other problems break only some features, or depend on routers that the spec
    /// does not describe.
    /// </summary>
    public bool IsFatal { get; init; }

    /// <summary>The nodes that cannot reach each other; empty if the problem affects the whole cluster.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];
}

/// <summary>Checks that the cluster's routing mode and endpoint can work on the network between its nodes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NetworkFit
{
    /// <summary>
    /// Reports all problems as warnings, so that a cluster that runs despite them stays manageable and its configs can still be rendered.
    /// 'up' refuses to install machines if a problem is fatal.
    /// </summary>
    /// <param name="spec">The spec, with the node networks from the final machine configs.</param>
    /// <param name="file">The file name of the spec, for findings.</param>
    public static IEnumerable<Diagnostic> Check(ClusterSpec spec, string file) =>
        Find(spec)
            .Select(problem =>
                ToFinding(spec, file, problem) with
                {
                    Severity = Severity.Warning,
                    Hint = problem.IsFatal ? $"{problem.Hint}; until then 'slipway up' refuses to install this cluster" : problem.Hint,
                }
            );

    /// <summary>Reports the fatal problems as errors, because a new cluster cannot work with them.</summary>
    /// <inheritdoc cref="Check" path="/param"/>
    public static IEnumerable<Diagnostic> CheckNewCluster(ClusterSpec spec, string file) =>
        Find(spec).Where(problem => problem.IsFatal).Select(problem => ToFinding(spec, file, problem));

    /// <param name="seen">The observed nodes by name, which supply the addresses that DHCP assigned.</param>
    internal static IEnumerable<NetworkProblem> Find(ClusterSpec spec, IReadOnlyDictionary<string, NodeObservation>? seen = null)
    {
        var paths = new NodePaths(spec, seen ?? new Dictionary<string, NodeObservation>());
        var values = UserValues.Read(spec.Cilium, "", new List<Diagnostic>()).Values;
        return
        [
            .. new RoutingFit(spec, paths, PodRouting.For(spec, values), new ValueReader(values)).Find(),
            .. EndpointFit.Find(spec, paths),
        ];
    }

    internal static Diagnostic ToFinding(ClusterSpec spec, string file, NetworkProblem problem)
    {
        var (line, column) = spec.Places.TryGetValue(problem.Key, out var own)
            ? own
            : spec.Places.GetValueOrDefault(problem.Key.Split('.')[0]);
        return Diagnostic.AtLine(file, line, column, problem.Message, problem.Expected, problem.Hint) with { Path = problem.Key };
    }
}
