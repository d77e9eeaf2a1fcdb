namespace Slipway.Core.Validators.Effects;

/// <summary>Observes the pods of a validator, with one command in each pod. It changes nothing.</summary>
internal sealed class PairAccess(ClusterSpec spec, ICluster kubernetes, ValidatorRpcFinder clients, DiskRecords disks, TimeProvider time)
{
    /// <summary>A valid record has fewer than 40 characters. The length is limited because records are sent back in a URL.</summary>
    private const int MaxRecordLength = 200;

    /// <summary>The default timeout. An observation may have to wait 10 seconds for a running step to release its lock.</summary>
    private static readonly TimeSpan s_usualTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The timeout for a node that is presumed dead. It includes the 2-second RPC timeout for a frozen client.</summary>
    public static TimeSpan ShortTimeout { get; } = TimeSpan.FromSeconds(4);

    /// <summary>The time within which a switch between two responsive clients completes its steps.</summary>
    public static TimeSpan SwitchTime { get; } = TimeSpan.FromSeconds(3);

    public static PairAccess For(RunContext run) =>
        new(run.Desired.Spec, run.Kubernetes, ValidatorRpcFinder.For(run), DiskRecords.For(run), run.Ports.Time);

    public Task<PairObservation> ObserveAsync(ValidatorSpec validator, CancellationToken cancellationToken) =>
        ObserveAsync(validator, new ObservationOptions(), cancellationToken);

    public async Task<PairObservation> ObserveAsync(
        ValidatorSpec validator,
        ObservationOptions options,
        CancellationToken cancellationToken
    )
    {
        var pair = await ObserveOnceAsync(validator, options, cancellationToken);

        // Confirm two holders with a second observation. If a switch happened between the two nodes' responses, each node would look like
        // the holder.
        return pair.Rival is null ? pair : await ObserveOnceAsync(validator, options with { Known = [] }, cancellationToken);
    }

    /// <summary>
    /// Observes a pair for a plan. If the pair may be in the middle of a switch, waits for the switch to finish and observes again.
    /// </summary>
    public async Task<PairObservation> ObserveSettledAsync(
        ValidatorSpec validator,
        ObservationOptions options,
        CancellationToken cancellationToken
    )
    {
        var pair = await ObserveAsync(validator, options, cancellationToken);
        var allRespond = pair.Members.All(member => member.Identity is not null);
        var isBetweenSteps = RecordFault.Find(pair) is not null || (pair.HasLostHolder && Handover.Find(pair).Source is not null);
        if (!allRespond || !isBetweenSteps)
        {
            return pair;
        }

        await Task.Delay(SwitchTime, time, cancellationToken);
        return await ObserveAsync(validator, options, cancellationToken);
    }

    /// <summary>Observes some members again, and checks whether any of them has a holder's record.</summary>
    public async Task<bool> AnyClaimsIdentityAsync(
        PairObservation pair,
        IEnumerable<PairMember> members,
        CancellationToken cancellationToken
    )
    {
        var now = await Task.WhenAll(members.Select(member => ObserveMemberAsync(member.Set, pair.VoteAccount, new(), cancellationToken)));
        return now.Any(member => member.Record?.State == HolderRecord.Holder);
    }

    /// <summary>
    /// Checks whether the Solana cluster has halted during an interrupted switch. A small cluster can halt when this validator's votes are
    /// missing, and resumes only when the switch finishes. Every member must have stalled, because a single stalled node may just be cut
    /// off.
    /// </summary>
    public async Task<bool> HasClusterStoppedAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        if (pair.Voter is not null || Handover.Find(pair).Source is null)
        {
            return false;
        }

