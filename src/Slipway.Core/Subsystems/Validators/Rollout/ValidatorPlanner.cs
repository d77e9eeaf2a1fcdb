namespace Slipway.Core.Validators;

/// <summary>
/// Plans the validators in the spec. Updates of existing StatefulSets are planned before any node changes, so that a reboot also starts the
/// new pod; see <see cref="IsPostponed"/> for when they are made. At the end of the run, new StatefulSets are created, the remaining pods
/// are restarted, and unassigned identities get a holder. A run on selected nodes changes no validator.
/// </summary>
internal static class ValidatorPlanner
{
    /// <summary>Plans repairs of the holder records, which take seconds, and updates of existing StatefulSets. Restarts nothing.</summary>
    public static IReadOnlyList<PlannedAction> Update(DesiredState desired, ObservedState observed) =>
        Update(desired, observed, Sets(desired, observed));

    /// <summary>Plans new and deleted objects, and the updates that were skipped earlier because Kubernetes was unreachable.</summary>
    public static IReadOnlyList<PlannedAction> Create(DesiredState desired, ObservedState observed) =>
        [
            .. Update(desired, observed, Sets(desired, observed).Where(set => !IsPostponed(set))),
            .. Sets(desired, observed).Where(set => set.Live is null).Select(set => Create(desired.Spec, set)),
            .. Services(desired, observed).Where(action => action.Kind != ActionKind.Update),
            .. from one in Pairs(desired, observed)
            from member in one.Pair.Members
            where !one.Validator.Nodes.Contains(member.Node) && Handover.IsHeldWithout(member, one.Pair)
            select PlannedAction
                .For(
                    ActionKind.Delete,
                    $"{member.Set.Id}",
                    $"stop {one.Validator.Name} on {member.Node}, which the spec does not name for it"
                )
                .On(TargetKind.KubernetesObject),
        ];

    public static IReadOnlyList<PlannedAction> Restart(DesiredState desired, ObservedState observed) =>
        [
            .. from set in Sets(desired, observed)
            where NeedsRestart(set)
            select PlannedAction.Execute(
                set.Node.Name,
                $"restart {set.Validator.Name} with its new settings, unless a reboot has already applied them"
            ) with
            {
                Consequences = DescribeRestart(set.Validator),
            },
        ];

    /// <summary>
    /// Plans to give the staked identity to a node, for a validator that is new or whose holder has lost its ledger disk.
    /// </summary>
    public static IReadOnlyList<PlannedAction> GiveIdentity(DesiredState desired, ObservedState observed) =>
        [
            .. from one in Pairs(desired, observed)
            where LacksHolder(one.Validator, one.Pair) && Settle(one.Validator, one.Pair) is null
            select PlannedAction.Execute(
                ValidatorObjects.TargetOf(one.Validator.Name),
                $"give the staked identity to {Handover.ChooseTarget(one.Pair, one.Validator.Nodes)} when it has caught up"
                    + (one.Validator.Nodes.Count > 1 ? ", or to the other node if that is first" : "")
            ) with
            {
                TargetKind = TargetKind.KubernetesObject,
                Intent = new(ActionVerb.GiveIdentity, one.Validator.Nodes),
                Consequences = ["the identity must run nowhere else; the run ends if it sees its votes", NoHistory],
            },
        ];

    public const string NoHistory =
        "there is no current vote history, so it votes only after every slot that a previous holder could have voted on is final";

    /// <summary>Lists each validator with its observed state. Empty while that state is unknown.</summary>
    public static IEnumerable<(ValidatorSpec Validator, PairObservation Pair)> Pairs(DesiredState desired, ObservedState observed)
    {
        if (desired.Scope is not null || desired.Spec.Validators.Count == 0)
        {
            return [];
        }

        var isNew = observed.Cluster.Pairs is null && IsBeforeKubernetes(desired, observed);
        return from validator in desired.Spec.Validators
            let pair = isNew
                ? new(validator.Name, validator.Namespace, validator.VoteAccount, [])
                : observed.Cluster.Pairs?.FirstOrDefault(seen => seen.Name == validator.Name)
            where pair is not null
            select (validator, pair);
    }

    /// <summary>
    /// Returns the desired StatefulSet of each node. A rollback uses the copies that the run saved, and creates no new StatefulSet.
    /// </summary>
    public static IEnumerable<WantedSet> Sets(DesiredState desired, ObservedState observed) =>
        from one in Pairs(desired, observed)
        from node in desired.ActiveNodes
        where one.Validator.Nodes.Contains(node.Name)
        let live = one.Pair.On(node.Name)
        let set = FindWantedManifest(desired, observed, one.Validator, node, live)
        where set is not null
        select new WantedSet(one.Validator, one.Pair, node, StopMarks.Keep(new(set), live?.Set), live);

