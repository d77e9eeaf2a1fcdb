using System.ComponentModel;

namespace Slipway.Core.Validators.Effects;

/// <summary>Collects the status of the validators from their pods and their RPC. Changes nothing.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ValidatorSurvey
{
    /// <summary>
    /// The number of validators to examine concurrently. Each examination mostly waits for slots to pass, which costs little.
    /// </summary>
    private const int AtOnce = 32;

    /// <returns>A report for each node that has a validator according to the spec, its label or a StatefulSet.</returns>
    public static async Task<IReadOnlyList<ValidatorReport>> AskAsync(
        RunContext run,
        IReadOnlyList<NodeSpec> nodes,
        CancellationToken cancellationToken
    )
    {
        var reports = await AskOnceAsync(run, nodes, cancellationToken);
        if (!reports.GroupBy(report => report.Pair).Any(MayBeSwitching))
        {
            return reports;
        }

        await Task.Delay(PairAccess.SwitchTime, run.Ports.Time, cancellationToken);
        return await AskOnceAsync(run, nodes, cancellationToken);
    }

    /// <summary>
    /// True if the reports may show a switch in progress: all clients respond, but the holder records look outdated, or the pair seems to
    /// have no holder or two.
    /// </summary>
    private static bool MayBeSwitching(IGrouping<string?, ValidatorReport> pair) =>
        pair.Key is not null
        && pair.All(report => report.Identity is not null)
        && pair.Any(report => report.RecordFault is not null || (report.Conflict is not null && !report.MissesVotesOfHolder));

    private static async Task<IReadOnlyList<ValidatorReport>> AskOnceAsync(
        RunContext run,
        IReadOnlyList<NodeSpec> nodes,
        CancellationToken cancellationToken
    )
    {
        if (run.Facts.Cluster is { ApiReady: false, Gaps.Kubernetes: null })
        {
            await KubernetesFacts.For(run).ObserveAsync(cancellationToken);
        }

        var cluster = run.Facts.Cluster;
        var (sets, gap) = await ReadSetsAsync(run, cancellationToken);
        List<NodeSpec> chosen = [.. nodes.Where(node => DeployedValidator.MayRunOn(node, cluster, sets))];
        if (gap is not null || chosen.Count == 0)
        {
            return [.. chosen.Select(node => Report(node.Name, new(ValidatorState.Silent, $"cannot be looked up: {gap}")))];
        }

        // Other nodes are examined too, so that a duplicate identity or a missing holder is found when only one node is named.
        var others = run.Desired.Spec.Nodes.Where(node =>
            !chosen.Exists(one => one.Name == node.Name) && DeployedValidator.MayRunOn(node, cluster, sets)
        );
        var pairs = chosen.SelectMany(sets.WantedOn).Select(set => set.Pair).OfType<string>().ToList();
        var examiner = new ValidatorExaminer(run.Kubernetes, run.Ports.Fleet, cluster, sets);
        var clients = ValidatorRpcFinder.For(run);
        var seen = await InParallel.SelectAsync(chosen.Concat(others).ToList(), ExamineAsync, cancellationToken, AtOnce);
        var reports = seen.ToList();
        foreach (var validator in run.Desired.Spec.Validators.Where(one => one.VoteAccount is not null))
        {
            await AddRecordsAsync(run, validator, reports, sets, cancellationToken);
        }

        foreach (var (index, node) in chosen.Index())
        {
            var report = reports[index];
            var hasHolder = reports.Exists(one =>
                one.Role == ValidatorRoles.Holder && (one.Pair ?? one.Node) == (report.Pair ?? report.Node)
            );

            // Avoid fetching a key that is in use: read the Secret only if there is no holder.
            if (!hasHolder)
            {
                reports[index] = report with { MissingIdentity = await examiner.FindMissingIdentityAsync(node, cancellationToken) };
            }
        }

        return [.. ValidatorRoles.JudgeAll(run.Desired.Spec.Validators, reports).Take(chosen.Count)];

        async Task<ValidatorReport> ExamineAsync(NodeSpec node, CancellationToken token)
        {
            var rpc = await clients.FindAsync(node, sets, token);
            var needsFullReport = chosen.Contains(node) || sets.WantedOn(node).Any(set => pairs.Contains(set.Pair!));
            return needsFullReport ? await examiner.ExamineAsync(node, rpc, token) : await examiner.ExamineBrieflyAsync(node, rpc, token);
        }
    }

    /// <returns>The StatefulSets of all validators, or why they could not be read.</returns>
    private static async Task<(IReadOnlyList<StatefulSetView> Sets, string? Gap)> ReadSetsAsync(
        RunContext run,
        CancellationToken cancellationToken
    )
    {
        var cluster = run.Facts.Cluster;
        if (cluster.Gaps.Kubernetes is { } gap)
        {
            return ([], gap);
        }

        try
        {
            if (cluster.AreStatefulSetsRead)
            {
                return (cluster.Validators, null);
            }

            return (await run.Kubernetes.ValidatorsAsync(cancellationToken), null);
        }
        catch (SlipwayException error)
        {
            return ([], error.Message);
        }
    }

    /// <summary>Creates the reports of a pair from one observation, for the daemon, which cannot wait for a survey.</summary>
    /// <param name="stands">Returns true if a node has already reported this slot, which means that its replay has stalled.</param>
    internal static Task<ValidatorReport[]> ReportObservationAsync(
        RunContext run,
        PairObservation pair,
        Func<string, long, bool> stands,
        CancellationToken cancellationToken
    )
    {
        var isHalted = IsChainHalted(pair, stands);
        return Task.WhenAll(pair.Members.Select(ReportAsync));

        async Task<ValidatorReport> ReportAsync(PairMember member)
        {
            var status = member switch
            {
                { IsStopped: true } => ValidatorStatus.StoppedOnPurpose,
                { Votes: { } votes } => JudgeReplay(pair, member, votes, stands(member.Node, votes.Slot)),
                { Identity: not null } => ValidatorStatus.NoAnswer("it tells no slots"),
                { Problem: null } => await ClassifyUnresponsiveClientAsync(run, member, cancellationToken),
                { Pod: null or { IsUp: false }, IsOutOfReach: false } => new(
                    ValidatorState.Stopped,
                    $"does not run: {PodProblemFinder.Find(member.Pod)?.Cause ?? member.Problem}"
                ),
                _ => ValidatorStatus.NoAnswer(member.Problem),
            };
            var report = ReportMember(pair, member, status) with { ClusterHalted = isHalted };
            if (status.State == ValidatorState.Stopped)
            {
                var node = await run.Kubernetes.FindNodeAsync(member.Node, cancellationToken);
                report = report with { PendingPod = PendingPod.Explain(member.Set, member.Pod, node) };
            }

            if (pair.Voter is null && member.SecretKey is null && !member.IsOutOfReach)
            {
                report = report with { MissingIdentity = await run.Kubernetes.FindMissingIdentityAsync(member.Set, cancellationToken) };
            }

            return report.WithRecords(pair, run.Ports.Time.GetUtcNow());
        }
    }

    /// <summary>True if all members are healthy, and have stalled at about the same old block.</summary>
    private static bool IsChainHalted(PairObservation pair, Func<string, long, bool> hasStalledAt)
    {
        return pair.Members.Count > 1
            && pair.Members.All(member => ChainHalt.IsOld(member.BlockAge))
            && pair.Members.All(IsHealthyButStalled)
            && ChainHalt.AreLevel([.. pair.Members.SelectMany(member => (long?[])[member.Votes!.Slot, member.Votes.Newest])]);

        bool IsHealthyButStalled(PairMember member) =>
            member is { IsLevel: false, IsHealthy: true, Votes: { Newest: > 0 } votes } && hasStalledAt(member.Node, votes.Slot);
    }

    private static async Task<ValidatorStatus> ClassifyUnresponsiveClientAsync(
        RunContext run,
        PairMember member,
        CancellationToken cancellationToken
    )
    {
        var status = await ValidatorRpcFinder.For(run).FindBriefly(member).IdentifyAsync(cancellationToken);
        return status switch
        {
            { Hangs: true } => status,
            { State: ValidatorState.Absent } => ValidatorStatus.Stopped,
            _ => ValidatorStatus.Loading,
        };
    }

    private static ValidatorReport ReportMember(PairObservation pair, PairMember member, ValidatorStatus status)
    {
        var role = pair.IsStaked(member) ? ValidatorRoles.Holder : ValidatorRoles.Spare;
        return Report(member.Node, status).WithVoteAge(status.KeepsUp ? member.Votes!.SlotsSinceVote : null) with
        {
            Pair = pair.Name,
            VoteAccount = pair.VoteAccount,
            Identity = member.Identity,
            AccountIdentity = member.AccountIdentity,
            Role = member.Identity is null ? null : role,
            Loss = member.Loss,
            IsEnding = member is { Identity: not null, Pod.IsEnding: true },
            StoppedOnPurpose = member.IsStopped,
        };
    }

    private static ValidatorStatus JudgeReplay(PairObservation pair, PairMember member, VoteProgress votes, bool isSameSlot)
    {
        var behind = pair.Members.Where(other => other.Pod?.Genesis == member.Pod?.Genesis).Max(other => other.Votes?.Newest) - votes.Slot;
        var isBehind = !member.IsLevel && (behind > CatchUp.MaxSlotsBehind || !member.IsHealthy);
        if (votes.Newest == 0)
        {
            return ValidatorStatus.Replaying;
        }

        var isStalled = isSameSlot && !member.IsLevel;
        if (isStalled && isBehind)
        {
            return new(ValidatorState.Behind, $"is stalled at slot {votes.Slot} while the cluster goes on") { IsStuck = true };
        }

        if (isStalled)
        {
            return new(ValidatorState.Behind, $"gets no blocks after slot {votes.Slot}: it is cut off, or the Solana cluster has halted")
            {
                WaitsForCluster = true,
            };
        }

        // For some seconds after a start, a client's ledger wrongly looks caught up. The readiness probe passes only after that period.
        var isReady = member is { IsLevel: true } or { Pod.IsReady: true } or { Pod.Client.IsReady: true };
        if (isBehind || !isReady)
        {
            return new(ValidatorState.Behind, "has not caught up") { SlotsBehind = behind };
        }

        var voteAge = votes.SlotsSinceVote;
        return pair.IsStaked(member) && voteAge > CatchUp.MaxSlotsBehind ? ValidatorStatus.NotVoting(voteAge) : ValidatorStatus.CaughtUp;
    }

    /// <summary>Adds the information from the holder records to the reports of one validator.</summary>
    private static async Task AddRecordsAsync(
        RunContext run,
        ValidatorSpec validator,
        List<ValidatorReport> reports,
        IReadOnlyList<StatefulSetView> sets,
        CancellationToken cancellationToken
    )
    {
        var pairs = PairAccess.For(run);
        PairObservation pair;
        try
        {
            List<string> silent = [.. reports.Where(report => report.Identity is null).Select(report => report.Node)];
            pair = await pairs.ObserveAsync(validator, new() { Sets = sets, Suspects = silent }, cancellationToken);
        }
        catch (SlipwayException)
        {
            return;
        }

        var members = reports.Index().Where(one => one.Item.Pair == validator.Name).ToList();
        foreach (var (index, report) in members)
        {
            // The holder may run with an identity that the vote account no longer names: after a change of identity, the old identity keeps
            // voting until the end of the next epoch.
            var isUnnamedHolder =
                report is { Role: ValidatorRoles.Spare, AccountIdentity: not null }
                && (report.Node, report.Identity) == (pair.Voter?.Node, pair.Voter?.Identity)
                && !members.Exists(one => one.Item.Role == ValidatorRoles.Holder);
            var known = isUnnamedHolder
                ? await ValidatorExaminer.AsHolderAsync(report, pairs.FindRpc(pair, report.Node), cancellationToken)
                : report;
            reports[index] = known.WithRecords(pair, run.Ports.Time.GetUtcNow());
        }
    }

    internal static ValidatorReport Report(string node, ValidatorStatus status, LeaderOutlook? outlook = null)
    {
        var next = outlook?.Schedule.Next(outlook.Slot);
        return new()
        {
            Node = node,
            State = status.State,
            Detail = status.Reason,
            Identity = status.Identity,
            Starting = status.IsStarting,
            StartStage = status.StartStage,
            ClusterHalted = status.Halt is not null,
            GetsNoBlocks = status.WaitsForCluster,
            Stuck = status.IsStuck,
            LacksOwnBlock = status.LacksOwnBlock,
            Healthy = status.IsHealthy,
            SlotsBehind = status.SlotsBehind,
            Delinquent = status.IsDelinquent,
            Slot = outlook?.Slot,
            HasLeaderSlots = outlook is null ? null : next is not null,
            NextLeaderSlot = next,
            SecondsToLeaderSlot = (next - outlook?.Slot) * outlook?.SlotTime?.TotalSeconds is { } seconds ? Math.Round(seconds) : null,
        };
    }
}
