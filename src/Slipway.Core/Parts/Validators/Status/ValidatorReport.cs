using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Slipway.Core.Validators;

/// <summary>A validator as its pod and its RPC show it. A value that was not seen is null.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ValidatorReport
{
    public required string Node { get; init; }

    public required ValidatorState State { get; init; }

    /// <summary>The state in words, with its reason: <c>is 139 slots behind</c>.</summary>
    public required string Detail { get; init; }

    /// <summary>Null where no StatefulSet of <c>slipway validator manifest</c> runs the validator.</summary>
    public ValidatorPodStatus? Pod { get; init; }

    /// <summary>The public key that it runs with now, in base58.</summary>
    public string? Identity { get; init; }

    /// <summary>By getHealth, which says "ok" up to 128 slots early.</summary>
    public bool? Healthy { get; init; }

    public long? SlotsBehind { get; init; }

    /// <summary>Null also without a vote account, and while it is too far behind to know.</summary>
    public bool? Delinquent { get; init; }

    /// <summary>The newest slot that it has processed.</summary>
    public long? Slot { get; init; }

    /// <summary>False when it is leader neither in this epoch nor in the next.</summary>
    public bool? HasLeaderSlots { get; init; }

    public long? NextLeaderSlot { get; init; }

    /// <summary>By the slot time that was measured for this report.</summary>
    public double? SecondsToLeaderSlot { get; init; }

    /// <summary>The name of the spec's validator that it belongs to.</summary>
    [JsonInclude]
    internal string? Pair { get; init; }

    /// <summary><c>holder</c> or <c>spare</c>; null also without a vote account.</summary>
    [JsonInclude]
    internal string? Role { get; init; }

    /// <summary>In words: another validator has its identity, or nobody votes for its pair. Null when neither was seen.</summary>
    [JsonInclude]
    internal string? Conflict { get; init; }

    /// <summary>True if the <see cref="Conflict"/> is only that this spare sees no votes of an unreachable or starting holder.</summary>
    internal bool MissesVotesOfHolder { get; init; }

    /// <summary>In words: the next step for an operator. Null when there is none.</summary>
    [JsonInclude]
    internal string? Advice => Step?.ToString();

    internal NextStep? Step { get; init; }

    /// <summary>It loads a snapshot or replays its ledger.</summary>
    [JsonInclude]
    internal bool Starting { get; init; }

    /// <summary>A start is at <c>download</c>, <c>load</c>, <c>replay</c>, <c>supermajority</c> or <c>running</c>.</summary>
    [JsonInclude]
    internal string? StartStage { get; init; }

    /// <summary>'validator stop' has stopped it.</summary>
    [JsonInclude]
    internal bool StoppedOnPurpose { get; init; }

    /// <summary>Its Solana cluster stands still, by the rule of <see cref="ChainHalt"/>.</summary>
    [JsonInclude]
    internal bool ClusterHalted { get; init; }

    /// <summary>The client has this name in gossip, such as <c>Agave</c>, <c>JitoLabs</c> or <c>AgaveBam</c>.</summary>
    [JsonInclude]
    internal string? Client { get; init; }

    [JsonInclude]
    internal string? Version { get; init; }

    /// <summary>This is null also for a client that is not meant to connect.</summary>
    [JsonInclude]
    internal bool? BamConnected { get; init; }

    /// <summary>Its replay stands while the cluster goes on.</summary>
    [JsonInclude]
    internal bool Stuck { get; init; }

    /// <summary>It is stuck before a block that its identity made.</summary>
    [JsonInclude]
    internal bool LacksOwnBlock { get; init; }

    /// <summary>The identity that its vote account names.</summary>
    internal string? AccountIdentity { get; init; }

    /// <summary>The age in slots of its vote account's last vote, if it has caught up and sees that the votes have stopped.</summary>
    internal long? SlotsWithoutVote { get; init; }

    /// <summary>It has caught up, and sees a recent vote in its vote account.</summary>
    internal bool SeesVotes { get; init; }

    /// <inheritdoc cref="PairMember.Loss"/>
    internal string? Loss { get; init; }

    /// <summary>True if it has replayed all that it received, and no new blocks arrive.</summary>
    internal bool GetsNoBlocks { get; init; }

    /// <summary>Why its pod has not started any container; null if one has run.</summary>
    internal Advice? PendingPod { get; init; }

    /// <summary>Its pod was deleted, and has not ended yet.</summary>
    internal bool IsEnding { get; init; }

    /// <summary>Its record calls it the holder.</summary>
    internal bool ClaimsIdentity { get; init; }

    /// <summary>A node of its pair has had the identity.</summary>
    internal bool HasHadHolder { get; init; }

    /// <summary>The state of its pair; null for a validator that does not vote.</summary>
    internal ValidatorCondition? Condition { get; init; }

    [JsonInclude]
    internal string? VoteAccount { get; init; }

    /// <summary>This and the next three are the holder's alone.</summary>
    [JsonInclude]
    internal long? IdentityLamports { get; init; }

    [JsonInclude]
    internal long? VoteAccountLamports { get; init; }

    /// <summary>In this epoch, so far.</summary>
    [JsonInclude]
    internal long? LeaderSlots { get; init; }

    /// <summary>Those of <see cref="LeaderSlots"/> that have no block.</summary>
    [JsonInclude]
    internal long? SkippedSlots { get; init; }

    /// <summary>Set when the records of its pair disagree. <see cref="Advice"/> then has the next step.</summary>
    internal RecordFault? RecordFault { get; init; }

    /// <summary>Why its next pod could be a second holder; null when it could not.</summary>
    internal Advice? SecondHolder { get; init; }

    /// <summary>Set when its Secret lacks the identity's file. <see cref="Advice"/> then says the same.</summary>
    internal Advice? MissingIdentity { get; init; }

    /// <summary>The data disks that its node has mounted.</summary>
    [JsonInclude]
    internal IReadOnlyList<DiskSpace>? Disks { get; init; }

    /// <summary>It was seen not to do its work. One that does not answer is neither this nor well.</summary>
    internal bool IsFailing =>
        State is ValidatorState.Stopped or ValidatorState.Behind
        || Starting
        || Delinquent == true
        || Conflict is not null
        || MissingIdentity is not null
        || IsEnding;

    /// <summary>Adds the age of its vote account's last vote, which only a client that has caught up can tell.</summary>
    internal ValidatorReport WithVoteAge(long? slots) =>
        this with
        {
            SlotsWithoutVote = slots > CatchUp.MaxSlotsBehind ? slots : null,
            SeesVotes = slots <= CatchUp.MaxSlotsBehind,
        };

    internal ValidatorReport WithRecords(PairObservation pair, DateTimeOffset now)
    {
        var isStuckTerminating = Identity is null && pair.On(Node)?.Pod?.IsOverdue(now) == true;
        var kubeletLoss = isStuckTerminating ? $"the kubelet of {Node} does not end the pod that was deleted" : null;
        var claims = pair.Claimants.Any(member => member.Node == Node);
        return this with
        {
            Loss = Loss ?? kubeletLoss,
            ClaimsIdentity = claims,
            HasHadHolder = pair.HasHadHolder,
            RecordFault = claims ? RecordFault.Find(pair) : null,
        };
    }
}

/// <param name="Name">With its namespace: <c>validators/w1-0</c>.</param>
/// <param name="State"><c>ready</c>, <c>not ready</c>, <c>pending</c>, <c>missing</c> or <c>unknown</c>.</param>
/// <param name="Problem">Why it is not ready, in Kubernetes' words.</param>
/// <param name="Outdated">True when the StatefulSet has changed since the pod started.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ValidatorPodStatus(string Name, string State, string? Problem, bool Outdated);
