using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Executes the individual changes of a switch, and records each in the journal. The caller holds the validator's lock. The term is a
/// counter that increases with every switch; a holder record is revoked if its term is lower than the ConfigMap's.
/// </summary>
internal sealed class SwitchSteps(PodSteps pods, ICluster kubernetes, EffectRecorder effects, RunLog log, TimeProvider time)
{
    public long NextTerm(PairObservation pair) => Handover.NextTerm(pair, time.GetUtcNow());

    /// <summary>Checks the target's key, disk and admin socket before it takes the identity, while a failure is still harmless.</summary>
    /// <returns>The target with its new record.</returns>
    public async Task<PairMember> PrepareAsync(PairObservation pair, PairMember target, long term, CancellationToken cancellationToken)
    {
        if (pair.Identity != pair.AccountIdentity && pair.Identity != pair.LastIdentity)
        {
            // During an identity change, first save the voting identity in the ConfigMap. The vote account already names the new identity,
            // so nothing would show the old identity once the holder has given it up.
            await WriteTermAsync(pair, pair.Term, "note the identity that votes", cancellationToken);
        }

        var step = new HolderStep("prepare", target, pair.IdentityFor(target), NewRecord(HolderRecord.Spare, term));
        await RunAsync(pair, step, "record it as a spare", cancellationToken);
        return target with { Record = step.Next };
    }

    /// <summary>
    /// Records members as spares. The new record also invalidates any command to take the identity that is still in flight to them.
    /// </summary>
    public async Task MarkSparesAsync(PairObservation pair, IEnumerable<PairMember> members, long term, CancellationToken cancellationToken)
    {
        foreach (var member in members)
        {
            await RunAsync(
                pair,
                new("spare", member, pair.Identity, NewRecord(HolderRecord.Spare, term)),
                "record it as a spare",
                cancellationToken
            );
        }
    }

    /// <summary>
    /// Makes a member release the staked identity, which switches its client to the unstaked key, and returns its vote history. A member
    /// that has already done so only returns the history.
    /// </summary>
    public async Task<(PairMember Member, IReadOnlyList<string> History)> ReleaseAsync(
        PairObservation pair,
        PairMember member,
        string target,
        long term,
        SlotWindow? window,
        CancellationToken cancellationToken
    )
    {
        if (member.Node != target)
        {
            ThrowIfRestartsStaked(pair, member);
        }

        var step = new HolderStep("release", member, pair.Identity, NewRecord(HolderRecord.Released, term), window);
        var history = await RunAsync(pair, step, "let go of the staked identity", cancellationToken);
        if (member.Node != target && !Handover.ObeysRecord(member))
        {
            await effects.StepAsync(member.Node, "delete its pod, which a crash would start with the staked identity", () =>
                kubernetes.DeleteAsync(member.Set.PodId, cancellationToken)
            );
        }

        return (member with { Record = step.Next }, history);
    }

    /// <summary>Opens the connection for the step that takes the identity. Nothing changes before <see cref="TakeAsync"/>.</summary>
    public Task<StartedStep> ConnectForTakeAsync(
        PairObservation pair,
        PairMember target,
        long term,
        SlotWindow? window,
        CancellationToken cancellationToken
    ) =>
        pods.StartAsync(
            pair,
            new("take", target, pair.IdentityFor(target), NewRecord(HolderRecord.Holder, term), window),
            cancellationToken
        );

    /// <param name="releasedAt">
    /// The time at which the original holder was asked to give up the identity; null if the switch began with another move.
    /// </param>
    public async Task TakeAsync(PairObservation pair, StartedStep take, IReadOnlyList<string> history, Moment? releasedAt)
    {
        await effects.StepAsync(take.Node, "take the staked identity", () => take.FinishAsync(history));
        var gap = releasedAt is { } since
            ? string.Create(CultureInfo.InvariantCulture, $"; the identity was unused for at most {since.Age.TotalSeconds:0.00} s")
            : "";
        log.Notice($"{take.Node} is the holder of {pair.Name}{gap}");
    }

