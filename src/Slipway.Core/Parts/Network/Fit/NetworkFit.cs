using System.ComponentModel;
using Slipway.Core.Cilium;

namespace Slipway.Core.Fit;

/// <summary>Something that does not work on the network as the spec and its patches describe it.</summary>
/// <param name="Key">The key of cluster.yaml that is to blame, such as <c>network.tunnel</c>; it need not be written.</param>
internal sealed record NetworkProblem(string Key, string Message, string Expected, string Hint)
{
    /// <summary>True when a new cluster cannot work with it. Others take away a part, or depend on routers that nobody described.</summary>
    public bool IsFatal { get; init; }

    /// <summary>The nodes that it cuts off from each other; empty when it is about the whole cluster.</summary>
    public IReadOnlyList<string> Nodes { get; init; } = [];
}

/// <summary>Finds out whether the cluster's routing and endpoint fit the network between its nodes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NetworkFit
{
    /// <summary>
    /// Warnings only: a cluster that runs in spite of one must stay manageable, and its configs can still be rendered. 'up' refuses to
    /// install machines with a fatal one.
    /// </summary>
    /// <param name="spec">With the networks of the final configs.</param>
    /// <param name="file">The name of cluster.yaml in findings.</param>
    public static IEnumerable<Diagnostic> Check(ClusterSpec spec, string file) =>
        Find(spec)
            .Select(problem =>
                ToFinding(spec, file, problem) with
                {
                    Severity = Severity.Warning,
                    Hint = problem.IsFatal ? $"{problem.Hint}; until then 'slipway up' refuses to install this cluster" : problem.Hint,
                }
            );

    /// <summary>Errors for all with which a new cluster cannot work.</summary>
    /// <inheritdoc cref="Check" path="/param"/>
    public static IEnumerable<Diagnostic> CheckNewCluster(ClusterSpec spec, string file) =>
        Find(spec).Where(problem => problem.IsFatal).Select(problem => ToFinding(spec, file, problem));

    /// <param name="seen">What the machines report, by node name: it settles what DHCP leaves open.</param>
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
