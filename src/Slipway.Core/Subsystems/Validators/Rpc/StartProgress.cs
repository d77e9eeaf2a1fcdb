using System.Globalization;
using static System.FormattableString;

namespace Slipway.Core.Validators;

/// <summary>The startup progress of a validator client (Agave: ValidatorStartProgress in core/src/validator.rs).</summary>
/// <param name="Stage">One of the constants of this type.</param>
/// <param name="Text">The text that completes a sentence starting with "it", such as "loads its snapshot".</param>
internal sealed record StartProgress(string Stage, string Text)
{
    public const string Download = "download",
        Load = "load",
        Replay = "replay",
        Supermajority = "supermajority",
        Running = "running";

    public const string ScriptName = "slipway-progress";

    private static readonly string s_script = ScriptFiles.Read("progress.sh");

    public static IReadOnlyList<string> Command(string ledger) => ["bash", "-c", s_script, ScriptName, ledger, ValidatorVolumes.Folder];

    /// <param name="output">The output of <see cref="Command"/>, such as <c>ProcessingLedger { slot: 5, max_slot: 9 }...</c>.</param>
    /// <returns>Null for a stage that Slipway does not know.</returns>
    public static StartProgress? Parse(string output)
    {
        var words = output.Split([' ', ',', '.', '\n'], StringSplitOptions.RemoveEmptyEntries);
        return (words.FirstOrDefault(), Find("slot:")) switch
        {
            ("SearchingForRpcService", _) => new(Download, "looks for a node that has a snapshot"),
            ("DownloadingSnapshot", { } slot) => new(Download, $"downloads the snapshot of slot {slot}{DescribeSize(Find("bytes:"))}"),
            ("Initializing" or "StartingServices", _) => new(Load, "sets up its services"),
            ("CleaningBlockStore" or "CleaningAccounts", _) => new(Load, "removes old data"),
            ("LoadingLedger", _) => new(Load, "loads its snapshot"),
            ("ProcessingLedger", { } slot) when Find("max_slot:") is { } last => new(
                Replay,
                $"replays its ledger at slot {slot}, with {Math.Max(0, last - slot)} slots to go"
            ),
            ("WaitingForSupermajority", { } slot) when Find("gossip_stake_percent:") is { } percent => new(
                Supermajority,
                $"waits for a supermajority at slot {slot}, and sees {percent}% of the stake; 80% is needed"
            ),
            ("Running", _) => new(Running, "has received no shreds yet"),
            _ => null,
        };

        long? Find(string field) =>
            long.TryParse(words.SkipWhile(word => word != field).ElementAtOrDefault(1), CultureInfo.InvariantCulture, out var number)
                ? number
                : null;
    }

    private static string DescribeSize(long? bytes) => bytes is null ? "" : Invariant($", and has {bytes / 1e9:0.0} GB so far");
}
