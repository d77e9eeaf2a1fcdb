using System.Globalization;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>Queries the RPC of one validator. <see cref="ValidatorRpcFinder"/> creates the instances.</summary>
/// <param name="checkOtherPods">Determines the status if the node has neither an RPC nor a gossip socket. Null means absent.</param>
internal sealed class ValidatorRpc(
    ClientShell shell,
    PolicySpec policies,
    TimeProvider time,
    Func<CancellationToken, Task<ValidatorRpc?>>? findWitness = null,
    Func<CancellationToken, Task<ValidatorStatus>>? checkOtherPods = null
)
{
    /// <summary>
    /// The intervals over which the gate measures the slot time. It uses the shorter of the two results, because a stall makes slots seem
    /// long and the next leader slot seem far away.
    /// </summary>
    private static readonly TimeSpan[] s_gateSamples = [TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(10)];

    /// <summary>
    /// The interval over which status reports measure the slot time. One short interval is enough, because a user is waiting and the result
    /// is only displayed.
    /// </summary>
    private static readonly TimeSpan[] s_reportSamples = [TimeSpan.FromSeconds(4)];

    public bool HasBamUrl => shell.Pod?.FindOption("--bam-url") is not null;

    /// <inheritdoc cref="ClientShell.Pod"/>
    public PodView? Pod => shell.Pod;

    public bool IsEnding => shell.Pod is { IsEnding: true };

    /// <inheritdoc cref="ClientShell.Kubelet"/>
    public KubeletReachability Kubelet => shell.Kubelet;

    private int Port => shell.Pod?.RpcPort ?? policies.Rpc.First;

    public async Task<RpcAnswers> AskAllAsync(RpcQuestion[] questions, CancellationToken cancellationToken) =>
        new(questions, await shell.RunAsync(RpcQuestion.Command(Port, shell.Seconds, questions), text => text, cancellationToken));

    /// <returns>
    /// A status with only the identity if the validator responds; otherwise a status that says whether a validator is running.
    /// </returns>
    public async Task<ValidatorStatus> IdentifyAsync(CancellationToken cancellationToken)
    {
        var identity = await AskAsync(RpcQuestion.Identity, cancellationToken);
        if (identity.Value is { } key)
        {
            return new(ValidatorState.Silent, "was asked only for its identity") { Identity = key };
        }

        // This is the exit code of 'timeout'.
        if (identity.ExitCode == 124)
        {
            return ValidatorStatus.NoAnswer($"it hangs, and left a question open for {shell.Seconds} s") with { Hangs = true };
        }

        // A starting validator has its UDP sockets but no RPC yet. If the sockets cannot be read, assume that a validator may be running.
        var sockets =
            Kubelet == KubeletReachability.Missed
                ? null
                : (await shell.RunAsync(["cat", "/proc/net/udp", "/proc/net/udp6"], text => text, cancellationToken)).Value;
        var mayRun = sockets is null ? !shell.IsStopped : ValidatorAnswers.HasSocket(sockets, policies.Gossip.First, policies.Gossip.Last);
        var isRefused = sockets is not null && identity.Problem?.EndsWith("Connection refused", StringComparison.Ordinal) == true;
        return (mayRun, isRefused) switch
        {
            (false, _) => checkOtherPods is null ? ValidatorStatus.Absent : await checkOtherPods(cancellationToken),
            (_, false) => ValidatorStatus.NoAnswer(identity.Problem),
            _ when shell.Pod is null => ValidatorStatus.NoAnswer($"it is starting, or has no RPC on port {Port}"),
            _ => ValidatorStatus.Loading,
        };
    }

    /// <summary>
    /// Determines the validator's status. It has caught up if it is healthy, passes <see cref="CatchUp"/>, and, if it has a vote account,
    /// its votes are as recent as those of other validators. This takes half a second, or 10 to 30 seconds for a validator that has stalled
    /// or just started.
    /// </summary>
    public async Task<ValidatorStatus> AskStatusAsync(CancellationToken cancellationToken)
    {
        var identified = await IdentifyAsync(cancellationToken);
        if (identified.Identity is not { } key)
        {
            return await WithProgressAsync(identified, cancellationToken);
        }

        var health = await AskAsync(RpcQuestion.Health, cancellationToken);
        var status = health.Value is null
            ? ValidatorStatus.NoAnswer(health.Problem)
            : await new ClientWatch(this, key, time).JudgeAsync(health.Value, cancellationToken);
        status = await WithProgressAsync(status with { Identity = key }, cancellationToken);
        return await new HaltWatch(this, time).JudgeAsync(status, cancellationToken);
    }

    /// <returns>The identity's gossip entry; null if there is none or the query fails.</returns>
    public async Task<GossipNode?> FindInGossipAsync(string identity, CancellationToken cancellationToken) =>
        (await FindGossipAsync(cancellationToken))?.FirstOrDefault(node => node.Identity == identity);

    /// <returns>Null if a query fails.</returns>
    public async Task<int?> CountUnstakedPeersAsync(CancellationToken cancellationToken) =>
        await FindGossipAsync(cancellationToken) is { } nodes
        && (await AskAsync("getVoteAccounts", "[]", ValidatorAnswers.Voters, cancellationToken)).Value is { } voters
            ? nodes.Count(node => !voters.Contains(node.Identity))
            : null;

    public async Task<Answer<SlotReading>> ReadSlotsAsync(CancellationToken cancellationToken)
    {
        // Query the newest shred first. In the other order, a slow response would look like replay lag.
        var answers = await AskAllAsync([RpcQuestion.Received, RpcQuestion.Epoch], cancellationToken);
        var received = answers.Read(RpcQuestion.Received);
        var epoch = answers.Read(RpcQuestion.Epoch);
        var reading =
            received.Value is null || epoch.Value is null ? null : new SlotReading(epoch.Value.AbsoluteSlot, received.Value.Slots);
        return new(epoch.Command, reading, received.Problem ?? epoch.Problem);
    }

    /// <returns>The age of the newest replayed block; null if the query fails.</returns>
    public async Task<TimeSpan?> FindBlockAgeAsync(CancellationToken cancellationToken) =>
        (await AskAllAsync([RpcQuestion.Clock], cancellationToken)).ReadBlockAge(time.GetUtcNow());

    /// <inheritdoc cref="PodView.HasSettled"/>
    public async Task<bool> HasSettledAsync(CancellationToken cancellationToken)
    {
        var askedAt = time.GetUtcNow();
        await shell.ReadPodAsync(cancellationToken);
        return shell.Pod?.HasSettled(askedAt) == true;
    }

    /// <returns>The RPC of the pair's other node; null if no validator runs there.</returns>
    public async Task<ValidatorRpc?> FindWitnessAsync(CancellationToken cancellationToken) =>
        findWitness is null ? null : await findWitness(cancellationToken);

    public Task<Answer<VoteRecord>> AskVoteRecordAsync(string identity, CancellationToken cancellationToken) =>
        AskAsync("getVoteAccounts", "[]", body => ValidatorAnswers.Votes(body, identity), cancellationToken);

    /// <param name="address">The vote account's address, or null to find the account that <paramref name="identity"/> votes with.</param>
    /// <returns>Null if the query fails.</returns>
    public async Task<VoteAccount?> FindVoteAccountAsync(string? address, string identity, CancellationToken cancellationToken) =>
        (await AskAsync(RpcQuestion.Account(address, identity), cancellationToken)).Value;

    /// <returns>Null if the query fails.</returns>
    public async Task<VoteProgress?> FindVotesAsync(string address, CancellationToken cancellationToken) =>
        (await AskAllAsync(RpcQuestion.Votes(address), cancellationToken)).ReadVotes(address);

    /// <returns>The balance in lamports; null if the query fails.</returns>
    public async Task<long?> FindBalanceAsync(string address, CancellationToken cancellationToken) =>
        (await AskAsync("getBalance", $"[\"{address}\"]", ValidatorAnswers.Balance, cancellationToken)).Value?.Lamports;

    /// <returns>The block production in the current epoch; null if the query fails.</returns>
    public async Task<BlockProduction?> FindProductionAsync(string identity, CancellationToken cancellationToken) =>
        (
            await AskAsync(
                "getBlockProduction",
                $$"""[{"identity":"{{identity}}"}]""",
                body => ValidatorAnswers.Production(body, identity),
                cancellationToken
            )
        ).Value;

    /// <summary>True if the identity's votes are landing, regardless of the machine that it runs on.</summary>
    public async Task<bool> VotesAsync(string identity, CancellationToken cancellationToken) =>
        (await AskVoteRecordAsync(identity, cancellationToken)).Value?.Lag <= CatchUp.MaxSlotsBehind;

    /// <returns>The methods that the client reports as missing.</returns>
    public async Task<IReadOnlyList<string>> FindMissingMethodsAsync(IReadOnlyList<string> methods, CancellationToken cancellationToken)
    {
        List<string> missing = [];
        foreach (var method in methods)
        {
            // The parameter is invalid, so a client that has the method responds with a short error instead of megabytes.
            var answer = await AskAsync(method, "[false]", body => body, cancellationToken);
            if (answer.Value is { } body && ValidatorAnswers.IsMethodMissing(body))
            {
                missing.Add(method);
            }
        }

        return missing;
    }

    /// <returns>The reason why the running validator should not restart now; null if it can restart.</returns>
    public async Task<RestartObstacle?> FindObstacleAsync(RestartWindowOptions options, CancellationToken cancellationToken)
    {
        var identity = await AskAsync(RpcQuestion.Identity, cancellationToken);
        if (identity.Value is not { } key)
        {
            return Silent(identity);
        }

        var health = await AskAsync(RpcQuestion.Health, cancellationToken);
        if (health.Value is not { IsOk: true })
        {
            return health.Value is null ? Silent(health) : new($"it is not healthy: {health.Value.Text}");
        }

        var outlook = await AskOutlookAsync(
            key,
            (slot, schedule) => RestartWindow.Problem(slot, schedule, RestartWindow.ShortestSlot, options.MinIdleTime) is not null,
            s_gateSamples,
            cancellationToken
        );
        if (outlook.Value is not { } now)
        {
            return Silent(outlook);
        }

        if (RestartWindow.Problem(now.Slot, now.Schedule, now.SlotTime ?? RestartWindow.ShortestSlot, options.MinIdleTime) is { } busy)
        {
            return new(now.SlotTime is null ? $"its slot stays at {now.Slot}, so the time until it is leader is unknown" : busy);
        }

        var stake = await AskAsync("getVoteAccounts", "[]", ValidatorAnswers.Stake, cancellationToken);
        return stake.Value is null ? Silent(stake)
            : RestartWindow.Problem(stake.Value, options.MaxDelinquentStake) is { } delinquent ? new(delinquent)
            : null;

        static RestartObstacle Silent<T>(Answer<T> answer)
            where T : class => new($"its RPC does not respond: {answer.Problem}", IsSilence: true);
    }

    /// <param name="measures">
    /// True to measure the slot time. Pass false for a validator that is catching up, because its slots advance faster than the cluster's.
    /// </param>
    /// <returns>Null if a query fails.</returns>
    public async Task<LeaderOutlook?> FindOutlookAsync(string identity, bool measures, CancellationToken cancellationToken) =>
        (
            await AskOutlookAsync(
                identity,
                (slot, schedule) => measures && schedule.Next(slot) is not null,
                s_reportSamples,
                cancellationToken
            )
        ).Value;

    private async Task<ValidatorStatus> WithProgressAsync(ValidatorStatus status, CancellationToken cancellationToken) =>
        status.IsStarting
        && shell.Pod?.Ledger is { } ledger
        && (await shell.RunAsync(StartProgress.Command(ledger), StartProgress.Parse, cancellationToken)).Value is { } progress
            ? status with
            {
                Reason = $"is starting: it {progress.Text}",
                StartStage = progress.Stage,
            }
            : status;

    private async Task<IReadOnlyList<GossipNode>?> FindGossipAsync(CancellationToken cancellationToken) =>
        (await AskAsync("getClusterNodes", "[]", ValidatorAnswers.Gossip, cancellationToken)).Value;

    /// <summary>
    /// Reads the leader schedule and, if needed, measures the slot time from successive slot readings. Slots take 200 to 400 ms depending
    /// on cluster and epoch, and no RPC method reports the value.
    /// </summary>
    /// <param name="needsSlotTime">Decides whether the slot time is needed, because measuring it takes time.</param>
    private async Task<Answer<LeaderOutlook>> AskOutlookAsync(
        string identity,
        Func<long, LeaderSchedule, bool> needsSlotTime,
        TimeSpan[] samples,
        CancellationToken cancellationToken
    )
    {
        var first = await AskAsync(RpcQuestion.Epoch, cancellationToken);
        var started = new Moment(time);
        if (first.Value is not { } epoch)
        {
            return new(first.Command, null, first.Problem);
        }

        var own = await AskLeaderSlotsAsync(identity, epoch.First, cancellationToken);
        if (own.Value is null)
        {
            return new(own.Command, null, own.Problem);
        }

        var schedule = new LeaderSchedule([], epoch.First).WithEpoch(own.Value, epoch.Slots);
        if (
            schedule.Next(epoch.AbsoluteSlot) is null
            && (await AskLeaderSlotsAsync(identity, schedule.End, cancellationToken)).Value is { } next
        )
        {
            schedule = schedule.WithEpoch(next, epoch.Slots);
        }

        if (!needsSlotTime(epoch.AbsoluteSlot, schedule))
        {
            return new(own.Command, new(epoch.AbsoluteSlot, schedule, null));
        }

        var slot = epoch.AbsoluteSlot;
        var slotTime = RestartWindow.LongestSlot;
        foreach (var sample in samples)
        {
            await Task.Delay(sample, time, cancellationToken);
            var again = await AskAsync(RpcQuestion.Epoch, cancellationToken);
            if (again.Value?.AbsoluteSlot is not { } later)
            {
                return new(again.Command, null, again.Problem);
            }

            if (later <= slot)
            {
                return new(again.Command, new(later, schedule, null));
            }

            slotTime = new(Math.Min(slotTime.Ticks, started.Age.Ticks / (later - slot)));
            slot = later;
            started = new Moment(time);
        }

        return new(own.Command, new(slot, schedule, slotTime));
    }

    public async Task<long?> AskSlotAsync(CancellationToken cancellationToken) =>
        (await AskAsync(RpcQuestion.Epoch, cancellationToken)).Value?.AbsoluteSlot;

    /// <summary>
    /// Queries the leader slots in the epoch of the given slot. Without a slot, the RPC uses the last finalized slot, which stays in the
    /// previous epoch for a few seconds.
    /// </summary>
    private Task<Answer<IReadOnlyList<long>>> AskLeaderSlotsAsync(string identity, long slot, CancellationToken cancellationToken) =>
        AskAsync(
            "getLeaderSchedule",
            string.Create(CultureInfo.InvariantCulture, $$"""[{{slot}},{"identity":"{{identity}}"}]"""),
            body => ValidatorAnswers.LeaderSlots(body, identity),
            cancellationToken
        );

    private Task<Answer<T>> AskAsync<T>(string method, string parameters, Func<string, T?> read, CancellationToken cancellationToken)
        where T : class => AskAsync(RpcQuestion.Create(method, parameters, read), cancellationToken);

    private async Task<Answer<T>> AskAsync<T>(RpcQuestion<T> question, CancellationToken cancellationToken)
        where T : class => (await AskAllAsync([question], cancellationToken)).Read(question);
}

/// <param name="SlotTime">Null if it was not measured or no slot passed.</param>
internal sealed record LeaderOutlook(long Slot, LeaderSchedule Schedule, TimeSpan? SlotTime);

internal sealed record RestartObstacle(string Reason, bool IsSilence = false);
