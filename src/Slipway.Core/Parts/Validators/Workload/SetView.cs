using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>A read-only view of the StatefulSet that runs a validator on one node.</summary>
internal sealed class SetView(Manifest manifest)
{
    /// <summary>The whole object, for code that copies or writes it.</summary>
    public Manifest Manifest => manifest;

    public ManifestId Id => manifest.Id;

    public ManifestId PodId => new("v1", "Pod", Id.Namespace, $"{Id.Name}-0");

    public string Uid => manifest.Content.FieldText("metadata", "uid");

    /// <summary>The pod that it would make now.</summary>
    public PodView Template => field ??= new(manifest.Content.Field("spec", "template") ?? new JsonObject());

    public JsonObject? Selector => manifest.Content.Field("spec", "selector", "matchLabels") as JsonObject;

    public string Node => Template.Spec.FieldText("nodeSelector", "kubernetes.io/hostname");

    /// <summary>The name of the spec's validator that it belongs to; null for one of 'validator manifest'.</summary>
    public string? Pair => manifest.Content.Field("metadata", "labels", ValidatorManifest.PairLabel)?.ToString();

    /// <summary>An address or a file, as the arguments name it; null for a validator that does not vote.</summary>
    public string? VoteAccount => Template.FindOption("--no-voting") is null ? Template.FindOption("--vote-account") : null;

    /// <summary>
    /// The validator that it was made for, with this node alone. The spec may have changed since. Null for one of 'validator manifest', and
    /// for one that does not vote.
    /// </summary>
    public ValidatorSpec? Voter =>
        (Pair, VoteAccount) is ({ } name, { } account)
            ? new()
            {
                Name = name,
                Image = "",
                Nodes = [Node],
                VoteAccount = account,
                Namespace = Id.Namespace,
            }
            : null;

    /// <summary>Kubernetes takes 1 where none is given.</summary>
    public int Replicas => ReadCount("spec", "replicas") ?? 1;

    public bool IsScaledToZero => Replicas == 0;

    /// <summary>One of <see cref="StopMarks"/>, or null. The mark does not count once somebody has scaled it up by hand.</summary>
    public string? StopMark => IsScaledToZero ? manifest.Content.Field("metadata", "annotations", StopMarks.Annotation)?.ToString() : null;

    public bool IsStoppedOnPurpose => StopMark is not null;

    public bool HasReadyPod => ReadCount("status", "readyReplicas") > 0;

    /// <summary>True when a pod that exists was made from an earlier manifest. Kubernetes leaves out a count of 0.</summary>
    public bool HasOnlyOlderPod => ReadCount("status", "replicas") > 0 && ReadCount("status", "updatedReplicas") is null or 0;

    /// <summary>The Secrets that its pod mounts, and without which it does not start.</summary>
    public IEnumerable<ManifestId> Secrets =>
        from volume in Template.Spec.FieldItems("volumes")
        where volume.Field("secret", "secretName") is not null && volume.FieldText("secret", "optional") != "true"
        select new ManifestId("v1", "Secret", Id.Namespace, volume.FieldText("secret", "secretName"));

    /// <summary>The volumes that the StatefulSet's controller adds to the template.</summary>
    public IEnumerable<string> Claims =>
        manifest.Content.FieldItems("spec", "volumeClaimTemplates").Select(claim => claim.FieldText("metadata", "name"));

    /// <inheritdoc cref="PodReference.FindIdentity"/>
    public PodReference? KeyFile => PodReference.FindIdentity(Template.Spec, Id.Namespace);

    /// <summary>
    /// Picks Slipway's validators by what the manifests of all versions have in common, in any namespace and under any name.
    /// </summary>
    public static IReadOnlyList<SetView> Pick(IEnumerable<Manifest> workloads) =>
        [
            .. workloads
                .Where(one =>
                    one.Id.Kind == "StatefulSet" && one.Content.FieldText("metadata", "labels", PolicyJson.ManagedBy) == "slipway"
                )
                .Select(one => new SetView(one))
                .Where(set => set.Node.Length > 0),
        ];

    /// <summary>Follows Kubernetes' Toleration.ToleratesTaint, but ignores a toleration with a time limit, which only delays.</summary>
    public bool Tolerates(NodeTaint taint) =>
        Template
            .Spec.FieldItems("tolerations")
            .Any(toleration => toleration.Field("tolerationSeconds") is null && Matches(toleration, taint));

    private static bool Matches(JsonNode toleration, NodeTaint taint)
    {
        var key = toleration.FieldText("key");
        var effect = toleration.FieldText("effect");
        var matchesKey = key is "" || key == taint.Key;
        var matchesEffect = effect is "" || effect == taint.Effect;
        var matchesValue = toleration.FieldText("operator") == "Exists" || toleration.FieldText("value") == taint.Value;
        return matchesKey && matchesEffect && matchesValue;
    }

    private int? ReadCount(params string[] path) => int.TryParse(manifest.Content.FieldText(path), out var count) ? count : null;
}

/// <summary>The views of the objects in the engine's facts, which lie in a lower layer.</summary>
internal static class FactViews
{
    extension(ClusterObservation cluster)
    {
        public IReadOnlyList<SetView> Validators => SetView.Pick(cluster.StatefulSets);
    }

    extension(PairMember member)
    {
        public SetView Set => new(member.SetObject);

        public PodView? Pod => PodView.From(member.PodObject);
    }

    /// <summary>The StatefulSets that are to run a validator on the node: one that was scaled to 0 is retired or stopped.</summary>
    public static IEnumerable<SetView> WantedOn(this IEnumerable<SetView> sets, NodeSpec node) =>
        sets.Where(set => set.Node == node.Name && !set.IsScaledToZero);
}
