using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Formats;

namespace Slipway.Core.Validators;

/// <summary>The objects of a <see cref="ValidatorManifest"/> that an operator has applied.</summary>
/// <param name="Secret">
/// The Secret with its identity, which may not exist. Null when it is not this validator's alone: it has another name
/// than the manifest gives it, or another workload names it too.
/// </param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeployedValidator(ManifestId StatefulSet, ManifestId? Secret)
{
    /// <summary>'validator stop' puts this annotation on a StatefulSet, with one of <see cref="StopMarks"/> as its value.</summary>
    internal const string StopMark = "slipway.dev/stopped";

    /// <summary>True for a voting validator of the spec, which starts with its staked identity only as the recorded holder.</summary>
    internal bool ObeysRecord { get; init; }

    internal bool Votes { get; init; }

    internal bool IsStopped { get; init; }

    /// <summary>Finds them by what the manifests of all versions have in common, in any namespace and under any name.</summary>
    /// <param name="workloads">All StatefulSets of the cluster, and whatever else may use a Secret.</param>
    internal static IReadOnlyList<DeployedValidator> Find(NodeSpec node, IReadOnlyList<Manifest> workloads)
    {
        var keys = ValidatorManifest.KeysOf(node);
        var own = workloads.Where(workload => IsValidatorOf(node, workload)).ToList();
        var sharing = workloads
            .Except(own)
            .Where(other => Names(other.Content["spec"], keys) && !own.Exists(set => IsPodOf(set, other)))
            .Select(other => other.Id.Namespace)
            .ToHashSet();
        return
        [
            .. own.Select(set => new DeployedValidator(
                set.Id,
                Names(set.Content["spec"], keys) && !sharing.Contains(set.Id.Namespace)
                    ? new ManifestId("v1", "Secret", set.Id.Namespace, keys)
                    : null
            )
            {
                ObeysRecord = SpecValidators.ObeysRecord(set.Content["spec"]?["template"]?["spec"]),
                Votes = VoteAccountOf(set) is not null,
                IsStopped = IsStoppedOnPurpose(set),
            }),
        ];
    }

    /// <summary>Whether Kubernetes is to run a validator on the node: one that was scaled to 0 is retired.</summary>
    internal static bool IsWanted(NodeSpec node, IEnumerable<Manifest> workloads) => FindWanted(node, workloads).Any();

    /// <summary>The StatefulSets that are to run a validator on the node.</summary>
    internal static IEnumerable<Manifest> FindWanted(NodeSpec node, IEnumerable<Manifest> workloads) =>
        workloads.Where(set => IsValidatorOf(node, set) && !IsScaledToZero(set));

    internal static bool IsScaledToZero(Manifest set) => set.Content.FieldText("spec", "replicas") == "0";

    /// <summary>Tells whether 'validator stop' has stopped it. The mark does not count once somebody has scaled it up by hand.</summary>
    internal static bool IsStoppedOnPurpose(Manifest set) =>
        IsScaledToZero(set) && set.Content.Field("metadata", "annotations", StopMark) is not null;

    /// <summary>Whether the node has a validator by the spec, by its label in Kubernetes or by a StatefulSet.</summary>
    internal static bool MayRunOn(NodeSpec node, ClusterObservation cluster, IEnumerable<Manifest> workloads) =>
        node.Client != ValidatorClient.None
        || cluster.NodeFor(node)?.Labels.GetValueOrDefault(ValidatorNodes.LabelKey) == ValidatorNodes.LabelValue
        || IsWanted(node, workloads);

    /// <summary>True when a pod that exists was made from an earlier manifest. Kubernetes leaves out a count of 0.</summary>
    internal static bool HasOnlyOlderPod(Manifest set) =>
        set.Content["status"] is { } counts && $"{counts["replicas"]}" is not ("" or "0") && $"{counts["updatedReplicas"]}" is "" or "0";

    /// <summary>An empty key or effect matches all (Kubernetes: Toleration.ToleratesTaint). With a time limit it only delays.</summary>
    internal static bool Tolerates(Manifest set, NodeTaint taint) =>
        (set.Content["spec"]?["template"]?["spec"]?["tolerations"] as JsonArray ?? []).Any(toleration =>
            toleration?["tolerationSeconds"] is null
            && ($"{toleration?["key"]}" is var key && (key is "" || key == taint.Key))
            && ($"{toleration?["effect"]}" is var effect && (effect is "" || effect == taint.Effect))
            && ($"{toleration?["operator"]}" == "Exists" || $"{toleration?["value"]}" == taint.Value)
        );

    /// <returns>Null for a workload that is no validator of Slipway's.</returns>
    internal static string? NodeOf(Manifest workload) =>
        workload.Id.Kind == "StatefulSet" && (string?)workload.Content["metadata"]?["labels"]?[PolicyJson.ManagedBy] == "slipway"
            ? (string?)workload.Content["spec"]?["template"]?["spec"]?["nodeSelector"]?["kubernetes.io/hostname"]
            : null;

    internal static ManifestId PodOf(Manifest set) => new("v1", "Pod", set.Id.Namespace, $"{set.Id.Name}-0");

    /// <summary>The name of the spec's validator that the StatefulSet belongs to; null for one of 'validator manifest'.</summary>
    internal static string? PairOf(Manifest set) => (string?)set.Content["metadata"]?["labels"]?[ValidatorManifest.PairLabel];

    /// <summary>An address or a file, as the arguments name it; null for a validator that does not vote.</summary>
    internal static string? VoteAccountOf(Manifest set) =>
        ReadOptions(set.Content["spec"]?["template"]?["spec"]) is var options && !options.Contains("--no-voting")
            ? options["--vote-account"].FirstOrDefault()
            : null;

    /// <summary>Reads the validator that a StatefulSet was made for, with that node alone. The spec may have changed since.</summary>
    /// <returns>Null for one of 'validator manifest', and for one that does not vote.</returns>
    internal static ValidatorSpec? ReadVoter(Manifest set) =>
        (PairOf(set), NodeOf(set), VoteAccountOf(set)) is ({ } name, { } node, { } account)
            ? new()
            {
                Name = name,
                Image = "",
                Nodes = [node],
                VoteAccount = account,
                Namespace = set.Id.Namespace,
            }
            : null;

    internal static string? LedgerOf(Manifest set) => ReadOptions(set.Content["spec"]?["template"]?["spec"])["--ledger"].FirstOrDefault();

    /// <returns>The hash that names its Solana cluster; null when the arguments have none.</returns>
    internal static string? GenesisOf(Manifest set) =>
        ReadOptions(set.Content["spec"]?["template"]?["spec"])["--expected-genesis-hash"].FirstOrDefault();

    /// <summary>The Secrets that its pod mounts, and without which it does not start.</summary>
    internal static IEnumerable<ManifestId> SecretsOf(Manifest set) =>
        from volume in set.Content["spec"]?["template"]?["spec"]?["volumes"] as JsonArray ?? []
        where volume?["secret"]?["secretName"] is not null && (bool?)volume["secret"]!["optional"] != true
        select new ManifestId("v1", "Secret", set.Id.Namespace, (string)volume!["secret"]!["secretName"]!);

    /// <param name="pod">The spec of a pod, or of a StatefulSet's template.</param>
    internal static ValidatorPorts ReadPorts(string node, JsonNode? pod)
    {
        var options = ReadOptions(pod);
        var isOpen =
            options[AgaveOption.RpcAddress].Any(address => address is not (AgaveArguments.Loopback or "localhost"))
            && !options.Contains(AgaveOption.PublicRpc);
        return new(
            node,
            [.. Ports("--dynamic-port-range"), .. Ports("--gossip-port")],
            isOpen ? Ports("--rpc-port").FirstOrDefault()?.First : null
        );

        IEnumerable<PortRange> Ports(string name) =>
            options[name].Select(text => MiscFormats.TryPorts(text, out var ports) ? ports : null).OfType<PortRange>();
    }

    /// <summary>
    /// For nodes whose validator a run starts again: a blank machine, a Node that was deleted, and one that is uncordoned.
    /// </summary>
    internal static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        from node in desired.NodesInScope
        let mode = observed.Nodes.GetValueOrDefault(node.Name)?.Mode
        where
            mode == NodeMode.Maintenance
            || (
                mode == NodeMode.Configured
                && observed.Cluster.NodeFor(node) is null or { IsCordonedByUs: true }
                && IsWanted(node, observed.Cluster.StatefulSets)
            )
        from validator in Find(node, observed.Cluster.StatefulSets)
        select validator.WarnOfStart(node, isInstalled: mode == NodeMode.Maintenance);

    /// <param name="isInstalled">True when the machine is installed, and so may have a new ledger disk.</param>
    internal string WarnOfStart(NodeSpec node, bool isInstalled = true) =>
        $"the validator of {node.Name} is kept, and starts "
        + (IsStopped ? $"when you {StopMarks.StartHint(node.Name)}" : "as soon as the node is back")
        + (
            ObeysRecord
                ? ", with the staked identity only if its ledger disk records it as the holder"
                : "; if its identity votes elsewhere by then, first run: "
                    + $"kubectl delete statefulset -n {StatefulSet.Namespace} {StatefulSet.Name}"
        )
        + (
            !isInstalled || !Votes ? ""
            : ObeysRecord
                ? ". A new ledger disk has neither that record nor a vote history: the validator is a spare then, and 'slipway up' "
                    + "gives an identity without a holder to it"
            : ". A new ledger disk has no vote history, and under Alpenglow a validator that has voted does not start without one: "
                + "under validators in the spec, 'slipway up' gives it the identity safely"
        );

    private static ILookup<string, string> ReadOptions(JsonNode? pod) =>
        (pod?["containers"] as JsonArray ?? [])
            .SelectMany(container => AgaveOption.Parse((container?["args"] as JsonArray ?? []).Select(argument => $"{argument}")))
            .ToLookup(option => option.Name, option => option.Value);

    private static bool IsValidatorOf(NodeSpec node, Manifest workload) => NodeOf(workload) == node.Name;

    private static bool IsPodOf(Manifest set, Manifest other) =>
        other.Id.Namespace == set.Id.Namespace
        && (other.Content["metadata"]?["ownerReferences"] as JsonArray ?? []).Any(owner =>
            (string?)owner?["kind"] == set.Id.Kind && (string?)owner?["name"] == set.Id.Name
        );

    /// <summary>In any field: volumes, projections and variables each have their own, and a needless match only keeps a Secret.</summary>
    private static bool Names(JsonNode? node, string secret) =>
        node switch
        {
            JsonObject map => map.Any(field => Names(field.Value, secret)),
            JsonArray list => list.Any(item => Names(item, secret)),
            _ => node?.ToString() == secret,
        };
}
