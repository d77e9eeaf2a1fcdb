namespace Slipway.Core.Validators.Effects;

/// <summary>Looks at the pods of a validator of the spec, with one command for each. It changes nothing.</summary>
internal sealed class PairAccess(ClusterSpec spec, ICluster kubernetes, ValidatorRpcFinder clients, DiskRecords disks, TimeProvider time)
{
    /// <summary>A record has less than 40 characters, and travels in a URL.</summary>
    private const int LongestRecord = 200;

    /// <summary>A look may wait 10 seconds for the lock of a step.</summary>
    private static readonly TimeSpan s_usualLook = TimeSpan.FromSeconds(15);

    /// <summary>A node that is taken for dead gets this long to answer. A look waits 2 seconds for a frozen client.</summary>
    public static TimeSpan ShortLook { get; } = TimeSpan.FromSeconds(4);

    public static PairAccess For(RunContext run) =>
        new(run.Desired.Spec, run.Kubernetes, ValidatorRpcFinder.For(run), DiskRecords.For(run), run.Ports.Time);

    public Task<PairObservation> ObserveAsync(ValidatorSpec validator, CancellationToken cancellationToken) =>
        ObserveAsync(validator, new LookOptions(), cancellationToken);

    public async Task<PairObservation> ObserveAsync(ValidatorSpec validator, LookOptions options, CancellationToken cancellationToken)
    {
        var pair = await ObserveOnceAsync(validator, options, cancellationToken);

        // One answer from before a switch and one from after it look like two holders.
        return pair.Rival is null ? pair : await ObserveOnceAsync(validator, options with { Known = [] }, cancellationToken);
    }

    /// <summary>Looks at some members again, and tells whether the record of one says that it is the holder.</summary>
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
    /// A small cluster stops when a switch is interrupted, and only the end of that switch lets it go on. One node that stands may be cut
    /// off, so every member must stand.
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

    public ValidatorRpc FindRpc(PairObservation pair, string node) => clients.Find(pair, node);

