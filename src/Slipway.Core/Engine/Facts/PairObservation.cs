using System.Globalization;
using System.Text.Json.Nodes;

namespace Slipway.Core.Observing;

/// <summary>
/// The observed state of one validator in the spec. The validator has one pod on each of its nodes, called a member. The member that has
/// the staked identity is called the holder.
/// </summary>
/// <param name="VoteAccount">The vote account; null for a non-voting validator, whose identity is not queried.</param>
/// <param name="Members">The pods, including those on nodes that the spec no longer lists.</param>
internal sealed record PairObservation(string Name, string Namespace, string? VoteAccount, IReadOnlyList<PairMember> Members)
{
    /// <summary>
    /// The switch counter ("term") in the validator's ConfigMap, which increases with each identity switch. A node's holder record is
    /// invalid if its counter is lower. The value is 0 if the ConfigMap has no counter; see <see cref="HasHadHolder"/>.
    /// </summary>
    public long Term { get; init; }

    /// <summary>The staked identity, as determined by <see cref="FindIdentity"/>; null if no member reported it.</summary>
    public string? Identity { get; init; }

    /// <summary>The identity in the vote account; null if no member reported it.</summary>
    public string? AccountIdentity { get; init; }

    /// <summary>
    /// The identity that the last holder ran with, from the validator's ConfigMap; null until an identity switch has recorded it.
    /// </summary>
    public string? LastIdentity { get; init; }

    public bool HasSecret { get; init; }

    /// <summary>
    /// Set if the validator's Secret lacks the identity file. It is read only for a plan, and only while no member votes.
    /// </summary>
    public Advice? MissingIdentity { get; init; }

    /// <summary>
    /// The existing Service with the name of the validator's RPC Service, or null. It is read only for a plan, because a switch does not
    /// need it.
    /// </summary>
    public JsonObject? Service { get; init; }

    /// <summary>
    /// The highest switch counter in the ConfigMap or in the members' holder records. The records are included because the ConfigMap may
    /// have been lost or restored. Records in the state "spare" are ignored, because they are written before the switch happens.
    /// </summary>
    public long NewestTerm => Math.Max(Term, HolderRecord.FindNewestTerm(Members.Select(member => member.Record ?? member.DiskRecord)));

    public bool HasHadHolder => NewestTerm > 0;

    /// <summary>
    /// True if the current term (switch counter) is unknown: the ConfigMap has none, and a member's holder record could not be read.
    /// </summary>
    public bool IsTermUnknown => Term == 0 && Members.Any(member => member.IsUnread);

    /// <summary>
    /// The members that have started with the staked identity, or would do so. The member with the highest switch counter comes first.
    /// </summary>
    public IReadOnlyList<PairMember> Claimants =>
        [
            .. Members
                .Where(member =>
                    member.Record?.State == HolderRecord.Holder
                    || (member.DiskRecord?.State == HolderRecord.Holder && TermOf(member) >= Term)
                )
                .OrderByDescending(TermOf),
        ];

    /// <summary>
    /// If several members claim the staked identity, the member with the oldest claim; otherwise null. Such clients keep making each other
    /// exit, so the conflict is usually visible only in their holder records.
    /// </summary>
    public PairMember? Rival => Claimants is [_, .., var oldest] ? oldest : null;

    /// <summary>
    /// The member that runs with the staked identity, regardless of its holder record; null if none or several do. The <see cref="Rival"/>
    /// is not counted.
    /// </summary>
    public PairMember? Voter => Members.Where(member => IsStaked(member) && member != Rival).ToList() is [var only] ? only : null;

    /// <summary>
    /// The member that holds the staked identity according to the record with the highest switch counter; null if there is none. It starts
    /// with that identity once the ConfigMap has the same counter.
    /// </summary>
    public PairMember? Recorded
    {
        get
        {
            if (Claimants is not [var newest, ..] || TermOf(newest) < NewestTerm)
            {
                return null;
            }

            // Another member's unreadable record may be newer. In that case, trust this record only if its member runs with the staked
            // identity.
            return IsTermUnknown && !IsStaked(newest) ? null : newest;
        }
    }

    /// <summary>True if a member has held the staked identity before, but there is no <see cref="Voter"/> now.</summary>
    public bool HasLostHolder => Voter is null && HasHadHolder;

