using System.Text.Json.Nodes;
using static Slipway.Core.Validators.PodResources;

namespace Slipway.Core.Validators;

/// <summary>
/// A validator's next pod, with all facts that decide whether it can start. Enforces invariant 6: a voting validator is not stopped while
/// <see cref="FindObstacle"/> reports a problem.
/// </summary>
/// <param name="Set">The StatefulSet that will create the pod.</param>
internal sealed record NextPodFacts(NodeSpec Node, StatefulSetView Set, StartMoment Moment)
{
    /// <summary>The current pod; null if there is none.</summary>
    public PodView? Present { get; init; }

    /// <summary>The pod spec after Kubernetes admission has mutated it.</summary>
    public JsonNode? Pod
    {
        get => field ?? Set.Template.Spec;
        init;
    }

    /// <summary>The reason why Kubernetes rejected the pod in a dry run; null if it was accepted.</summary>
    public string? Rejection { get; init; }

    /// <summary>Null when Kubernetes has no such Node.</summary>
    public KubernetesNode? Seen { get; init; }

    /// <summary>The Node's status, with its capacity and allocatable resources.</summary>
    public JsonNode? NodeStatus { get; init; }

    /// <summary>The other pods on the node.</summary>
    public IReadOnlyList<Manifest> Neighbors { get; init; } = [];

    /// <summary>The ResourceQuotas of its namespace.</summary>
    public IReadOnlyList<Manifest> Quotas { get; init; } = [];

    public IReadOnlyList<PodReference> Missing { get; init; } = [];

    /// <summary>Set if the identity Secret exists but lacks the keypair file, which is then listed in <see cref="Missing"/>.</summary>
    public Advice? MissingIdentity { get; init; }

    /// <summary>The keypair that the pod will mount; null if no staked identity depends on it.</summary>
    public IdentityKey? Key { get; init; }

    /// <summary>The images that the current pod does not use, and that may therefore be missing on the node.</summary>
    public IEnumerable<string> NewImages => ListImages(Pod).Except(ListImages(Present?.Spec));

    /// <returns>Null if nothing prevents the pod from starting.</returns>
    public Advice? FindObstacle() =>
        MissingIdentity
        ?? CheckReferences()
        ?? CheckKey()
        ?? CheckPeers()
        ?? CheckAdmission()
        ?? CheckNode()
        ?? CheckTaints()
        ?? CheckLabels()
        ?? CheckRoom()
        ?? CheckCores()
        ?? CheckQuotas();

    private string Apply => Set.Pair is null ? "apply a new manifest" : "run 'slipway up'";

    private static IEnumerable<string> ListImages(JsonNode? pod) => PodJson.ListContainers(pod).Select(one => one.FieldText("image"));

    private Advice? CheckReferences() =>
        Missing switch
        {
            [] => null,
            [{ Key: { } key, Id: var id }, ..] => new($"{id} has no key {key}", $"first add {key} to it"),
            // A running pod keeps the files of a Secret that was deleted.
            [{ Id: { Kind: "Secret" } id }, ..] => new(
                $"{id} is missing",
                "create it first; a pod that runs may hold the only copy of its keys"
            ),
            [{ Id: var id }, ..] => new($"{id} is missing", "create it first"),
        };

    private Advice? CheckKey() =>
        Key is { File: var file, Staked: var staked } && !staked.Contains(Key.Found)
            ? new(
                $"{file.Key} in {file.Id} is {Key.Found ?? "not a keypair"}, and the staked identity is {staked[0]}",
                $"first put the keypair of {staked[0]} there, or name the Secret that has it"
            )
            : null;

    /// <summary>
    /// Checks the peer lists. Agave exits if one of them contains its own startup identity (commands/run/execute.rs, validators_set).
    /// </summary>
    private Advice? CheckPeers()
    {
        var peers = PodJson.ReadOptions(Pod).Where(option => option.NamesPeers).ToList();
        if (FindList(Key?.Found) is { } withStaked)
        {
            return new(
                $"{withStaked} names its own identity {Key!.Found}, and Agave refuses that",
                $"remove it from that list, and {Apply}"
            );
        }

        return FindList(Key?.Unstaked) is { } withUnstaked
            ? new(
                $"{withUnstaked} names {Key!.Unstaked}, its own identity as a spare, and Agave refuses that",
                $"list that identity only in the nodeArguments of the other node, and {Apply}"
            )
            : null;

        string? FindList(string? identity) => peers.Find(option => option.Values.Contains(identity))?.Written;
    }

