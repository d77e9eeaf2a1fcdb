namespace Slipway.Core.Validators.Effects;

/// <summary>Gathers the facts for <see cref="SwitchAnnouncement"/> in commands that do not observe the whole cluster.</summary>
internal static class SpareFacts
{
    /// <summary>Reads the pairs' StatefulSets and the Node objects, which show whether a spare exists and is ready.</summary>
    /// <returns>The run's facts, with nothing added if no node belongs to a pair or the Kubernetes API does not respond.</returns>
    public static async Task<ObservedState> ObserveAsync(RunContext run, HashSet<string> nodes, CancellationToken cancellationToken)
    {
        var facts = run.Facts.Snapshot();
        var spec = run.Wanted.Spec;
        if (!spec.Validators.Any(one => one.Nodes.Count == 2 && nodes.Overlaps(one.Nodes)))
        {
            return facts;
        }

        try
        {
            var sets = await run.Kubernetes.ValidatorsAsync(cancellationToken);
            var kubernetesNodes = await run.Kubernetes.NodesAsync(cancellationToken);
            return AddPairs(facts with { Cluster = facts.Cluster with { Nodes = kubernetesNodes } }, spec, sets);
        }
        catch (SlipwayException)
        {
            return facts;
        }
    }

    /// <summary>Adds a pair observation for each validator in the spec, based only on the StatefulSets.</summary>
    public static ObservedState AddPairs(ObservedState facts, ClusterSpec spec, IReadOnlyList<StatefulSetView> sets)
    {
        var pairs = spec.Validators.Select(validator =>
        {
            var members = sets.Where(set => validator.Nodes.Contains(set.Node))
                .Select(set => new PairMember(set.Node, set.Manifest, PodObject: null) { IsStopped = set.IsStoppedOnPurpose });
            return new PairObservation(validator.Name, validator.Namespace, validator.VoteAccount, [.. members]);
        });
        return facts with { Cluster = facts.Cluster with { Pairs = [.. pairs] } };
    }
}
