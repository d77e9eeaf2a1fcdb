using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Core.Journal;

/// <summary>Reads the journals of earlier runs. A line that a crash truncated is skipped and counted, and never causes an error.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class JournalReader
{
    /// <summary>The marker file in the directory of a run that took no lock, such as an emergency switch.</summary>
    internal const string UnlockedMark = "unlocked";

    /// <summary>The marker file in the directory of a run of 'slipway policy audit'.</summary>
    internal const string AuditMark = "audit-switch";

    /// <summary>The marker file in the directory of a failover attempt by the daemon.</summary>
    internal const string FailoverMark = "failover";

    /// <summary>The marker file in the directory of a daemon's run that was copied from the cluster.</summary>
    internal const string DaemonMark = "from-daemon";

    /// <summary>A run writes this file when it has succeeded.</summary>
    internal const string ReportFile = "report.json";

    /// <summary>
    /// The tolerance for run start times in the future. It covers clock skew and simulated time, but not a clock with the wrong year.
    /// </summary>
    private static readonly TimeSpan s_clockError = TimeSpan.FromDays(1);

    /// <summary>Folders of all runs, oldest first.</summary>
    /// <param name="now">
    /// The current time. Runs that started later had a wrong clock and would always sort as the newest, so they are returned only if there
    /// are no others.
    /// </param>
    public static IReadOnlyList<string> Runs(StateFolder folder, DateTimeOffset? now = null)
    {
        var runs = RunFolders(folder);
        var begun = runs.Where(run => now is null || run.Started <= now + s_clockError).ToList();
        return [.. (begun.Count > 0 ? begun : runs).Select(run => run.Path)];
    }

    /// <summary>Returns the runs that a later run may resume. Runs that did not take the state directory's lock are excluded.</summary>
    internal static IEnumerable<string> LockedRuns(StateFolder folder, DateTimeOffset now) =>
        Runs(folder, now).Where(run => !File.Exists(Path.Combine(run, UnlockedMark)));

    /// <summary>True if 'slipway policy audit' was started between the start of the run and now.</summary>
    internal static bool HasLaterAuditSwitch(StateFolder folder, string runFolder, DateTimeOffset now) =>
        RunFolders(folder)
            .SkipWhile(run => run.Path != runFolder)
            .Any(run => run.Started <= now && File.Exists(Path.Combine(run.Path, AuditMark)));

    internal static string? FindLastLockedRun(StateFolder folder, DateTimeOffset now) => LockedRuns(folder, now).LastOrDefault();

    /// <summary>
    /// Returns the targets that the last run began to change within <paramref name="recent"/>. Empty if that run succeeded.
    /// </summary>
    /// <param name="own">The directory of the calling run, which is ignored.</param>
    internal static IReadOnlySet<string> FindTargetsInProgress(StateFolder folder, string own, DateTimeOffset now, TimeSpan recent) =>
        LockedRuns(folder, now).LastOrDefault(run => run != own) is { } last && !File.Exists(Path.Combine(last, ReportFile))
            ? Effects(last).Where(effect => now - effect.Time < recent).Select(effect => effect.Target).OfType<string>().ToHashSet()
            : [];

    internal static bool IsFailover(string run) => File.Exists(Path.Combine(run, FailoverMark));

    /// <summary>The newest run's record, or null when there was none.</summary>
    /// <param name="now">As for <see cref="Runs"/>.</param>
    public static RunRecord? Last(StateFolder folder, DateTimeOffset? now = null) =>
        Runs(folder, now) is [.., var newest] ? Read(newest) : null;

    /// <summary>The record of the newest run of 'up', or null when there was none.</summary>
    /// <param name="now">As for <see cref="Runs"/>.</param>
    public static RunRecord? LastUp(StateFolder folder, DateTimeOffset now) =>
        Runs(folder, now).Reverse().Select(Read).FirstOrDefault(run => run.IsUp);

    /// <summary>Returns the runs' directories, oldest first. Entries that are not named like a run are ignored.</summary>
    internal static IReadOnlyList<(string Path, DateTimeOffset Started)> RunFolders(StateFolder folder) =>
        Directory.Exists(folder.Runs)
            ?
            [
                .. Directory
                    .EnumerateDirectories(folder.Runs)
                    .Order(StringComparer.Ordinal)
                    .Select(path => (path, FileJournal.StartOf(path)))
                    .Where(run => run.Item2 is not null)
                    .Select(run => (run.path, run.Item2!.Value)),
            ]
            : [];

    public static RunRecord Read(string runFolder)
    {
        var path = Path.Combine(runFolder, FileJournal.FileName);
        var open = new Dictionary<int, JournalLine>();
        var damaged = 0;
        var effects = 0;
        var finished = false;
        var succeeded = false;
        var isUp = false;
        (DateTimeOffset First, DateTimeOffset Last)? times = null;
        foreach (var text in File.Exists(path) ? File.ReadLines(path) : [])
        {
            if (TryRead(text) is not { } line)
            {
                damaged++;
                continue;
            }

            times = (times?.First ?? line.Time, line.Time);
            switch (line.Kind)
            {
                case JournalLineKind.Intend:
                    open[line.Effect] = line;
                    effects++;
                    break;
                case JournalLineKind.Done or JournalLineKind.Failed:
                    open.Remove(line.Effect);
                    break;
                default:
                    isUp |= line.Text == Reporting.JournalReporter.Up;
                    if (line.Text == Reporting.JournalReporter.Finished)
                    {
                        finished = true;
                        succeeded =
                            line.Payload is JsonElement { ValueKind: JsonValueKind.Object } payload
                            && payload.TryGetProperty("succeeded", out var answer)
                            && answer.ValueKind == JsonValueKind.True;
                    }

                    break;
            }
        }

        return new RunRecord(runFolder, effects, [.. open.Values], finished, damaged)
        {
            Succeeded = succeeded,
            IsUp = isUp,
            Times = times,
        };
    }

    /// <summary>True if the run started an effect in this phase, whether or not the effect completed.</summary>
    public static bool HasEffect(string runFolder, string phase) => Effects(runFolder).Any(effect => effect.Phase == phase);

    /// <summary>Returns all effects that the run started, whether or not they completed.</summary>
    public static IReadOnlyList<JournalLine> Effects(string runFolder) =>
        [.. Lines(runFolder).Where(line => line.Kind == JournalLineKind.Intend)];

    /// <summary>Nodes whose installation the run began.</summary>
    internal static IEnumerable<string> Installed(string runFolder) =>
        ReadActions(runFolder).Where(action => $"{action["cost"]}" == "install").Select(action => $"{action["target"]}");

    /// <summary>True if the run began an action that creates the target.</summary>
    internal static bool HasCreated(string runFolder, string target) =>
        ReadActions(runFolder).Any(action => $"{action["kind"]}" == "create" && $"{action["target"]}" == target);

    /// <summary>
    /// Reads the actions that the run started from its journaled events. Events are the only lines that include the action in the journals
    /// of every Slipway release.
    /// </summary>
    private static IEnumerable<JsonObject> ReadActions(string runFolder) =>
        Lines(runFolder)
            .Select(line =>
                line.Payload is JsonElement { ValueKind: JsonValueKind.Object } payload ? JsonObject.Create(payload)!["action"] : null
            )
            .OfType<JsonObject>();

    private static IEnumerable<JournalLine> Lines(string runFolder)
    {
        var path = Path.Combine(runFolder, FileJournal.FileName);
        return File.Exists(path) ? File.ReadLines(path).Select(TryRead).OfType<JournalLine>() : [];
    }

    internal static JournalLine? TryRead(string text)
    {
        try
        {
            return JsonSerializer.Deserialize(text, StateJson.Default.JournalLine);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
