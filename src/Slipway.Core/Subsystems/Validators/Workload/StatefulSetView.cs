using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>A read-only view of the StatefulSet that runs a validator on one node.</summary>
internal sealed class StatefulSetView(Manifest manifest)
{
    /// <summary>The whole object, for code that copies or writes it.</summary>
    public Manifest Manifest => manifest;

    public ManifestId Id => manifest.Id;

    public ManifestId PodId => new("v1", "Pod", Id.Namespace, $"{Id.Name}-0");

    public string Uid => manifest.Content.FieldText("metadata", "uid");

    /// <summary>The pod template, from which the next pod would be created.</summary>
    public PodView Template => field ??= new(manifest.Content.Field("spec", "template") ?? new JsonObject());

    public JsonObject? Selector => manifest.Content.Field("spec", "selector", "matchLabels") as JsonObject;

    public string Node => Template.Spec.FieldText("nodeSelector", "kubernetes.io/hostname");

    /// <summary>The name of its validator in the spec; null for a StatefulSet from 'validator manifest'.</summary>
    public string? Pair => manifest.Content.Field("metadata", "labels", ValidatorManifest.PairLabel)?.ToString();

    /// <summary>The value of --vote-account, which is an address or a file; null for a validator that does not vote.</summary>
    public string? VoteAccount => Template.FindOption("--no-voting") is null ? Template.FindOption("--vote-account") : null;

    /// <summary>
    /// The validator as this StatefulSet describes it, with only this node. The spec may have changed since. Null for a StatefulSet from
    /// 'validator manifest', and for a validator that does not vote.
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

    /// <summary>The number of replicas, which Kubernetes defaults to 1.</summary>
    public int Replicas => ReadCount("spec", "replicas") ?? 1;

    public bool IsScaledToZero => Replicas == 0;

    /// <summary>One of <see cref="StopMarks"/>, or null. The mark is ignored if the StatefulSet has been scaled up by hand.</summary>
    public string? StopMark => IsScaledToZero ? manifest.Content.Field("metadata", "annotations", StopMarks.Annotation)?.ToString() : null;

    public bool IsStoppedOnPurpose => StopMark is not null;

    public bool HasReadyPod => ReadCount("status", "readyReplicas") > 0;

    /// <summary>True if the existing pod was created from an earlier template. Kubernetes omits updatedReplicas when it is 0.</summary>
    public bool HasOnlyOlderPod => ReadCount("status", "replicas") > 0 && ReadCount("status", "updatedReplicas") is null or 0;

    /// <summary>The Secrets that the pod mounts and needs in order to start.</summary>
    public IEnumerable<ManifestId> Secrets =>
        from volume in Template.Spec.FieldItems("volumes")
        where volume.Field("secret", "secretName") is not null && volume.FieldText("secret", "optional") != "true"
        select new ManifestId("v1", "Secret", Id.Namespace, volume.FieldText("secret", "secretName"));

    /// <summary>The names of the volumeClaimTemplates, which the StatefulSet controller adds to the pod as volumes.</summary>
    public IEnumerable<string> Claims =>
        manifest.Content.FieldItems("spec", "volumeClaimTemplates").Select(claim => claim.FieldText("metadata", "name"));

    /// <inheritdoc cref="PodReference.FindIdentity"/>
    public PodReference? KeyFile => PodReference.FindIdentity(Template.Spec, Id.Namespace);

    /// <summary>
    /// Selects Slipway's validator StatefulSets, in any namespace and under any name. It relies only on fields that all Slipway releases
    /// have set.
    /// </summary>
    public static IReadOnlyList<StatefulSetView> Pick(IEnumerable<Manifest> workloads) =>
        [
            .. workloads
                .Where(one =>
                    one.Id.Kind == "StatefulSet" && one.Content.FieldText("metadata", "labels", PolicyJson.ManagedBy) == "slipway"
                )
                .Select(one => new StatefulSetView(one))
                .Where(set => set.Node.Length > 0),
        ];

    /// <summary>
    /// True if the pod tolerates the taint, as in Kubernetes' Toleration.ToleratesTaint. A toleration with a time limit is ignored, because
    /// it only delays the eviction.
    /// </summary>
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

/// <summary>Adds typed views to the engine's observations, which are defined in a lower layer and contain only raw objects.</summary>
internal static class ObservationViewExtensions
{
    extension(ClusterObservation cluster)
    {
        public IReadOnlyList<StatefulSetView> Validators => StatefulSetView.Pick(cluster.StatefulSets);
    }

    extension(PairMember member)
    {
        public StatefulSetView Set => new(member.SetObject);

        public PodView? Pod => PodView.From(member.PodObject);
    }

    /// <summary>
    /// Returns the StatefulSets that should run a validator on the node. Skips those scaled to 0, which are retired or stopped.
    /// </summary>
    public static IEnumerable<StatefulSetView> WantedOn(this IEnumerable<StatefulSetView> sets, NodeSpec node) =>
        sets.Where(set => set.Node == node.Name && !set.IsScaledToZero);
}