    /// <summary>True for a pod from 'validator manifest' that Slipway can adopt without a restart.</summary>
    public static bool IsTakenOver(WantedSet set) =>
        set.Live is { Pod: { } pod } live && live.Set.Pair is null && pod.Image == set.Wanted.Template.Image;

    /// <summary>
    /// True if the StatefulSet keeps its settings until the run is about to stop its pod. One node of a pair then always keeps the proven
    /// settings until the other has passed its trial, even if the run ends or the identity moves in between. A StatefulSet that someone
    /// has replaced or scaled is restored at once, because a switch depends on it.
    /// </summary>
    public static bool IsPostponed(WantedSet set)
    {
        if (set is not { Validator.Nodes.Count: > 1, Live: { IsStopped: false, Set: var live } member })
        {
            return false;
        }

        var isIntact = live.Template.ObeysRecord && live.Pair == set.Validator.Name && live.Replicas == set.Wanted.Replicas;

        // A holder that has no pod at the moment must get its own settings back, too.
        var mayBeHolder = set.Pair.HasHadHolder && (set.Pair.Voter ?? set.Pair.Recorded ?? member) == member;
        var settings = member.Pod ?? (mayBeHolder ? live.Template : null);
        return isIntact && settings is { ObeysRecord: true } && settings.Checksum != set.Wanted.Template.Checksum;
    }

    /// <summary>Lists the postponed updates, each with the action that a plan shows for it.</summary>
    public static IEnumerable<(WantedSet Set, PlannedAction Action)> ListPostponed(DesiredState desired, ObservedState observed) =>
        from set in Sets(desired, observed)
        where IsPostponed(set)
        let action = Update(set)
        where action is not null
        select (set, desired.SecretPlaces.Mask(action with { Phase = PhaseIds.ValidatorSettings }));

    private static List<PlannedAction> Update(DesiredState desired, ObservedState observed, IEnumerable<WantedSet> sets) =>
        [
            .. Pairs(desired, observed).Select(one => Settle(one.Validator, one.Pair)).OfType<PlannedAction>(),
            .. sets.Select(Update).OfType<PlannedAction>(),
            .. Services(desired, observed).Where(action => action.Kind == ActionKind.Update),
        ];

    private static string[] DescribeRestart(ValidatorSpec validator) =>
        validator.Nodes.Count > 1
            ?
            [
                "this node restarts while it is the spare, so the holder keeps voting; the run waits for it to catch up",
                ValidatorGateMessages.Trial,
            ]
            : ["the validator stops in a gap between its leader slots, and the run waits for it to catch up"];

    private static bool IsBeforeKubernetes(DesiredState desired, ObservedState observed) =>
        UnknownParts.Gaps(desired, observed).Kubernetes is null ? !observed.Cluster.ApiReady : UnknownParts.IsApiToCome(desired, observed);

    private static Manifest? FindWantedManifest(
        DesiredState desired,
        ObservedState observed,
        ValidatorSpec validator,
        NodeSpec node,
        PairMember? live
    )
    {
        if (desired.FormerValidators is { } previous)
        {
            return RestoredValidators.Find(StatefulSetView.Pick(previous), validator, live?.Set);
        }

        var memory = validator.Memory
            ?? ValidatorMemory.Follow(
                node,
                observed.Cluster.NodeFor(node)?.MemoryMib,
                ValidatorSettings.FindMemory(live?.Set.Template.Json)
            );
        return ValidatorObjects.StatefulSet(desired.Spec, validator, node, memory, live);
    }

    /// <summary>Plans the RPC Services. A rollback leaves them unchanged, because a run saves no copy of them.</summary>
    private static IEnumerable<PlannedAction> Services(DesiredState desired, ObservedState observed) =>
        Pairs(desired, observed)
            .Where(_ => desired.FormerValidators is null)
            .Select(one => RpcService.Plan(one.Validator, desired.Spec.Policies, one.Pair.Service))
            .OfType<PlannedAction>();