        var all = await Task.WhenAll(pair.Members.Select(member => FindRpc(pair, member.Node).AskStatusAsync(cancellationToken)));
        return all.All(status => status.WaitsForCluster) && ChainHalt.AreLevel([.. all.Select(one => one.Slot)]);
    }

    public async Task<bool> HasCaughtUpAsync(PairObservation pair, string node, CancellationToken cancellationToken) =>
        await FindRpc(pair, node).AskStatusAsync(cancellationToken) is { State: ValidatorState.CaughtUp };

    /// <summary>
    /// Checks that a member is neither down nor behind. Its client is queried only if the observation does not show that.
    /// </summary>
    public async Task<bool> IsReadyAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken) =>
        member.IsLevel || await FindRpc(pair, member.Node).AskStatusAsync(cancellationToken) is { IsDown: false };

    public ValidatorRpc FindRpc(PairObservation pair, string node) => clients.Find(pair, node);

    private async Task<PairObservation> ObserveOnceAsync(
        ValidatorSpec validator,
        ObservationOptions options,
        CancellationToken cancellationToken
    )
    {
        var sets = options.Sets ?? await kubernetes.ValidatorsAsync(cancellationToken);
        var own = sets.Where(set => validator.Nodes.Contains(set.Node) || set.Pair == validator.Name);
        var members = Task.WhenAll(own.Select(set => ObserveMemberAsync(set, validator.VoteAccount, options, cancellationToken)));
        var term = kubernetes.ReadTermAsync(validator, cancellationToken);
        var hasSecret = kubernetes.ExistsAsync(ValidatorObjects.SecretOf(validator), cancellationToken);
        await Task.WhenAll(members, term, hasSecret);
        var pair = new PairObservation(validator.Name, validator.Namespace, validator.VoteAccount, await members)
        {
            Term = (await term).Term,
            LastIdentity = KeyOrNull((await term).LastIdentity),
            HasSecret = await hasSecret,
        };
        var membersWithNodes = await Task.WhenAll(pair.Members.Select(member => AskNodeAsync(pair, member, cancellationToken)));
        var accountIdentity = await FindAccountIdentityAsync(pair, cancellationToken);
        pair = pair with { Members = membersWithNodes, AccountIdentity = accountIdentity };
        return pair with { Identity = pair.FindIdentity() };
    }

    private async Task<PairMember> ObserveMemberAsync(
        StatefulSetView set,
        string? voteAccount,
        ObservationOptions options,
        CancellationToken cancellationToken
    )
    {
        var pod = await kubernetes.FindPodAsync(set.PodId, cancellationToken);
        var member = new PairMember(set.Node, set.Manifest, pod?.Json) { IsStopped = set.IsStoppedOnPurpose };
        if (voteAccount is null)
        {
            return member;
        }

        // The pod of a stopped member may respond for another moment, but must not get the identity.
        if (member.IsStopped)
        {
            return member with { Problem = StopMarks.Reason };
        }

        if (pod is null)
        {
            return member with { Problem = "it has no pod" };
        }

        if (options.Known.FirstOrDefault(known => known.Node == set.Node && known.Pod?.Uid == pod.Uid) is { } unchanged)
        {
            return unchanged;
        }

        if (pod.IsEnding)
        {
            return await ObserveEndingAsync(member, voteAccount, options, cancellationToken);
        }

        // A container's status may be seconds old, so a pod that has started is always queried.
        if (pod.ClientRuns || pod.Phase == PodPhase.Running)
        {
            return await AskPodAsync(member, voteAccount, options, cancellationToken);
        }

        return member with
        {
            Problem = await ExplainPendingAsync(set, cancellationToken),
        };
    }

    /// <summary>Observes a terminating pod, which can hand the identity over but must not receive it.</summary>
    private async Task<PairMember> ObserveEndingAsync(
        PairMember member,
        string voteAccount,
        ObservationOptions options,
        CancellationToken cancellationToken
    )
    {
        var asked = options.AsksEndingPods ? await AskPodAsync(member, voteAccount, options, cancellationToken) : member;
        var hasStakedIdentity = asked.Identity is not null && asked.Identity == asked.AccountIdentity;
        return hasStakedIdentity ? asked : member with { Problem = "its pod is ending", Kubelet = asked.Kubelet };
    }

    private async Task<PairMember> AskPodAsync(
        PairMember member,
        string voteAccount,
        ObservationOptions options,
        CancellationToken cancellationToken
    )
    {
        RpcQuestion[] questions = [RpcQuestion.Identity, RpcQuestion.Health, RpcQuestion.Clock, .. RpcQuestion.Votes(voteAccount)];
        var rpcTimeoutSeconds = options.IsPatient ? 5 : 2;
        var rpc = RpcQuestion.Command(member.Pod?.RpcPort ?? spec.Policies.Rpc.First, rpcTimeoutSeconds, questions);
        var command = PodSteps.Command(HolderScripts.Show, "show", member, voteAccount, rpc);
        var deadline = options.Suspects.Contains(member.Node) ? ShortTimeout : s_usualTimeout;
        try
        {
            var result = await kubernetes.ExecInClientAsync(member.Set, command, deadline, cancellationToken);
            member = member with { Kubelet = KubeletReachability.Answered };
            var output = PodSteps.ReadOutput(member.Node, "show", result);
            return AddResponse(member, output, questions, voteAccount);
        }
        catch (SlipwayException error)
        {
            var hasTimedOut = error.Reason == FailureReason.TimedOut;
            var detail = error.Found ?? error.Message;
            return member with
            {
                Problem = hasTimedOut ? "a command in its pod has timed out" : detail,
                HasTimedOut = hasTimedOut,
                Kubelet = member.Kubelet == KubeletReachability.None ? KubeletHealthRules.Read(error) : member.Kubelet,
            };
        }
    }

    /// <summary>
    /// Parses the output of the 'show' script into the member: one line each for the holder record, the Secret's public key and the
    /// unstaked public key, followed by the client's RPC responses.
    /// </summary>
    private PairMember AddResponse(PairMember member, string output, RpcQuestion[] questions, string voteAccount)
    {
        if (output.Split('\n', 4) is not [{ Length: <= MaxRecordLength } record, var secret, var unstaked, var responses])
        {
            return member with { Problem = "its response cannot be parsed" };
        }

        var answers = new RpcAnswers(questions, new("", responses));
        var votes = answers.ReadVotes(voteAccount);
        var isHealthy = answers.Read(RpcQuestion.Health).Value is { IsOk: true };
        var blockAge = answers.ReadBlockAge(time.GetUtcNow());
        return member with
        {
            Record = HolderRecord.Parse(record),
            SecretKey = KeyOrNull(secret),
            UnstakedKey = KeyOrNull(unstaked),
            Identity = answers.Read(RpcQuestion.Identity).Value,
            AccountIdentity = answers.Read(RpcQuestion.Account(voteAccount)).Value?.Identity,
            Votes = votes,
            IsHealthy = isHealthy,
            IsLevel = isHealthy && CatchUp.IsLevel(votes, blockAge),
            BlockAge = blockAge,
        };
    }

    /// <summary>Adds what Kubernetes and Talos know of a member whose container could not be queried.</summary>
    private async Task<PairMember> AskNodeAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        if (member.Problem is null)
        {
            return member;
        }

        var loss = KubeletHealthRules.FindLoss(member.Kubelet, member.Node, await kubernetes.FindNodeAsync(member.Node, cancellationToken));
        member = member with { Loss = loss, Problem = member.Kubelet == KubeletReachability.Missed ? loss : member.Problem };

        // Do not read the disk of a machine that may be off, because the request would time out. A terminating pod may belong to a fenced
        // machine.
        if (pair.Claimants.Count == 0 || member is { IsOutOfReach: true } or { Pod.IsEnding: true })
        {
            return member;
        }

        var ledger = member.Set.Template.Ledger ?? AgaveArguments.DefaultLedger;
        var records = await disks.ReadAsync([member.Node], _ => ledger, pair.VoteAccount!, cancellationToken);
        return member with { DiskRecord = records.GetValueOrDefault(member.Node) };
    }

    /// <summary>
    /// Finds the identity that the vote account names, and queries slow clients again if needed. Without that identity, a holder would look
    /// like a node that failed to take over.
    /// </summary>
    private async Task<string?> FindAccountIdentityAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        if (pair.Members.FirstOrDefault(member => member.AccountIdentity is not null) is { } informed)
        {
            return informed.AccountIdentity;
        }

        foreach (var member in pair.Members.Where(member => member.Identity is not null))
        {
            var account = await FindRpc(pair, member.Node).FindVoteAccountAsync(pair.VoteAccount, "", cancellationToken);
            if (account?.Identity is { } identity)
            {
                return identity;
            }
        }

        return null;
    }

    private async Task<string> ExplainPendingAsync(StatefulSetView set, CancellationToken cancellationToken) =>
        (await kubernetes.FindPodsAsync(set.Id.Namespace, "", cancellationToken)).FirstOrDefault(pod => pod.Name == set.PodId.Name)?.Problem
        ?? "its pod has not started";

    private static string? KeyOrNull(string text) => ValidatorAnswers.IsKey(text) ? text : null;
}

/// <summary>What the caller of an observation already knows, and how long it can wait.</summary>
internal sealed record ObservationOptions
{
    /// <summary>All validators of the cluster; null to read them from Kubernetes.</summary>
    public IReadOnlyList<StatefulSetView>? Sets { get; init; }

    /// <summary>The nodes that may be dead. They get only <see cref="PairAccess.ShortTimeout"/> to respond.</summary>
    public IReadOnlyList<string> Suspects { get; init; } = [];

    /// <summary>Members that were unresponsive a moment ago. They are not queried again while they have the same pod.</summary>
    public IReadOnlyList<PairMember> Known { get; init; } = [];

    /// <summary>True to use the longer RPC timeout of a switch step, so that a slow new holder does not appear dead.</summary>
    public bool IsPatient { get; init; }

    /// <summary>
    /// True to query terminating pods too. Such a pod runs until its kubelet learns of the deletion, but the query runs into a timeout if
    /// the machine is off.
    /// </summary>
    public bool AsksEndingPods { get; init; }
}
