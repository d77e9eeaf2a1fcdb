namespace Slipway.Core.Validators;

/// <summary>
/// The scripts that read and write a <see cref="HolderRecord"/> in a validator's container. They are the only protection against two
/// holders or a stale vote history, because the client prevents neither.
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

    /// <summary>The script name ($0) of the steps.</summary>
    public const string Name = "slipway-holder";

    /// <summary>The placeholder for a missing record.</summary>
    public const string NoRecord = "-";

    /// <summary>
    /// The exit code of a step that changed neither the record nor the identity, and may succeed on a retry (EX_TEMPFAIL).
    /// </summary>
    public const int Postponed = 75;

    public const string Revoked = "revoked\n";

    /// <summary>
    /// The script that chooses the identity at startup. It runs before <see cref="ValidatorScripts.Start"/>, with the same arguments and
    /// the variable <c>key</c>. A holder whose record was revoked while its machine was off permanently becomes a spare. A holder waits
    /// while the ConfigMap that would revoke its record is unavailable.
    /// </summary>
    public static string Choose { get; } = ScriptFiles.Read("choose.sh");

    /// <summary>
    /// The script for one step of a switch, which runs with <c>bash -c</c>. Its arguments are the step, the ledger's folder, the record's
    /// key, the RPC port, the staked identity, the expected record, the new record and an optional <see cref="SlotWindow"/>. Each file is
    /// transferred as one line with its name and its content in base64.
    /// <list type="bullet">
    /// <item><c>record</c> writes the record of a client that has the identity, and <c>spare</c> the record of a client without it.</item>
    /// <item><c>prepare</c> does the same as <c>spare</c>, and checks that the client could take the identity.</item>
    /// <item><c>release</c> gives up the identity, and prints the vote history once it has not changed for more than a slot.</item>
    /// <item><c>take</c> reads the vote history up to the line <c>end</c>. If there is none, the client is told not to require one.</item>
    /// </list>
    /// The record is written to disk before the identity changes, so a pod that restarts at any moment agrees with the record.
    /// </summary>
    public static string Step { get; } = ScriptFiles.Read("step.sh");

    /// <summary>The script that prints a member's state. It changes nothing.</summary>
    public static string Show { get; } = ScriptFiles.Read("show.sh");

    /// <summary>
    /// The script that kills a client. It prints <see cref="Revoked"/> if it also changed the holder record to a spare's.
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
