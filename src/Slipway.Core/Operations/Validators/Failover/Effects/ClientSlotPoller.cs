using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Failover.Effects;

/// <summary>
/// Polls each client of a validator for its newest slot and last vote (a <see cref="ClientSlotReading"/>), and adds the responses to the
/// tally.
/// </summary>
internal sealed class ClientSlotPoller(
    ValidatorSpec validator,
    ICluster kubernetes,
    PolicySpec policies,
    VoteTally tally,
    TimeProvider time
)
{
    private const int TimeoutSeconds = 3;

    /// <summary>The polling interval while an outage may be beginning.</summary>
    public static TimeSpan FastInterval { get; } = TimeSpan.FromSeconds(0.5);

    /// <returns>The validator's StatefulSets; null if the Kubernetes API does not respond.</returns>
    public async Task<List<StatefulSetView>?> RunAsync(CancellationToken cancellationToken)
    {
        var sets = await FindSetsAsync(cancellationToken);
        await PollClientsAsync(sets ?? [], cancellationToken);
        return sets;
    }

    private async Task<List<StatefulSetView>?> FindSetsAsync(CancellationToken cancellationToken)
    {
        try
        {
            var deployed = await kubernetes.ValidatorsAsync(cancellationToken);
            return [.. deployed.Where(set => set.Pair == validator.Name)];
        }
        catch (SlipwayException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    private async Task PollClientsAsync(List<StatefulSetView> sets, CancellationToken cancellationToken)
    {
        using var pending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var requests = sets.DistinctBy(set => set.Node).ToDictionary(set => set, set => ReadPulseAsync(set, pending.Token));
        var sawVotesStop = await PollSpareWhileWaitingAsync(requests, pending.Token, cancellationToken);
        await pending.CancelAsync();
        if (!sawVotesStop)
        {
            tally.Add(await CollectPulsesAsync(requests));
        }
    }

    /// <summary>
    /// Waits until every client has responded or timed out. A request to a dead holder takes the full timeout, so in the meantime a spare
    /// is polled repeatedly and its slot readings are added to the tally.
    /// </summary>
    /// <param name="requests">The latest request to each client. Polling a spare again replaces its entry.</param>
    /// <returns>True if the wait ended early, because the spare's slot readings show that the votes have stopped.</returns>
    private async Task<bool> PollSpareWhileWaitingAsync(
        Dictionary<StatefulSetView, Task<ClientSlotReading?>> requests,
        CancellationToken requestToken,
        CancellationToken cancellationToken
    )
    {
        var firstRound = Task.WhenAll(requests.Values);
        while (!await FinishesWithinIntervalAsync(firstRound, requestToken))
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (await FindRespondingSpareAsync(requests) is not { } spare)
            {
                continue;
            }

            tally.Add(new Dictionary<string, ClientSlotReading> { [spare.Set.Node] = spare.Pulse });
            if (tally.IsSilent)
            {
                return true;
            }

            // Only wait for the new request here. The next iteration, or the caller, reads its result from the dictionary.
            requests[spare.Set] = ReadPulseAsync(spare.Set, requestToken);
            await requests[spare.Set];
        }

        return false;
    }

    private async Task<bool> FinishesWithinIntervalAsync(Task round, CancellationToken cancellationToken)
    {
        var interval = Task.Delay(FastInterval, time, cancellationToken);
        return await Task.WhenAny(round, interval) == round;
    }

    /// <returns>The first client whose request has completed; null if there is none, or if it did not respond as a spare.</returns>
    private static async Task<(StatefulSetView Set, ClientSlotReading Pulse)?> FindRespondingSpareAsync(
        Dictionary<StatefulSetView, Task<ClientSlotReading?>> requests
    )
    {
        var responder = requests.Keys.FirstOrDefault(set => requests[set].IsCompleted);
        if (responder is null || await requests[responder] is not { IsHolder: false } pulse)
        {
            return null;
        }

        return (responder, pulse);
    }

    /// <returns>The latest slot reading of each node that has responded.</returns>
    private static async Task<Dictionary<string, ClientSlotReading>> CollectPulsesAsync(
        Dictionary<StatefulSetView, Task<ClientSlotReading?>> requests
    )
    {
        var responses = await Task.WhenAll(requests.Values);
        var pulses = new Dictionary<string, ClientSlotReading>();
        foreach (var (set, pulse) in requests.Keys.Zip(responses))
        {
            if (pulse is not null)
            {
                pulses.Add(set.Node, pulse);
            }
        }

        return pulses;
    }

    /// <returns>Null if the client does not respond.</returns>
    private async Task<ClientSlotReading?> ReadPulseAsync(StatefulSetView set, CancellationToken cancellationToken)
    {
        var shell = ClientShell.ForWitness(kubernetes, set, TimeoutSeconds);
        await shell.ReadPodAsync(cancellationToken);

        // The slot is requested before the last vote. Otherwise a slow response would look like missing votes.
        var rpc = new ValidatorRpc(shell, policies, time);
        var accountQuestion = RpcQuestion.Account(validator.VoteAccount);
        var answers = await rpc.AskAllAsync([RpcQuestion.Epoch, accountQuestion, RpcQuestion.Identity], cancellationToken);
        var epoch = answers.Read(RpcQuestion.Epoch).Value;
        var account = answers.Read(accountQuestion).Value;
        if (epoch is null || account is null)
        {
            return null;
        }

        return new(epoch.AbsoluteSlot, account.LastVote ?? 0, HasStake: account.HasStake && account.LastVote is not null)
        {
            IsHolder = account.Identity is { } staked && answers.Read(RpcQuestion.Identity).Value == staked,
        };
    }
}
