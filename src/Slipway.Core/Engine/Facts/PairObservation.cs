using System.Globalization;
using System.Text.Json.Nodes;

namespace Slipway.Core.Observing;

/// <summary>One validator of the spec as it runs: its pod on each node, and which of them has the staked identity.</summary>
/// <param name="VoteAccount">Null for a validator that does not vote; nobody is asked for an identity then.</param>
/// <param name="Members">Also those on nodes that the spec does not name any more.</param>
internal sealed record PairObservation(string Name, string Namespace, string? VoteAccount, IReadOnlyList<PairMember> Members)
{
    /// <summary>
    /// From the validator's ConfigMap: records of earlier terms are revoked. 0 when it has none: see <see cref="HasHadHolder"/>.
    /// </summary>
    public long Term { get; init; }

    /// <summary>The identity that is to have a holder, as <see cref="FindIdentity"/> tells it; null when no member told it.</summary>
    public string? Identity { get; init; }

    /// <summary>The identity that the vote account names; null when no member told it.</summary>
    public string? AccountIdentity { get; init; }

    /// <summary>The identity of the last holder, from the ConfigMap; null before a switch has noted it.</summary>
    public string? LastIdentity { get; init; }

    public bool HasSecret { get; init; }

    /// <summary>Set when its Secret lacks the identity's file. It is read only for a plan, and only while nobody votes.</summary>
    public Advice? MissingIdentity { get; init; }

    /// <summary>The Service that has the name of its RPC's, or null. It is read only for a plan: a switch does not need it.</summary>
    public JsonObject? Service { get; init; }

    /// <summary>
    /// The ConfigMap may be lost or restored, so the records count too. A spare's does not: it is written before a switch.
    /// </summary>
    public long NewestTerm => Math.Max(Term, HolderRecord.FindNewestTerm(Members.Select(member => member.Record ?? member.DiskRecord)));

    public bool HasHadHolder => NewestTerm > 0;

    /// <summary>There is no term, and the disk that could not be read may have a newer one than the others.</summary>
    public bool IsTermUnknown => Term == 0 && Members.Any(member => member.IsUnread);

    /// <summary>The members that have started with the identity, or would. The newest term comes first.</summary>
    public IReadOnlyList<PairMember> Claimants =>
        [
            .. Members
                .Where(member =>
                    member.Record?.State == HolderRecord.Holder
                    || (member.DiskRecord?.State == HolderRecord.Holder && TermOf(member) >= Term)
                )
                .OrderByDescending(TermOf),
        ];

    /// <summary>Of two holders, the one with the older term. They end each other in turns, so mostly only the records show both.</summary>
    public PairMember? Rival => Claimants is [_, .., var oldest] ? oldest : null;

    /// <summary>
    /// The member that runs with the staked identity now, whatever its record says, unless it is the <see cref="Rival"/>.
    /// </summary>
    public PairMember? Voter => Members.Where(member => IsStaked(member) && member != Rival).ToList() is [var only] ? only : null;

    /// <summary>The member that would start with the staked identity, once the ConfigMap has its term.</summary>
    public PairMember? Recorded
    {
        get
        {
            if (Claimants is not [var newest, ..] || TermOf(newest) < NewestTerm)
            {
                return null;
            }

            // An unread disk may have a newer term, so the record then counts only if its member runs with the identity.
            return IsTermUnknown && !IsStaked(newest) ? null : newest;
        }
    }

    /// <summary>True if the identity has had a holder, and now has no <see cref="Voter"/>.</summary>
    public bool HasLostHolder => Voter is null && HasHadHolder;

    /// <summary>A member is stopped, and no other one is the holder or may be.</summary>
    public bool IsStoppedOnPurpose =>
        Members.Any(member => member.IsStopped)
        && Members.All(member => member.IsStopped || (member.Problem is null && member != Voter && member != Recorded));

    /// <summary>Every member answers, and none runs with the staked identity.</summary>
    public bool IsSeenVacant => Identity is not null && Members.All(member => member.Identity is not null && !IsStaked(member));

    public bool IsStaked(PairMember member) => Identity is not null && member.Identity == Identity;

    /// <summary>
    /// Tells the staked identity. After 'solana vote-update-validator' the vote account names the new one at once, but the old one votes to
    /// the end of the next epoch. So the old one counts for as long as a holder runs with it, or a Secret has it.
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

        // The Secret may have changed since the client read it, so any key counts that the member has not made for itself.
        static bool RunsWithKeyFromSecret(PairMember member) =>
            member is { Record.State: HolderRecord.Holder or HolderRecord.Released, Identity: { } key }
            && (key == member.SecretKey || (member.UnstakedKey is not null && key != member.UnstakedKey));
    }

    /// <summary>Tells the identity that a member would take: during a change it is the new one as soon as its Secret has that.</summary>
    public string? IdentityFor(PairMember member) => member.SecretKey is { } key && key == AccountIdentity ? key : Identity;

    /// <summary>This member was the last holder when its disks were emptied.</summary>
    public PairMember? EmptiedHolder =>
        Members.FirstOrDefault(member => member.Record is { IsEmptiedHolder: true } record && record.Term >= Term);

    public PairMember? On(string node) => Members.FirstOrDefault(member => member.Node == node);

    public static long TermOf(PairMember member) => (member.Record ?? member.DiskRecord)?.Term ?? 0;
}

