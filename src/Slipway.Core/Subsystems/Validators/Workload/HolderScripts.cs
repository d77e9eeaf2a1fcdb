namespace Slipway.Core.Validators;

/// <summary>
/// The scripts that read and write a <see cref="HolderRecord"/> in a validator's container. The record says whether the pod is the holder,
/// which votes with the staked identity, or a spare. Only these scripts prevent two pods from holding the identity at once, or a pod from
/// voting with an outdated vote history: the validator client checks for neither.
/// </summary>
internal static class HolderScripts
{
    /// <summary>A placeholder for the identity file. The validator starts only if <see cref="Choose"/> replaces it.</summary>
    public const string Identity = "--identity=@IDENTITY@";

    public const string StakedKey = $"{AgaveArguments.KeysFolder}/identity.json";

    /// <summary>Where the validator's ConfigMap is mounted.</summary>
    public const string TermFolder = "/holder";

    public const string TermKey = "term";

    /// <summary>The prefix of the holder record's file name. The rest of the name comes from <see cref="KeyOf"/>.</summary>
    public const string RecordFile = "slipway-holder-";

    /// <summary>The name that <c>bash -c</c> receives as <c>$0</c>, before the script's own arguments.</summary>
    public const string Name = "slipway-holder";

    /// <summary>The placeholder for a missing record.</summary>
    public const string NoRecord = "-";

    /// <summary>
    /// The exit code of a step that changed neither the record nor the identity, and may succeed on a retry (EX_TEMPFAIL).
    /// </summary>
    public const int Postponed = 75;

    public const string Revoked = "revoked\n";

    /// <summary>
    /// The script that chooses the staked or the unstaked identity at startup. It runs before <see cref="ValidatorScripts.Start"/>, with
    /// the same arguments, and with the shell variable <c>key</c> set to the result of <see cref="KeyOf"/>. A holder record is revoked if
    /// its term (the switch counter) is lower than the term in the validator's ConfigMap, for example after a failover while the machine
    /// was off. The script then rewrites the record, so that later starts are also as a spare. If the ConfigMap is missing, a holder waits
    /// for it, because the script cannot tell whether the record is revoked.
    /// </summary>
    public static string Choose { get; } = ScriptFiles.Read("choose.sh");

    /// <summary>
    /// The script for one step of a switch, which runs with <c>bash -c</c>. Its arguments are the step, the ledger's folder, the record's
    /// key, the RPC port, the staked identity, the expected record, the new record and an optional <see cref="SlotWindow"/>. Each file is
    /// transferred as one line with its name and its content in base64.
    /// <list type="bullet">
    /// <item><c>record</c> writes the record of a client that has the identity, and <c>spare</c> the record of a client without it.</item>
    /// <item><c>prepare</c> does the same as <c>spare</c>, and checks that the client could take the identity.</item>
    /// <item><c>release</c> gives up the identity, and prints the vote history once two reads, 0.3 seconds apart, are equal. It waits
    /// because the client's voting thread changes identity asynchronously. If there is no vote history, it does not wait.</item>
    /// <item><c>take</c> reads the vote history up to the line <c>end</c>. If there is none, the client is told not to require one.</item>
    /// </list>
    /// The record is written to disk before the identity changes, so a pod that restarts at any moment agrees with the record.
    /// </summary>
    public static string Step { get; } = ScriptFiles.Read("step.sh");

    /// <summary>The script that prints a member's state. It changes nothing.</summary>
    public static string Show { get; } = ScriptFiles.Read("show.sh");

    /// <summary>
    /// The script that kills the validator client. It first tries to rewrite the holder record, so that the container restarts as a spare,
    /// and prints <see cref="Revoked"/> if that write succeeded.
    /// </summary>
    public static string Kill { get; } = ScriptFiles.Read("kill.sh");

    /// <summary>
    /// Returns the key of a holder record. It includes the node and the vote account, so that a record is not valid in a ledger copied to
    /// another node, or on another validator's disk.
    /// </summary>
    public static string KeyOf(string node, string voteAccount) => $"{node}-{voteAccount}";

    /// <summary>Returns the ConfigMap key that stores the identity of the last holder.</summary>
    public static string IdentityKeyOf(string? voteAccount) => $"identity-{voteAccount}";

    /// <summary>True for the files in which Alpenglow and TowerBFT store an identity's votes.</summary>
    public static bool IsVoteHistory(string name, string identity) =>
        name == $"vote_history-{identity}.bin" || name == $"tower-1_9-{identity}.bin";
}