    /// <summary>
    /// Ensures that the voting node has a valid holder record, and writes the newest term (the switch counter) to the ConfigMap.
    /// </summary>
    public async Task RecordAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        if (pair.Voter is { } voter && voter != pair.Recorded)
        {
            var term = NextTerm(pair);
            await RecordInTermAsync(pair, voter, term, cancellationToken);
            await RaiseTermAsync(pair, term, cancellationToken);
        }
        else
        {
            await RaiseTermAsync(pair, pair.NewestTerm, cancellationToken);
        }
    }

    public Task RecordInTermAsync(PairObservation pair, PairMember holder, long term, CancellationToken cancellationToken) =>
        RunAsync(
            pair,
            new("record", holder, pair.Identity, NewRecord(HolderRecord.Holder, term)),
            "record it as the holder",
            cancellationToken
        );

    /// <summary>
    /// Checks in a dry run that the term (the switch counter) in the ConfigMap can be raised. If Kubernetes rejected that write after a
    /// client was terminated, no node could take over.
    /// </summary>
    public async Task CheckTermAsync(PairObservation pair, long term, CancellationToken cancellationToken)
    {
        var map = ValidatorObjects.Term(pair.Name, pair.Namespace, term);
        try
        {
            // A missing ConfigMap cannot be patched, so create it with the term (the switch counter) at 0. That is harmless, because all
            // readers treat 0 like a missing ConfigMap.
            if (pair.Term == 0)
            {
                await WriteTermAsync(pair, 0, "create the ConfigMap of the term", cancellationToken);
            }

            await kubernetes.PatchAsync(map.Id, new() { ["data"] = map.Content["data"]!.DeepClone() }, dryRun: true, cancellationToken);
        }
        catch (SlipwayException error) when (error.Kind is ApiFault.Refused or ApiFault.WebhookDown)
        {
            throw SwitchFailures.TermRefused(pair.Name, map.Id, error);
        }
    }

    public Task RaiseTermAsync(PairObservation pair, long term, CancellationToken cancellationToken) =>
        term <= pair.Term ? Task.CompletedTask : WriteTermAsync(pair, term, "revoke the records of previous holders", cancellationToken);

    /// <summary>
    /// Annotates the pod to refresh its mounted ConfigMap. The kubelet refreshes mounts about once a minute, but immediately when the pod's
    /// annotations change.
    /// </summary>
    public Task RefreshMountsAsync(PairMember member, CancellationToken cancellationToken)
    {
        var metadata = new JsonObject { ["annotations"] = new JsonObject { ["slipway.dev/refreshed"] = $"{time.GetUtcNow():O}" } };
        return effects.StepAsync(member.Node, "show its pod the term", () =>
            kubernetes.PatchAsync(member.Set.PodId, new() { ["metadata"] = metadata }, dryRun: false, cancellationToken)
        );
    }

    private async Task WriteTermAsync(PairObservation pair, long term, string summary, CancellationToken cancellationToken)
    {
        var map = ValidatorObjects.Term(pair.Name, pair.Namespace, term);
        if ((pair.Voter?.Identity ?? pair.LastIdentity) is { } identity)
        {
            map.Content["data"]![HolderScripts.IdentityKeyOf(pair.VoteAccount)] = identity;
        }

        try
        {
            await effects.StepAsync(ValidatorObjects.TargetOf(pair.Name), summary, () => kubernetes.ApplyAsync(map, cancellationToken));
        }
        catch (SlipwayException error) when (error.Kind is ApiFault.Refused)
        {
            throw SwitchFailures.TermRefused(pair.Name, map.Id, error);
        }
    }

    private async Task<IReadOnlyList<string>> RunAsync(
        PairObservation pair,
        HolderStep step,
        string summary,
        CancellationToken cancellationToken
    )
    {
        IReadOnlyList<string> history = [];
        await effects.StepAsync(step.Member.Node, summary, async () => history = await pods.RunAsync(pair, step, cancellationToken));
        return history;
    }

    public static void ThrowIfRestartsStaked(PairObservation pair, PairMember member)
    {
        if (!Handover.RestartsByRecord(member))
        {
            throw SwitchFailures.NotAsInSpec(pair.Name);
        }
    }

    public static HolderRecord NewRecord(string state, long term) =>
        HolderRecord.Create(state, term, RandomNumberGenerator.GetHexString(8, lowercase: true));
}