    private Advice? CheckAdmission() =>
        Rejection is null ? null : new($"Kubernetes would refuse its pod: {Rejection}", $"correct that, and {Apply}");

    private Advice? CheckNode() =>
        (Moment, Seen) switch
        {
            (StartMoment.Now, null) => new($"{Node.Name} is not in Kubernetes", NextStep.SeeWhy(AdvisedCommand.Status)),
            (StartMoment.Now, { IsCordoned: true }) or (StartMoment.AfterUp, { HasForeignCordon: true }) => new(
                $"{Node.Name} is cordoned",
                $"first run: kubectl uncordon {Seen!.Name}"
            ),
            (StartMoment.Now, { Ready: false }) => new($"{Node.Name} is not ready", NextStep.Run(AdvisedCommand.Doctor(Node.Name))),
            _ => null,
        };

    private Advice? CheckTaints()
    {
        return Seen?.Taints.FirstOrDefault(taint => taint.IsBinding && Lasts(taint) && !Set.Tolerates(taint)) switch
        {
            null => null,
            { IsTransient: true } taint => new($"{Node.Name} has the taint {taint}", NextStep.Run(AdvisedCommand.Doctor(Node.Name))),
            var taint => new(
                $"its manifest does not tolerate the taint {taint} of {Node.Name}",
                $"first remove the taint, or name it under the taints of {Node.Name} in the spec and {Apply}"
            ),
        };

        // 'up' replaces the taints that come from the machine config, and checks those separately.
        bool Lasts(NodeTaint taint) =>
            taint.IsTransient
                ? Moment == StartMoment.Now && taint.Key.EndsWith("-pressure", StringComparison.Ordinal)
                : Moment != StartMoment.AfterUp || !Seen.TaintKeysOfTalos.Contains(taint.Key);
    }

    private Advice? CheckLabels()
    {
        if (Seen is not { Labels.Count: > 0 })
        {
            return null;
        }

        var terms = Pod.FieldItems("affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms")
            .ToList();
        var isSelected = Pod.FieldKeys("nodeSelector").All(key => FindLabel(key) == Pod.FieldText("nodeSelector", key));
        if (isSelected && MatchesAffinity())
        {
            return null;
        }

        return new(
            $"{Node.Name} does not match the nodeSelector or the affinity of its pod",
            $"label the node, or change the pod and {Apply}"
        );

        bool MatchesAffinity() => terms.Count == 0 || terms.Exists(term => term.FieldItems("matchExpressions").All(Matches));

        string? FindLabel(string key) =>
            (Moment == StartMoment.Now ? null : Node.Labels.GetValueOrDefault(key)) ?? Seen.Labels.GetValueOrDefault(key);

        bool Matches(JsonNode expression)
        {
            var label = FindLabel(expression.FieldText("key"));
            var values = expression.FieldItems("values").ToList();
            return expression.FieldText("operator") switch
            {
                "In" => values.Exists(value => $"{value}" == label),
                "NotIn" => !values.Exists(value => $"{value}" == label),
                "Exists" => label is not null,
                "DoesNotExist" => label is null,
                "Gt" => label is not null && values.Exists(value => Parse(label) > Parse(value)),
                "Lt" => label is not null && values.Exists(value => Parse(label) < Parse(value)),
                _ => false,
            };
        }
    }

    private Advice? CheckRoom() =>
        (
            from resource in ListNames(Pod)
            where NodeStatus.Field("allocatable") is not null
            let needed = Sum(Pod, resource)
            let taken = Neighbors.Where(KeepsItsRoom).Sum(other => Sum(other.Content["spec"], resource))
            let free = FindAllocatable(resource) - taken
            where needed > Math.Max(free, 0)
            let remedy = resource switch
            {
                Cpu => "ask for fewer CPUs, or raise cpus.forOtherPods in the node's profile, which takes them from the validator",
                Memory => "give the validator or its sidecars less memory",
                _ => $"ask for less of {resource}",
            }
            select new Advice(
                $"its pod needs {Format(needed)} of {resource}, and {Node.Name} has {Format(free)} for it",
                $"{remedy}; then {Apply}. 'kubectl describe nodes' shows what other pods take"
            )
        ).FirstOrDefault();

