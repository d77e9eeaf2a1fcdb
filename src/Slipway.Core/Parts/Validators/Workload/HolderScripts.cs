namespace Slipway.Core.Validators;

/// <summary>
/// The scripts that read and write a <see cref="HolderRecord"/> in a validator's container. The client prevents neither two holders nor
/// a stale vote history, so these are all that does.
/// </summary>
internal static class HolderScripts
{
    /// <summary>In the place of the identity's file: without <see cref="Choose"/> the validator does not start.</summary>
    public const string Identity = "--identity=@IDENTITY@";

    public const string StakedKey = $"{AgaveArguments.KeysFolder}/identity.json";

    /// <summary>Where the validator's ConfigMap is mounted.</summary>
    public const string TermFolder = "/holder";

    public const string TermKey = "term";

    /// <summary><see cref="KeyOf"/> follows.</summary>
    public const string RecordFile = "slipway-holder-";

    /// <summary>The name under which the steps run.</summary>
    public const string Name = "slipway-holder";

    /// <summary>Stands for a record that is not there.</summary>
    public const string NoRecord = "-";

    /// <summary>A step ends with this code when it has changed neither record nor identity, and may succeed later (EX_TEMPFAIL).</summary>
    public const int Postponed = 75;

    public const string Revoked = "revoked\n";

    /// <summary>
    /// Goes before <see cref="ValidatorScripts.Start"/>, and has its arguments and the variable <c>key</c>. A holder whose term was
    /// revoked, while its machine was off, becomes a spare for good. Without a term a holder waits.
    /// </summary>
    public static string Choose { get; } = ScriptFiles.Read("choose.sh");

    /// <summary>
    /// This script is for <c>bash -c</c>. Its arguments are a step, the ledger's folder, the key of the record and the RPC's port, then
    /// the staked identity, the record that it expects, the new one, and perhaps a
    /// <see cref="SlotWindow"/>. Files travel as lines of a name and base64.
    /// <list type="bullet">
    /// <item><c>record</c> writes the record of a client that has the identity, and <c>spare</c> that of one that does not.</item>
    /// <item><c>prepare</c> is <c>spare</c> for a client that shows that it could take the identity.</item>
    /// <item><c>release</c> lets go, and prints the vote history once it has not changed for more than a slot.</item>
    /// <item><c>take</c> reads the vote history up to the line <c>end</c>. Without one it waives the client's demand for it.</item>
    /// </list>
    /// The record is on the disk before the identity changes, so a pod that restarts at any moment agrees with it.
    /// </summary>
    public static string Step { get; } = ScriptFiles.Read("step.sh");

    /// <summary>One look at a member. It changes nothing.</summary>
    public static string Show { get; } = ScriptFiles.Read("show.sh");

    /// <summary>Kills a client, and prints <see cref="Revoked"/> if it has also made its record that of a spare.</summary>
    public static string Kill { get; } = ScriptFiles.Read("kill.sh");

    /// <summary>Neither a copy of the ledger on another node nor a disk of another validator vouches for anything.</summary>
    public static string KeyOf(string node, string voteAccount) => $"{node}-{voteAccount}";

    /// <summary>The ConfigMap has the identity of the last holder under this key.</summary>
    public static string IdentityKeyOf(string? voteAccount) => $"identity-{voteAccount}";

    /// <summary>The files in which Alpenglow and TowerBFT keep what an identity has voted for.</summary>
    public static bool IsVoteHistory(string name, string identity) =>
        name == $"vote_history-{identity}.bin" || name == $"tower-1_9-{identity}.bin";
}