    /// <summary>True if an operator has stopped a member, and no other member holds or may hold the staked identity.</summary>
    public bool IsStoppedOnPurpose =>
        Members.Any(member => member.IsStopped)
        && Members.All(member => member.IsStopped || (member.Problem is null && member != Voter && member != Recorded));

    /// <summary>True if every member reports its identity, and none runs with the staked identity.</summary>
    public bool IsSeenVacant => Identity is not null && Members.All(member => member.Identity is not null && !IsStaked(member));

    public bool IsStaked(PairMember member) => Identity is not null && member.Identity == Identity;

    /// <summary>
    /// Determines the staked identity. After 'solana vote-update-validator', the vote account names the new identity immediately, but the
    /// old identity votes until the end of the next epoch. The old identity therefore counts while a holder runs with it or a Secret
    /// contains it.
    /// </summary>
    public string? FindIdentity()
    {
        if (AccountIdentity is not null && Members.Any(member => member.Identity == AccountIdentity))
        {
            return AccountIdentity;
        }

        var previousIdentity = LastIdentity ?? Members.FirstOrDefault(RunsWithKeyFromSecret)?.Identity;
        if (previousIdentity is null)
        {
            return AccountIdentity;
        }

        var isPreviousStillInUse = Members.Any(member => member.Identity == previousIdentity || member.SecretKey == previousIdentity);
        return isPreviousStillInUse ? previousIdentity : AccountIdentity;

        // The Secret may have changed since the client read it, so accept any key other than the member's own unstaked key.
        static bool RunsWithKeyFromSecret(PairMember member) =>
            member is { Record.State: HolderRecord.Holder or HolderRecord.Released, Identity: { } key }
            && (key == member.SecretKey || (member.UnstakedKey is not null && key != member.UnstakedKey));
    }

    /// <summary>
    /// Returns the staked identity that the member would get in a switch. While the validator's identity is being replaced, this is the new
    /// identity as soon as the member's Secret has it.
    /// </summary>
    public string? IdentityFor(PairMember member) => member.SecretKey is { } key && key == AccountIdentity ? key : Identity;

    /// <summary>The member that held the staked identity when 'validator empty' deleted its ledger; null if there is none.</summary>
    public PairMember? EmptiedHolder =>
        Members.FirstOrDefault(member => member.Record is { IsEmptiedHolder: true } record && record.Term >= Term);

    public PairMember? On(string node) => Members.FirstOrDefault(member => member.Node == node);

    public static long TermOf(PairMember member) => (member.Record ?? member.DiskRecord)?.Term ?? 0;
}

/// <param name="PodObject">The pod; null if it does not exist.</param>
internal sealed record PairMember(string Node, Manifest SetObject, JsonNode? PodObject)
{
    /// <summary>True if 'validator stop' has stopped this pod. Its disk may still record it as the holder of the staked identity.</summary>
    public bool IsStopped { get; init; }

    /// <summary>Why the member's container could not be queried; null if it was queried.</summary>
    public string? Problem { get; init; }

    /// <summary>True if the query to the member's container timed out.</summary>
    public bool HasTimedOut { get; init; }

    public KubeletReachability Kubelet { get; init; }

    /// <summary>Why the node cannot be relied on to start or terminate the pod; null if it can.</summary>
    public string? Loss { get; init; }

    /// <summary>
    /// True if the pod could not be queried, because the command timed out or the kubelet did not respond. Only the votes on chain can then
    /// show whether the client works.
    /// </summary>
    public bool IsOutOfSight => Problem is not null && (Kubelet != KubeletReachability.Answered || HasTimedOut);

    public bool IsUnread => Problem is not null && DiskRecord is null;

    /// <summary>
    /// True if its node cannot be relied on to start or terminate the pod; <see cref="Loss"/> says why. In contrast,
    /// <see cref="IsOutOfSight"/> only says that a command in the pod did not complete.
    /// </summary>
    public bool IsOutOfReach => Loss is not null;

    /// <summary>
    /// The holder record on the member's disk, read through the Talos API. It is read only if the container is not running and another
    /// member claims the staked identity.
    /// </summary>
    public HolderRecord? DiskRecord { get; init; }