    /// <summary>
    /// True if the other pod will still hold its resources. The scheduler preempts pods of lower priority, and a drain evicts all pods that
    /// can run elsewhere.
    /// </summary>
    private bool KeepsItsRoom(Manifest other) =>
        new PodView(other.Content) is { HasFinished: false, IsEnding: false }
        && ((int?)other.Content.Field("spec", "priority") ?? 0) >= Parse(Pod.Field("priority"))
        && (
            Moment != StartMoment.AfterDrain
            || other.Content.FieldItems("metadata", "ownerReferences").Any(owner => owner.FieldText("kind") is "DaemonSet" or "Node")
        );

    private decimal FindAllocatable(string resource)
    {
        var huge = 2 * Mib * (Node.Layout?.HugePages.Huge ?? 0);
        var gigantic = Gib * (Node.Layout?.HugePages.Gigantic ?? 0);
        var planned = resource switch
        {
            Cpu when Node.Layout?.Cpus is { } cpus => Math.Max(
                cpus.Workload.Count,
                Parse(NodeStatus.Field("capacity", Cpu)) - cpus.Housekeeping.Union(cpus.Network).Count
            ),
            Memory => Now(Memory) + Now("hugepages-2Mi") + Now("hugepages-1Gi") - huge - gigantic,
            "hugepages-2Mi" when huge > 0 => huge,
            "hugepages-1Gi" when gigantic > 0 => gigantic,
            _ => Now(resource),
        };
        return Moment switch
        {
            StartMoment.Now => Now(resource),
            StartMoment.AfterUp => planned,
            // The reboot may or may not apply the spec's resource settings, so use the larger of the current and the planned amount.
            _ => Math.Max(Now(resource), planned),
        };

        decimal Now(string name) => Parse(NodeStatus.Field("allocatable", name));
    }

    /// <summary>
    /// Checks for an odd CPU request, which the kubelet rejects with SMTAlignmentError. Skipped if a running pod has an odd request, which
    /// shows that the node has one CPU per core.
    /// </summary>
    private Advice? CheckCores() =>
        Node.Layout?.Cpus is { WholeCores: true }
        && FindHalfCore(Pod) is { } container
        && (Present is not { IsUp: true } || FindHalfCore(Present?.Spec) is null)
            ? new(
                $"its container {container} asks for an odd number of CPUs, and {Node.Name} gives out whole cores only",
                $"ask for an even number, or for a fraction such as 900m; then {Apply}"
            )
            : null;

    /// <summary>Checks the ResourceQuotas. A dry run cannot do that, because it also counts the current pod.</summary>
    private Advice? CheckQuotas() =>
        (
            from quota in Quotas
            where (quota.Content.Field("spec", "scopes") ?? quota.Content.Field("spec", "scopeSelector")) is null
            from name in quota.Content.FieldKeys("spec", "hard")
            let needed = Charge(Pod, name)
            let used = Math.Max(0, Parse(quota.Content.Field("status", "used", name)) - Charge(Present?.Spec, name))
            let free = Parse(quota.Content.Field("spec", "hard", name)) - used
            where needed > Math.Max(free, 0)
            select new Advice($"its pod needs {Format(needed)} of {name}, and {quota.Id} leaves {Format(free)}", "first raise that quota")
        ).FirstOrDefault();

    private static decimal Charge(JsonNode? pod, string name) =>
        name.Split('.', 2) switch
        {
            ["pods" or "count/pods"] => pod is null ? 0 : 1,
            [("requests" or "limits") and var kind, var resource] => Sum(pod, resource, kind),
            _ => Sum(pod, name),
        };
}

/// <summary>When the next pod will start, which determines the node state to check it against.</summary>
internal enum StartMoment
{
    Now,

    /// <summary>The node will have been drained, rebooted and uncordoned.</summary>
    AfterDrain,

    /// <summary>The node will match the spec.</summary>
    AfterUp,
}

/// <summary>The keypair that the next pod would vote with.</summary>
/// <param name="Found">The file's public key; null if the file is not a keypair.</param>
/// <param name="Staked">The acceptable public keys. They differ only during an identity change.</param>
internal sealed record IdentityKey(PodReference File, string? Found, IReadOnlyList<string> Staked)
{
    /// <summary>The public key with which the node starts as a spare; null if it is not known.</summary>
    public string? Unstaked { get; init; }
}