/// <param name="PodObject">Null while there is none.</param>
internal sealed record PairMember(string Node, Manifest SetObject, JsonNode? PodObject)
{
    /// <summary>'validator stop' has stopped it. Its disk may still record it as the holder.</summary>
    public bool IsStopped { get; init; }

    /// <summary>Why its container could not be asked; null when it was.</summary>
    public string? Problem { get; init; }

    /// <summary>The question to its container ran into its deadline.</summary>
    public bool HasTimedOut { get; init; }

    public KubeletSign Kubelet { get; init; }

    /// <summary>Why its pod cannot be counted on to start or to end; null when it can.</summary>
    public string? Loss { get; init; }

    /// <summary>No command in its pod has come to an end, so only the votes can show whether its client works.</summary>
    public bool IsOutOfSight => Problem is not null && (Kubelet != KubeletSign.Answered || HasTimedOut);

    public bool IsUnread => Problem is not null && DiskRecord is null;

    /// <summary>
    /// True if its node cannot be relied on to start or terminate the pod; <see cref="Loss"/> says why. In contrast,
    /// <see cref="IsOutOfSight"/> only says that a command in the pod did not complete.
    /// </summary>
    public bool IsOutOfReach => Loss is not null;

    /// <summary>
    /// Its record as Talos has read it. That is tried when its container does not run and another member claims the identity.
    /// </summary>
    public HolderRecord? DiskRecord { get; init; }

    /// <summary>Null when its disk has none, and when the container could not be asked.</summary>
    public HolderRecord? Record { get; init; }

    /// <summary>The one that it runs with; null while its RPC does not answer.</summary>
    public string? Identity { get; init; }

    /// <summary>The public key of identity.json, as its pod sees the Secret now; null when it is not known.</summary>
    public string? SecretKey { get; init; }

    /// <summary>The public key that it has made for itself; null when it is not known.</summary>
    public string? UnstakedKey { get; init; }

    /// <summary>The identity that the vote account names, as its client sees it.</summary>
    public string? AccountIdentity { get; init; }

    public VoteProgress? Votes { get; init; }

    public bool IsHealthy { get; init; }

    /// <summary>The age of the newest block that its client has replayed; null if unknown.</summary>
    public TimeSpan? BlockAge { get; init; }

    /// <summary>At this look its client was healthy, and at the cluster's newest block.</summary>
    public bool IsLevel { get; init; }
}

/// <summary>What a command in a pod has shown of the node's kubelet.</summary>
internal enum KubeletSign
{
    /// <summary>No command was sent, or it has failed for a reason that may lie elsewhere.</summary>
    None,

    Answered,

    /// <summary>The connection to the kubelet has broken, for example for its certificate. It may well hear Kubernetes.</summary>
    HungUp,

    /// <summary>The command has timed out, or the API server could not connect to the kubelet.</summary>
    Missed,
}

/// <summary>How far the cluster and one vote account are, as a validator sees them.</summary>
/// <param name="Slot">The newest that it has replayed.</param>
/// <param name="Newest">The newest of which it has a shred.</param>
/// <param name="Final">The newest that is final.</param>
internal sealed record VoteProgress(long Slot, long Newest, long Final, long LastVote, bool HasStake)
{
    public long SlotsSinceVote => Slot - LastVote;
}

/// <summary>
/// One line in a file of the ledger folder, which decides whether the pod starts with the staked identity. It lies beside the vote history
/// that it vouches for, so neither a reboot nor a restore of etcd changes it.
/// </summary>
/// <param name="Term">Grows with each switch.</param>
/// <param name="Text">The whole line. A step on the node is carried out only if the line is still this one.</param>
internal sealed record HolderRecord(string State, long Term, string Text)
{
    public const string Holder = "holder";

    /// <summary>Has let go in this term, and keeps the vote history as it was then.</summary>
    public const string Released = "released";

    /// <summary>Has not had the identity in this term.</summary>
    public const string Spare = "spare";

    /// <summary>
    /// The node was the holder when 'validator empty' deleted its ledger. It starts without the identity, and its vote history is not used
    /// again, because the next ledger may be that of another Solana cluster.
    /// </summary>
    public bool IsEmptiedHolder => State == Released && Text.EndsWith(" emptied", StringComparison.Ordinal);

    /// <summary>The random end makes each line new, so that a late step of a run that was killed finds it changed.</summary>
    public static HolderRecord Create(string state, long term, string random) =>
        new(state, term, string.Create(CultureInfo.InvariantCulture, $"{state} {term} {random}"));

    /// <returns>Null for an empty line. A damaged one is a spare's, as it is to the pod.</returns>
    public static HolderRecord? Parse(string text) =>
        text.Length == 0 ? null
        : text.Split(' ') is [var state, var digits, ..] && TryTerm(digits) is { } term ? new(state, term, text)
        : new(Spare, 0, text);

    /// <returns>0 when none of them has had the identity.</returns>
    public static long FindNewestTerm(IEnumerable<HolderRecord?> records) =>
        records.Where(record => record?.State != Spare).Max(record => record?.Term) ?? 0;

    /// <summary>At most 15 digits, so that every shell can compare it and the next one.</summary>
    public static long? TryTerm(string? text) =>
        text is { Length: <= 15 } && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var term) ? term : null;
}
