using System.Text.Json.Nodes;
using Slipway.Core.Rollbacks.Effects;

namespace Slipway.Core.Validators.Effects;

/// <summary>Creates and updates the validators' StatefulSets, or postpones an update until <see cref="ValidatorGate"/> makes it.</summary>
internal sealed class StatefulSetWriter(
    NextPodCheck successors,
    PostponedUpdates postponed,
    ICluster kubernetes,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects
)
{
    public static StatefulSetWriter For(RunContext run) =>
        new(NextPodCheck.For(run), run.Postponed, run.Kubernetes, run.Desired, run.Facts, run.Effects);

    /// <exception cref="SlipwayException">NotApproved: the plan lacks the action. Unsafe: the pod could be a second holder.</exception>
    public async Task ApplyAsync(WantedSet set, PlannedAction action, CancellationToken cancellationToken)
    {
        if (set.Live is not { } live)
        {
            await effects.EffectAsync(action, () => CreateAsync(set, cancellationToken));
            return;
        }

        if (live.Set.Pair is not null)
        {
            KeepForRollback();
        }

        if (!ValidatorPlanner.IsPostponed(set))
        {
            await effects.EffectAsync(action, async () =>
            {
                await successors.PrepareStartAsync(set.Wanted, cancellationToken);
                await UpdateAsync(set, live, cancellationToken);
            });
            return;
        }

        effects.ThrowIfNotApproved(action);
        await AddTolerationsAsync(set, live.Set, cancellationToken);
        postponed.Set(set.Node.Name, set.Wanted.Manifest, token => effects.EffectAsync(action, () => UpdateAsync(set, live, token)));
    }

    /// <summary>
    /// Saves only the StatefulSets of the spec's validators. A rollback must never restore one from 'validator manifest', because its pod
    /// ignores the holder record.
    /// </summary>
    private void KeepForRollback()
    {
        var sets = (latest.Cluster.Pairs ?? []).SelectMany(pair => pair.Members).Select(member => member.Set);
        FormerFiles.KeepValidators(effects, desired, sets.Where(set => set.Pair is not null).Select(set => set.Manifest));
    }

    private async Task CreateAsync(WantedSet set, CancellationToken cancellationToken)
    {
        await kubernetes.ApplyAsync(ValidatorManifest.Namespace(set.Wanted.Id.Namespace), cancellationToken);
        await successors.PrepareStartAsync(set.Wanted, cancellationToken);
        await kubernetes.ApplyAsync(set.Wanted.Manifest, cancellationToken);
    }

    /// <summary>
    /// Adds new tolerations ahead of a postponed update. The run may taint the node first, and a pod with the old settings must still be
    /// able to start there.
    /// </summary>
    private Task AddTolerationsAsync(WantedSet set, StatefulSetView live, CancellationToken cancellationToken)
    {
        var present = live.Template.Spec.FieldItems("tolerations").ToList();
        var added = set.Wanted.Template.Spec.FieldItems("tolerations").Where(one => !present.Exists(old => JsonNode.DeepEquals(old, one)));
        var all = new JsonArray([.. present.Concat(added).Select(toleration => toleration.DeepClone())]);
        if (all.Count == present.Count)
        {
            return Task.CompletedTask;
        }

        var template = new JsonObject { ["spec"] = new JsonObject { ["tolerations"] = all } };
        var patch = new JsonObject
        {
            ["spec"] = new JsonObject { ["updateStrategy"] = OnDelete(), ["template"] = template },
        };
        return effects.StepAsync($"{live.Id}", "add its new tolerations", () =>
            kubernetes.PatchAsync(live.Id, patch, dryRun: false, cancellationToken)
        );
    }

    private async Task UpdateAsync(WantedSet set, PairMember member, CancellationToken cancellationToken)
    {
        var live = member.Set;
        if (member.Pod is not null && live.Pair != set.Validator.Name)
        {
            var marks = new JsonObject { ["labels"] = new JsonObject { [ValidatorManifest.PairLabel] = set.Validator.Name } };
            if (ValidatorPlanner.IsTakenOver(set))
            {
                marks["annotations"] = new JsonObject { [ValidatorObjects.Checksum] = set.Wanted.Template.Checksum };
            }

            await kubernetes.PatchAsync(live.PodId, new() { ["metadata"] = marks }, dryRun: false, cancellationToken);
        }

        // Use a patch, because kubectl may own the fields. The patch also removes manual additions to the pod template.
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["labels"] = new JsonObject { [ValidatorManifest.PairLabel] = set.Validator.Name } },
            ["spec"] = new JsonObject
            {
                ["replicas"] = set.Wanted.Replicas,
                ["updateStrategy"] = OnDelete(),
                ["template"] = ManifestPatch.Create(set.Wanted.Template.Json.AsObject(), live.Template.Json.AsObject()),
            },
        };
        await kubernetes.PatchAsync(live.Id, patch, dryRun: false, cancellationToken);
    }

    /// <summary>Returns the update strategy with which a changed template restarts no pod.</summary>
    private static JsonObject OnDelete() => new() { ["type"] = "OnDelete", ["rollingUpdate"] = null };
}