    private async Task<PairObservation> ObserveOnceAsync(ValidatorSpec validator, LookOptions options, CancellationToken cancellationToken)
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
        pair = pair with
        {
            Members = await Task.WhenAll(pair.Members.Select(member => AskNodeAsync(pair, member, cancellationToken))),
            AccountIdentity = await FindAccountIdentityAsync(pair, cancellationToken),
        };
        return pair with { Identity = pair.FindIdentity() };
    }

    private async Task<PairMember> ObserveMemberAsync(
        SetView set,
        string? voteAccount,
        LookOptions options,
        CancellationToken cancellationToken
    )
    {
        var pod = await kubernetes.FindPodAsync(set.PodId, cancellationToken);
        var member = new PairMember(set.Node, set.Manifest, pod?.Json) { IsStopped = set.IsStoppedOnPurpose };
        return pod switch
        {
            _ when voteAccount is null => member,

            // Its pod may answer for another moment, and must not get the identity then.
            _ when member.IsStopped => member with { Problem = StopMarks.Reason },
            null => member with { Problem = "it has no pod" },
            _ when options.Known.FirstOrDefault(known => known.Node == set.Node && known.Pod?.Uid == pod.Uid) is { } known => known,
            { IsEnding: true } => await ObserveEndingAsync(member, voteAccount, options, cancellationToken),

            // The status of a container may be seconds old, so a pod that has started is always asked.
            { ClientRuns: false, Phase: not PodPhase.Running } => member with
            {
                Problem = await ExplainPendingAsync(set, cancellationToken),
            },
            _ => await AskPodAsync(member, voteAccount, options, cancellationToken),
        };
    }

    /// <summary>A pod that is ending can hand the identity over, but must not get it.</summary>
    private async Task<PairMember> ObserveEndingAsync(
        PairMember member,
        string voteAccount,
        LookOptions options,
        CancellationToken cancellationToken
    )
    {
        var asked = options.AsksEndingPods ? await AskPodAsync(member, voteAccount, options, cancellationToken) : member;
        return asked.Identity is { } key && key == asked.AccountIdentity
            ? asked
            : member with
            {
                Problem = "its pod is ending",
                Kubelet = asked.Kubelet,
            };
    }

    private async Task<PairMember> AskPodAsync(
        PairMember member,
        string voteAccount,
        LookOptions options,
        CancellationToken cancellationToken
    )
    {
        RpcQuestion[] questions = [RpcQuestion.Identity, RpcQuestion.Health, RpcQuestion.Clock, .. RpcQuestion.Votes(voteAccount)];
        var rpc = RpcQuestion.Command(member.Pod?.RpcPort ?? spec.Policies.Rpc.First, options.IsPatient ? 5 : 2, questions);
        var command = PodSteps.Command(HolderScripts.Show, "show", member, voteAccount, rpc);
        var deadline = options.Suspects.Contains(member.Node) ? ShortLook : s_usualLook;
        try
        {
            var result = await kubernetes.ExecInClientAsync(member.Set, command, deadline, cancellationToken);
            member = member with { Kubelet = KubeletSign.Answered };
            var output = PodSteps.ReadOutput(member.Node, "show", result);
            if (output.Split('\n', 4) is not [{ Length: <= LongestRecord } record, var secret, var unstaked, var responses])
            {
                return member with { Problem = "its answer makes no sense" };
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
        catch (SlipwayException error)
        {
            return member with
            {
                Problem = error.Reason == FailureReason.TimedOut ? "a command in its pod has timed out" : error.Found ?? error.Message,
                HasTimedOut = error.Reason == FailureReason.TimedOut,
                Kubelet = member.Kubelet == KubeletSign.None ? KubeletSigns.Read(error) : member.Kubelet,
            };
        }
    }

    /// <summary>Adds what Kubernetes and Talos know of a member whose container could not be asked.</summary>
    private async Task<PairMember> AskNodeAsync(PairObservation pair, PairMember member, CancellationToken cancellationToken)
    {
        if (member.Problem is null)
        {
            return member;
        }

        var loss = KubeletSigns.FindLoss(member.Kubelet, member.Node, await kubernetes.FindNodeAsync(member.Node, cancellationToken));
        member = member with { Loss = loss, Problem = member.Kubelet == KubeletSign.Missed ? loss : member.Problem };

        // A dead machine would take a whole timeout, and the pod of one that was switched off is ending.
        if (pair.Claimants.Count == 0 || member is { IsOutOfReach: true } or { Pod.IsEnding: true })
        {
            return member;
        }

        var ledger = member.Set.Template.Ledger ?? AgaveArguments.DefaultLedger;
        var records = await disks.ReadAsync([member.Node], _ => ledger, pair.VoteAccount!, cancellationToken);
        return member with { DiskRecord = records.GetValueOrDefault(member.Node) };
    }

    /// <summary>Asks slow clients again, because without the staked identity a holder would look like a failed take.</summary>
    private async Task<string?> FindAccountIdentityAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        var staked = pair.Members.Select(member => member.AccountIdentity).FirstOrDefault(told => told is not null);
        foreach (var member in pair.Members.Where(member => member.Identity is not null))
        {
            staked ??= (await FindRpc(pair, member.Node).FindVoteAccountAsync(pair.VoteAccount, "", cancellationToken))?.Identity;
        }

        return staked;
    }

    private async Task<string> ExplainPendingAsync(SetView set, CancellationToken cancellationToken) =>
        (await kubernetes.FindPodsAsync(set.Id.Namespace, "", cancellationToken)).FirstOrDefault(pod => pod.Name == set.PodId.Name)?.Problem
        ?? "its pod has not started";

    private static string? KeyOrNull(string text) => ValidatorAnswers.IsKey(text) ? text : null;
}

/// <summary>What the caller of a look knows already, and how long it can wait.</summary>
internal sealed record LookOptions
{
    /// <summary>All validators of the cluster; null has them read.</summary>
    public IReadOnlyList<SetView>? Sets { get; init; }

    /// <summary>These nodes may be dead, and get only <see cref="PairAccess.ShortLook"/>.</summary>
    public IReadOnlyList<string> Suspects { get; init; } = [];

    /// <summary>These members have just been silent, and are not waited for again while they have the same pod.</summary>
    public IReadOnlyList<PairMember> Known { get; init; } = [];

    /// <summary>A client gets as long to answer as in a step, so that a slow new holder does not look dead.</summary>
    public bool IsPatient { get; init; }

    /// <summary>A deleted pod runs on until its kubelet hears of that. Asking it costs a deadline if its machine is off.</summary>
    public bool AsksEndingPods { get; init; }
}
