using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>Decides which StatefulSets a rollback restores.</summary>
internal static class RestoredValidators
{
    /// <summary>
    /// Returns the saved StatefulSet, changed to use the validator's name in the current spec. The pod must mount the ConfigMap with that
    /// name, because switches write only that ConfigMap to revoke previous holders.
    /// </summary>
    /// <returns>
    /// Null if no copy was saved, or if the copy has another vote account, because its pod would then ignore the holder record.
    /// </returns>
    public static Manifest? Find(IEnumerable<StatefulSetView> former, ValidatorSpec validator, StatefulSetView? live)
    {
        var kept = former.FirstOrDefault(set => set.Id == live?.Id);
        if (kept is null || kept.VoteAccount != live!.VoteAccount)
        {
            return null;
        }

        var restored = new Manifest(kept.Id, kept.Manifest.Content.DeepClone().AsObject());
        var template = new StatefulSetView(restored).Template.Json;
        restored.Content["metadata"]!["labels"]![ValidatorManifest.PairLabel] = validator.Name;
        template["metadata"]!["labels"]![ValidatorManifest.PairLabel] = validator.Name;
        foreach (var volume in template["spec"]?["volumes"] as JsonArray ?? [])
        {
            if (volume?["configMap"] is { } map && $"{map["name"]}" == TermName(kept.Pair!))
            {
                map["name"] = TermName(validator.Name);
            }
        }

        return restored;

        string TermName(string name) => ValidatorObjects.Term(name, validator.Namespace, 0).Id.Name;
    }

    /// <summary>Describes each StatefulSet that the run changed but the rollback cannot restore, with the next step.</summary>
    /// <param name="desired">The target of the rollback.</param>
    /// <param name="changed">The targets of the run's actions that changed validator settings.</param>
    public static IEnumerable<string> FindLeft(DesiredState desired, ObservedState observed, IEnumerable<string?> changed)
    {
        var restored = ValidatorPlanner.Sets(desired, observed).Select(set => set.Wanted.Id);
        return from live in observed.Cluster.Validators.ExceptBy(restored, set => set.Id)
            where changed.Contains($"{live.Id}")
            let node = live.Node
            select $"the validator of {node} keeps its settings: {Explain(live, node)}";

        string Explain(StatefulSetView live, string node)
        {
            const string BySpec = "write the previous settings into the spec and run 'slipway up'";
            return StatefulSetView.Pick(desired.FormerValidators ?? []).FirstOrDefault(kept => kept.Id == live.Id) switch
            {
                null => $"the run adopted it from a manifest; {BySpec}",
                var kept when kept.VoteAccount != live.VoteAccount => $"it has another vote account now; {BySpec}",
                _ when desired.Spec.ValidatorOn(node) is null => "the spec does not name it; add it, and run the same command again",
                _ => $"{node} does not respond; run the same command again when it is back",
            };
        }
    }
}
