using Slipway.Core.Etcd;
using Slipway.Core.Fit;

namespace Slipway.Core.Refusals;

/// <summary>Refuses to install machines into a network on which they cannot work.</summary>
internal static class NetworkRefusals
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed)
    {
        // A problem on the path to a skipped node must not block the install of another node.
        var spec = desired.Spec with { Nodes = desired.ActiveNodes };
        var blank = spec.Nodes.Where(node => observed.Nodes.GetValueOrDefault(node.Name)?.IsBlank == true).ToList();
        if (blank.Count == 0)
        {
            return [];
        }

        var problems = Fatal(spec, observed);
        if (EtcdBootstrap.HasHappened(spec, observed) ?? !observed.Local.IsDayZero)
        {
            // A problem that the cluster already has must not block the repair of a node.
            var old = Fatal(spec with { Nodes = [.. spec.Nodes.Except(blank)] }, observed).Select(problem => problem.Key).ToHashSet();
            problems = problems.Where(problem => problem.Nodes.Count > 0 && !old.Contains(problem.Key));
        }

        return problems.Select(problem => new ChangeRefusal(
            [.. blank.Select(node => node.Name).Intersect(problem.Nodes)],
            problem.Message,
            problem.Expected,
            $"{problem.Key} does not fit the nodes' network",
            problem.Hint
        ));
    }

    private static IEnumerable<NetworkProblem> Fatal(ClusterSpec spec, ObservedState observed) =>
        NetworkFit.Find(spec, observed.Nodes).Where(problem => problem.IsFatal);
}