    private static PlannedAction? Settle(ValidatorSpec validator, PairObservation pair)
    {
        if (pair is not { Voter: null, Rival: null } || Handover.Find(pair).Source is null || !LacksHolder(validator, pair))
        {
            return RecordRepair.Plan(pair);
        }

        // Finishing the switch now needs a responsive target and StatefulSets that obey the holder records. Otherwise, the switch is
        // finished at the end of the run, after the StatefulSets are restored.
        var node = Handover.ChooseTarget(pair, validator.Nodes);
        if (pair.On(node)?.Identity is null || !pair.Members.All(Handover.RestartsByRecord))
        {
            return null;
        }

        return PlannedAction.Execute(ValidatorObjects.TargetOf(validator.Name), $"finish the switch of the staked identity to {node}") with
        {
            TargetKind = TargetKind.KubernetesObject,
            Intent = new(ActionVerb.FinishSwitch, validator.Nodes),
            Consequences = validator.Nodes.Count > 1 ? ["if the other node is ready first, that node gets the identity instead"] : [],
        };
    }

    /// <summary>True if the identity is ready to be assigned, and no member can be holding it.</summary>
    private static bool LacksHolder(ValidatorSpec validator, PairObservation pair)
    {
        if (validator.VoteAccount is null || !pair.HasSecret || pair.MissingIdentity is not null)
        {
            return false;
        }

        if (pair.Members.Any(member => member.IsStopped || pair.IsStaked(member)))
        {
            return false;
        }

        // Assume that the recorded holder still has the identity until it is seen to run with another key.
        if (pair.Recorded is { } recorded && (recorded.Identity is null || pair.Identity is null))
        {
            return false;
        }

        // A member that cannot be queried may be the holder, unless there never was one.
        var allRespond = validator.Nodes.All(node => pair.On(node) is not null) && pair.Members.All(member => member.Problem is null);
        return allRespond || !pair.HasHadHolder;
    }

    private static PlannedAction Create(ClusterSpec spec, WantedSet set) =>
        PlannedAction.Create($"{set.Wanted.Id}", $"start {set.Validator.Name} on {set.Node.Name} with {set.Validator.Image}") with
        {
            TargetKind = TargetKind.KubernetesObject,
            Consequences =
            [
                set.Validator.VoteAccount is null
                    ? $"it runs with the identity in the Secret {set.Validator.Secret}, which must run nowhere else"
                    : "it starts without the staked identity, unless its ledger disk records it as the holder",
                .. AddressFindings.CheckPublicAddress(FinalPod.Build(spec, set.Node, set.Validator)) is { } doubt
                    ? [doubt.Message]
                    : (string[])[],
            ],
        };

    private static PlannedAction? Update(WantedSet set)
    {
        if (set.Live is not { Set: var live })
        {
            return null;
        }

        var changes = ValidatorSettings.Compare(live.Template.Json, set.Wanted.Template.Json);
        var isScaled = live.Replicas != set.Wanted.Replicas;
        var isOwn = live.Pair == set.Validator.Name;
        if (changes.Count == 0 && !isScaled && isOwn && live.Template.Checksum == set.Wanted.Template.Checksum)
        {
            return null;
        }

        var keepsPod = IsTakenOver(set) || (changes.Count > 0 && set.Live.Pod is { } pod && !IsOutdated(set, set.Live, pod));
        List<string> consequences = [];
        if (keepsPod)
        {
            consequences.Add("its pod runs on, and gets these changes at its next start");
        }

        if (IsPostponed(set))
        {
            consequences.Add("its StatefulSet keeps the old settings until this node's turn to restart");
        }

        if (set.Live.IsStopped)
        {
            consequences.Add("it stays stopped, and gets these changes at its next start");
        }

        if (isScaled)
        {
            consequences.Add("the validator was scaled by hand, and runs again");
        }

        var name = $"{set.Validator.Name} on {set.Node.Name}";
        return PlannedAction.Update($"{live.Id}", isOwn ? $"change {name}" : $"take over the validator that is there as {name}") with
        {
            TargetKind = TargetKind.KubernetesObject,
            Intent = new(isOwn ? ActionVerb.ChangeValidator : ActionVerb.AdoptValidator, isScaled ? ["replicas"] : []),
            Changes = changes,
            Consequences = consequences,
        };
    }

    private static bool NeedsRestart(WantedSet set) =>
        set.Live switch
        {
            { IsStopped: false, Pod: { IsEnding: false } pod } => IsOutdated(set, set.Live, pod),
            { Pod: null } => IsPostponed(set),
            _ => false,
        };

    private static bool IsOutdated(WantedSet set, PairMember live, PodView pod) =>
        (!IsTakenOver(set) && pod.Checksum != set.Wanted.Template.Checksum)
        // After a crash, this pod would restart with the key from its old Secret while the holder is voting.
        || (set.Pair.Voter is { } voter && voter != live && !pod.ObeysRecord);
}

/// <param name="Live">Null while the node has no StatefulSet.</param>
internal sealed record WantedSet(ValidatorSpec Validator, PairObservation Pair, NodeSpec Node, StatefulSetView Wanted, PairMember? Live);
