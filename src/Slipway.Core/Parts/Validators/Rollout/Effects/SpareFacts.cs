namespace Slipway.Core.Validators.Effects;

/// <summary>Gathers the facts for <see cref="SwitchAnnouncement"/> in commands that do not observe the whole cluster.</summary>
internal static class SpareFacts
{
    /// <summary>Reads the pairs' StatefulSets and the Node objects, which tell the plan whether a spare exists and is ready.</summary>
    /// <returns>The run's facts, with nothing added if no node belongs to a pair or the Kubernetes API does not respond.</returns>
    public static async Task<ObservedState> ObserveAsync(RunContext run, HashSet<string> nodes, CancellationToken cancellationToken)
    {
        var facts = run.Facts.Snapshot();
        var validators = run.Wanted.Spec.Validators.Where(one => one.Nodes.Count == 2 && nodes.Overlaps(one.Nodes)).ToList();
        if (validators.Count == 0)
        {
            return facts;
        }

        try
        {
            var sets = await run.Kubernetes.ValidatorsAsync(cancellationToken);
            var pairs = validators.ConvertAll(validator =>
            {
                var members = sets.Where(set => validator.Nodes.Contains(set.Node))
                    .Select(set => new PairMember(set.Node, set.Manifest, PodObject: null) { IsStopped = set.IsStoppedOnPurpose });
                return new PairObservation(validator.Name, validator.Namespace, validator.VoteAccount, [.. members]);
            });
            var kubernetesNodes = await run.Kubernetes.NodesAsync(cancellationToken);
            return facts with { Cluster = facts.Cluster with { Pairs = pairs, Nodes = kubernetesNodes } };
        }
        catch (SlipwayException)
        {
            return facts;
        }
    }
}
