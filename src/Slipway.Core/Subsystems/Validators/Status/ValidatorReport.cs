using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Slipway.Core.Validators;

/// <summary>The state of a validator, according to its pod and its RPC. Values that could not be observed are null.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ValidatorReport
{
    public required string Node { get; init; }

    public required ValidatorState State { get; init; }

    /// <summary>The state in words, with its reason: <c>is 139 slots behind</c>.</summary>
    public required string Detail { get; init; }

    /// <summary>The status of the validator's pod; null if the validator has no StatefulSet that Slipway generated.</summary>
    public ValidatorPodStatus? Pod { get; init; }

    /// <summary>The validator's current identity, as a base58 public key.</summary>
    public string? Identity { get; init; }

    /// <summary>The result of getHealth, which returns "ok" for a client that is up to 128 slots behind.</summary>
    public bool? Healthy { get; init; }

    public long? SlotsBehind { get; init; }

    /// <summary>
    /// True if the vote account is delinquent. Null if there is no vote account, or the client is too far behind to know.
    /// </summary>
    public bool? Delinquent { get; init; }

    /// <summary>The newest slot that the client has processed.</summary>
    public long? Slot { get; init; }

    /// <summary>False if the validator has no leader slot in the rest of this epoch or in the next.</summary>
    public bool? HasLeaderSlots { get; init; }

    public long? NextLeaderSlot { get; init; }

    /// <summary>The estimated time until the next leader slot, based on the slot time measured for this report.</summary>
    public double? SecondsToLeaderSlot { get; init; }

    /// <summary>The name of the validator in the spec that this node belongs to.</summary>
    [JsonInclude]
    internal string? Pair { get; init; }

    /// <summary><c>holder</c> or <c>spare</c>; null if the role is unknown or there is no vote account.</summary>
    [JsonInclude]
    internal string? Role { get; init; }

    /// <summary>
    /// Describes a conflict: another validator has the same identity, or no node of the pair votes. Null if neither was observed.
    /// </summary>
    [JsonInclude]
    internal string? Conflict { get; init; }

    /// <summary>
    /// True if the only <see cref="Conflict"/> is that this spare sees no votes while the holder is unreachable or starting.
    /// </summary>
    internal bool MissesVotesOfHolder { get; init; }

    /// <summary>The next step for an operator, as text; null if there is none.</summary>
    [JsonInclude]
    internal string? Advice => Step?.ToString();

    internal NextStep? Step { get; init; }

    /// <summary>True while the client loads a snapshot or replays its ledger.</summary>
    [JsonInclude]
    internal bool Starting { get; init; }

    /// <summary>The startup stage: <c>download</c>, <c>load</c>, <c>replay</c>, <c>supermajority</c> or <c>running</c>.</summary>
    [JsonInclude]
    internal string? StartStage { get; init; }

    /// <summary>True if the validator was stopped with 'validator stop'.</summary>
    [JsonInclude]
    internal bool StoppedOnPurpose { get; init; }

    /// <summary>True if the Solana cluster has halted, as decided by <see cref="ChainHalt"/>.</summary>
    [JsonInclude]
    internal bool ClusterHalted { get; init; }

    /// <summary>The client name in gossip, such as <c>Agave</c>, <c>JitoLabs</c> or <c>AgaveBam</c>.</summary>
    [JsonInclude]
    internal string? Client { get; init; }

    [JsonInclude]
    internal string? Version { get; init; }

    /// <summary>True if the client is connected to BAM. Null if that is unknown or the client is not configured for BAM.</summary>
    [JsonInclude]
    internal bool? BamConnected { get; init; }

    /// <summary>True if replay has stalled while the Solana cluster advances.</summary>
    [JsonInclude]
    internal bool Stuck { get; init; }

    /// <summary>True if replay has stalled because the client lacks a block that its own identity produced.</summary>
    [JsonInclude]
    internal bool LacksOwnBlock { get; init; }

    /// <summary>The identity that the vote account names.</summary>
    internal string? AccountIdentity { get; init; }

    /// <summary>
    /// The age in slots of the vote account's last vote. Set only if the client has caught up and sees that voting has stopped.
    /// </summary>
    internal long? SlotsWithoutVote { get; init; }

    /// <summary>True if the client has caught up and sees a recent vote in the vote account.</summary>
    internal bool SeesVotes { get; init; }

    /// <inheritdoc cref="PairMember.Loss"/>
    internal string? Loss { get; init; }

    /// <summary>True if the client has replayed all shreds that it received, and no new blocks arrive.</summary>
    internal bool GetsNoBlocks { get; init; }

    /// <summary>The reason why the pod has not started any container; null if a container has run.</summary>
    internal Advice? PendingPod { get; init; }

    /// <summary>True if the pod is terminating.</summary>
    internal bool IsEnding { get; init; }

    /// <summary>How to make the validator observable, if a pod of the operator is the only sign of it; otherwise null.</summary>
    internal string? QueryAdvice { get; init; }

    /// <summary>True if the node's holder record names it as the holder.</summary>
    internal bool ClaimsIdentity { get; init; }

    /// <summary>True if a node of the pair has ever held the staked identity.</summary>
    internal bool HasHadHolder { get; init; }

    /// <summary>The state of the pair; null for a non-voting validator.</summary>
    internal ValidatorCondition? Condition { get; init; }

    [JsonInclude]
    internal string? VoteAccount { get; init; }

    /// <summary>The identity's balance. The balances and the leader slot counts are set only for the holder.</summary>
    [JsonInclude]
    internal long? IdentityLamports { get; init; }

    [JsonInclude]
    internal long? VoteAccountLamports { get; init; }

    /// <summary>The number of leader slots so far in this epoch.</summary>
    [JsonInclude]
    internal long? LeaderSlots { get; init; }

    /// <summary>The number of <see cref="LeaderSlots"/> without a block.</summary>
    [JsonInclude]
    internal long? SkippedSlots { get; init; }

    /// <summary>Set if the pair's holder records are inconsistent. <see cref="Advice"/> then has the next step.</summary>
    internal RecordFault? RecordFault { get; init; }

    /// <summary>The reason why the next pod could become a second holder; null if it cannot.</summary>
    internal Advice? SecondHolder { get; init; }

    /// <summary>Set if the identity Secret lacks the keypair file. <see cref="Advice"/> then reports the same problem.</summary>
    internal Advice? MissingIdentity { get; init; }

    /// <summary>The data disks that its node has mounted.</summary>
    [JsonInclude]
    internal IReadOnlyList<DiskSpace>? Disks { get; init; }

    /// <summary>
    /// True if the validator was observed not to work. A validator that merely does not respond counts as neither failing nor healthy.
    /// </summary>
    internal bool IsFailing =>
        State is ValidatorState.Stopped or ValidatorState.Behind
        || Starting
        || Delinquent == true
        || Conflict is not null
        || MissingIdentity is not null
        || IsEnding;

    /// <summary>Adds the age of the vote account's last vote, which only a client that has caught up can report.</summary>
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

/// <param name="Name">The pod name with its namespace, such as <c>validators/w1-0</c>.</param>
/// <param name="State"><c>ready</c>, <c>not ready</c>, <c>pending</c>, <c>missing</c> or <c>unknown</c>.</param>
/// <param name="Problem">The reason why the pod is not ready, as reported by Kubernetes.</param>
/// <param name="Outdated">True when the StatefulSet has changed since the pod started.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ValidatorPodStatus(string Name, string State, string? Problem, bool Outdated);