    /// <summary>The holder record, read in the container; null if the disk has none, or if the container could not be queried.</summary>
    public HolderRecord? Record { get; init; }

    /// <summary>The identity that the client runs with; null while its RPC does not respond.</summary>
    public string? Identity { get; init; }

    /// <summary>The public key of identity.json, as its pod sees the Secret now; null when it is not known.</summary>
    public string? SecretKey { get; init; }

    /// <summary>The public key of the member's self-generated unstaked identity; null if unknown.</summary>
    public string? UnstakedKey { get; init; }

    /// <summary>The identity that the vote account names, as its client sees it.</summary>
    public string? AccountIdentity { get; init; }

    public VoteProgress? Votes { get; init; }

    public bool IsHealthy { get; init; }

    /// <summary>The age of the newest block that its client has replayed; null if unknown.</summary>
    public TimeSpan? BlockAge { get; init; }

    /// <summary>True if the client was healthy and had caught up with the cluster's newest block when it was observed.</summary>
    public bool IsLevel { get; init; }
}

/// <summary>What running a command in a pod revealed about the node's kubelet.</summary>
internal enum KubeletReachability
{
    /// <summary>No command was sent, or it failed for a reason that may be unrelated to the kubelet.</summary>
    None,

    Answered,

    /// <summary>
    /// The connection to the kubelet broke, for example because of its certificate. The kubelet may still be in contact with the API
    /// server.
    /// </summary>
    HungUp,

    /// <summary>The command has timed out, or the API server could not connect to the kubelet.</summary>
    Missed,
}

/// <summary>The progress of the Solana cluster and of one vote account, as one validator reports it.</summary>
/// <param name="Slot">The newest slot that the validator has replayed.</param>
/// <param name="Newest">The newest slot for which the validator has received a shred.</param>
/// <param name="Final">The newest finalized slot.</param>
internal sealed record VoteProgress(long Slot, long Newest, long Final, long LastVote, bool HasStake)
{
    public long SlotsSinceVote => Slot - LastVote;
}

/// <summary>
/// A one-line file in the ledger folder that decides whether the pod is the holder, that is, whether it starts with the staked identity. It
/// is stored next to the vote history that it applies to, so neither a reboot nor an etcd restore changes it.
/// </summary>
/// <param name="Term">A counter that increases with each switch of the staked identity.</param>
/// <param name="Text">The whole line. A step of a switch runs on the node only if the file still has this line.</param>
internal sealed record HolderRecord(string State, long Term, string Text)
{
    public const string Holder = "holder";

    /// <summary>The state of a member that gave up the staked identity and keeps its vote history from that moment.</summary>
    public const string Released = "released";

    /// <summary>
    /// The state of a member that has not had the staked identity since the switch with this record's <see cref="Term"/>.
    /// </summary>
    public const string Spare = "spare";

    /// <summary>
    /// True if the node was the holder when 'validator empty' deleted its ledger. The node starts without the staked identity. Its vote
    /// history is not used again, because the next ledger may be that of another Solana cluster.
    /// </summary>
    public bool IsEmptiedHolder => State == Released && Text.EndsWith(" emptied", StringComparison.Ordinal);

    /// <summary>
    /// Creates a record. The random suffix makes each line unique, so that a delayed step of a killed run detects the change.
    /// </summary>
    public static HolderRecord Create(string state, long term, string random) =>
        new(state, term, string.Create(CultureInfo.InvariantCulture, $"{state} {term} {random}"));

    /// <returns>Null for an empty line. A damaged line counts as a spare's record, as it does in the pod.</returns>
    public static HolderRecord? Parse(string text) =>
        text.Length == 0 ? null
        : text.Split(' ') is [var state, var digits, ..] && TryTerm(digits) is { } term ? new(state, term, text)
        : new(Spare, 0, text);

    /// <returns>The highest switch counter in the records; 0 if no member has held the staked identity.</returns>
    public static long FindNewestTerm(IEnumerable<HolderRecord?> records) =>
        records.Where(record => record?.State != Spare).Max(record => record?.Term) ?? 0;

    /// <summary>
    /// Parses a term (switch counter); null if it is invalid. The limit of 15 digits lets every shell compare and increment the number.
    /// </summary>
    public static long? TryTerm(string? text) =>
        text is { Length: <= 15 } && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var term) ? term : null;
}
