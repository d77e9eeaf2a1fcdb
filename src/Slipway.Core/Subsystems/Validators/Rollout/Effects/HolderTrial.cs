using System.Collections.Concurrent;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Tests a validator's new settings on the holder (the node with the staked identity) while the spare keeps the old settings. If the holder
/// fails, the identity moves back to the spare. Whether this trial is needed is derived from the pods, so the next run repeats an
/// interrupted trial.
/// </summary>
internal sealed class HolderTrial(
    PairAccess pairs,
    IdentitySwitch identities,
    ClientLogKeeper crashes,
    PostponedUpdates postponed,
    RunLog log,
    RunClock clock
)
{
    /// <summary>
    /// The holder may stop responding once. If it stops again within this time, its client is assumed to be in a crash loop.
    /// </summary>
    private static readonly TimeSpan s_crashLoopWindow = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    /// <summary>The time allowed for the holder's vote to catch up when a halted chain resumes at a much later slot.</summary>
    private static readonly TimeSpan s_voteDelay = TimeSpan.FromSeconds(4);

    /// <summary>The trial ends without a result if the holder shows neither progress nor a failure for this long.</summary>
    private static readonly TimeSpan s_unseenTimeout = TimeSpan.FromMinutes(1);

    private readonly ConcurrentBag<string> _provenNodes = [];

    public static HolderTrial For(RunContext run) =>
        new(PairAccess.For(run), IdentitySwitch.For(run), ClientLogKeeper.For(run), run.Postponed, run.Log, run.Clock);

    private RestartWindowOptions Options => clock.Options.Drain.RestartWindow;

    /// <param name="spare">The node that is about to go down.</param>
    /// <returns>False if no trial was needed.</returns>
    /// <exception cref="SlipwayException">The holder failed, or its state could not be determined.</exception>
    public async Task<bool> RunIfDueAsync(ValidatorSpec validator, NodeSpec spare, CancellationToken cancellationToken)
    {
        if (validator.Nodes.Any(_provenNodes.Contains))
        {
            return false;
        }

        var pair = await pairs.ObserveAsync(validator, cancellationToken);
        if (FindUpgradedHolder(validator, pair, spare.Name) is not { } holder)
        {
            return false;
        }

        var proof = new HolderProof(Options.TrialTime);
        var fault = await WatchAsync(pair, holder.Node, spare, proof, cancellationToken)
            ?? await FindChangeAsync(validator, holder, cancellationToken);
        if (fault is not null)
        {
            log.Notice($"{holder.Node} fails with the new settings: {fault}", warning: true);
            var cause = await crashes.KeepAsync(holder, cancellationToken);
            throw ValidatorGateMessages.FailedTrial(
                validator.Name,
                holder.Node,
                spare.Name,
                cause is null ? fault : $"{fault}; its last crash: {cause}",
                await TryGiveBackAsync(validator, pair, spare.Name, cancellationToken)
            );
        }

        log.Notice($"{holder.Node} has proven the new settings of {validator.Name}: {proof.Evidence}");
        _provenNodes.Add(holder.Node);
        return true;
    }

    /// <returns>The holder, if it has the new settings and the spare still runs the old settings; otherwise null.</returns>
    private PairMember? FindUpgradedHolder(ValidatorSpec validator, PairObservation pair, string spare)
    {
        var holder = pair.Voter ?? pair.Recorded;
        if (holder is null && pair.HasHadHolder && Handover.Find(pair).Unseen is [var unresponsive])
        {
            // A crashed holder cannot report its holder record, so assume that the only unresponsive node is the holder.
            holder = unresponsive;
        }

        // After an interrupted upgrade, a command that updates no StatefulSet can tell old from new only by the spec's image.
        var keepsOld =
            pair.On(spare) is { Pod: { IsUp: true, ObeysRecord: true } pod } old
            && (!IsCurrent(old) || (pod.Image != validator.Image && holder?.Pod?.Image == validator.Image));
        return keepsOld && holder is { IsStopped: false } && IsCurrent(holder) ? holder : null;

        bool IsCurrent(PairMember member) => member.Pod?.Checksum == member.Set.Template.Checksum && postponed.Find(member.Node) is null;
    }

    /// <returns>A description of the holder's failure; null if it passed the trial.</returns>
    private async Task<string?> WatchAsync(
        PairObservation pair,
        string holder,
        NodeSpec spare,
        HolderProof proof,
        CancellationToken cancellationToken
    )
    {
        var rpc = pairs.FindRpc(pair, holder);
        var witness = pairs.FindRpc(pair, spare.Name);
        var missed = new Streak(s_voteDelay);
        var lastProgress = clock.Now;
        Moment? lastMissedResponse = null;
        var hadAnswered = true;
        await foreach (var _ in clock.Time.AttemptsAsync(Options.TrialTime + Options.Timeout, s_pause, cancellationToken))
        {
            var (own, asked) = await clock.AskAsync(() => rpc.FindVotesAsync(pair.VoteAccount!, cancellationToken));
            if (own is not null && proof.NoteWork(own, lastProgress.Age))
            {
                await CountBlocksAsync(rpc, pair.Identity, own, proof, cancellationToken);
                if (proof.Evidence is not null || proof.Fault is not null)
                {
                    return proof.Fault;
                }

                lastProgress = clock.Now;
                hadAnswered = true;
                missed.Break();
                log.ReportWait(spare, $"keeping its old settings until {holder} has proven the new ones", Options.Timeout, proof.Awaited);
                continue;
            }

            // Read the votes through the spare's RPC. Only that distinguishes a failing holder from a halted chain or an unreachable
            // Kubernetes API.
            var seen = await witness.FindVotesAsync(pair.VoteAccount!, cancellationToken);
            var isLagging = seen is not null && seen.Slot - HolderProof.FindWorkedSlot(own ?? seen) > CatchUp.MaxSlotsMissed;
            if (missed.HasHeld(asked, isLagging))
            {
                return $"it has not voted or replayed for more than {CatchUp.MaxSlotsMissed} slots";
            }

            if (own is null && seen is not null && hadAnswered)
            {
                proof.Restart();
                if (lastMissedResponse?.IsWithin(s_crashLoopWindow) == true)
                {
                    return "its client has stopped responding twice";
                }

                lastMissedResponse = clock.Now;
            }

            if (asked.IsAfter(lastProgress, s_unseenTimeout) && !missed.HasBegun)
            {
                throw ValidatorGateMessages.Unproven(
                    spare,
                    holder,
                    own is null ? "it does not respond" : $"it has not got past slot {HolderProof.FindWorkedSlot(own)}"
                );
            }

            hadAnswered = own is not null;
        }

        throw ValidatorGateMessages.Unproven(spare, holder, proof.Awaited);
    }

    private static async Task CountBlocksAsync(
        ValidatorRpc rpc,
        string? identity,
        VoteProgress now,
        HolderProof proof,
        CancellationToken cancellationToken
    )
    {
        if (
            identity is not null
            && proof.IsCountDue(now)
            && await rpc.FindOutlookAsync(identity, measures: false, cancellationToken) is { } outlook
        )
        {
            proof.NoteCount(await rpc.FindProductionAsync(identity, cancellationToken), outlook.Schedule.Next(now.Final + 1));
        }
    }

    /// <summary>Detects a quick restart or a failover. The votes do not reveal either, because voting continues afterwards.</summary>
    private async Task<string?> FindChangeAsync(ValidatorSpec validator, PairMember holder, CancellationToken cancellationToken)
    {
        var pair = await pairs.ObserveAsync(validator, cancellationToken);
        return pair switch
        {
            { Voter.Node: var voter } when voter != holder.Node => $"it has lost the identity to {voter}",
            _ when pair.On(holder.Node)?.Pod?.Client?.Restarts > holder.Pod?.Client?.Restarts => "its container has restarted",
            _ => null,
        };
    }

    private async Task<bool> TryGiveBackAsync(
        ValidatorSpec validator,
        PairObservation pair,
        string spare,
        CancellationToken cancellationToken
    )
    {
        // A switch would wait hours for a spare that is not ready.
        if ((await pairs.FindRpc(pair, spare).AskStatusAsync(cancellationToken)).IsDown)
        {
            return false;
        }

        await identities.MoveAsync(
            new(validator, spare) { MayTerminateUnresponsive = true, Reason = "the holder failed with its new settings" },
            cancellationToken
        );
        return true;
    }
}
