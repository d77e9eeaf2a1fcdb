using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>These rules say which StatefulSets a rollback brings back.</summary>
internal static class RestoredValidators
{
    /// <summary>
    /// A restored validator keeps the name that the spec gives it. The name selects the ConfigMap that revokes former holders, and
    /// switches write only that one.
    /// </summary>
    /// <returns>Null when no copy was kept, or one with another vote account, whose pod would not ask its record.</returns>
    public static Manifest? Find(IEnumerable<SetView> former, ValidatorSpec validator, SetView? live)
    {
        var kept = former.FirstOrDefault(set => set.Id == live?.Id);
        if (kept is null || kept.VoteAccount != live!.VoteAccount)
        {
            return null;
        }

        var restored = new Manifest(kept.Id, kept.Manifest.Content.DeepClone().AsObject());
        var template = new SetView(restored).Template.Json;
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

    /// <summary>This method names each StatefulSet that a run changed and that its rollback leaves as it is, with the next step.</summary>
    /// <param name="desired">The target of the rollback.</param>
    /// <param name="changed">The targets of the run's changes to settings of validators.</param>
    public static IEnumerable<string> FindLeft(DesiredState desired, ObservedState observed, IEnumerable<string?> changed)
    {
        var restored = ValidatorPlanner.Sets(desired, observed).Select(set => set.Wanted.Id);
        return from live in observed.Cluster.Validators.ExceptBy(restored, set => set.Id)
            where changed.Contains($"{live.Id}")
            let node = live.Node
            select $"the validator of {node} keeps its settings: {Explain(live, node)}";

        string Explain(SetView live, string node)
        {
            const string BySpec = "write the previous settings into the spec and run 'slipway up'";
            return SetView.Pick(desired.FormerValidators ?? []).FirstOrDefault(kept => kept.Id == live.Id) switch
            {
                null => $"the run adopted it from a manifest; {BySpec}",
                var kept when kept.VoteAccount != live.VoteAccount => $"it has another vote account now; {BySpec}",
                _ when desired.Spec.ValidatorOn(node) is null => "the spec does not name it; add it, and run the same command again",
                _ => $"{node} does not respond; run the same command again when it is back",
            };
        }
    }
}
