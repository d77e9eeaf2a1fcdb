using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Core.Journal;

/// <summary>Reads what earlier runs recorded. A line that was cut off by a crash is left out and counted, never an error.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class JournalReader
{
    /// <summary>A file in the folder of a change that took no lock, such as an emergency switch.</summary>
    internal const string UnlockedMark = "unlocked";

    /// <summary>This file is in the folder of a daemon's attempt at a failover.</summary>
    internal const string FailoverMark = "failover";

    /// <summary>A file in the folder of a daemon's run that was copied from the cluster.</summary>
    internal const string DaemonMark = "from-daemon";

    /// <summary>A run writes this file when it has succeeded.</summary>
    internal const string ReportFile = "report.json";

    /// <summary>Larger than what clocks and virtual time differ by, and smaller than what a wrong year makes.</summary>
    private static readonly TimeSpan s_clockError = TimeSpan.FromDays(1);

    /// <summary>Folders of all runs, oldest first.</summary>
    /// <param name="now">
    /// Runs that began later had a wrong clock, and would hide all others until that day comes. They count only when there are no others.
    /// </param>
    public static IReadOnlyList<string> Runs(StateFolder folder, DateTimeOffset? now = null)
    {
        var runs = RunFolders(folder);
        var begun = runs.Where(run => now is null || run.Started <= now + s_clockError).ToList();
        return [.. (begun.Count > 0 ? begun : runs).Select(run => run.Path)];
    }

    /// <summary>The runs that a later one may continue: a change that took no lock does not come between them.</summary>
    internal static IEnumerable<string> LockedRuns(StateFolder folder, DateTimeOffset now) =>
        Runs(folder, now).Where(run => !File.Exists(Path.Combine(run, UnlockedMark)));

    internal static string? FindLastLockedRun(StateFolder folder, DateTimeOffset now) => LockedRuns(folder, now).LastOrDefault();

    /// <summary>The targets on which the last run had an effect within <paramref name="recent"/>, unless it has succeeded.</summary>
    /// <param name="own">The folder of the run that asks.</param>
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

    /// <summary>The runs' folders, the oldest first. Foreign entries are ignored.</summary>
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

    /// <summary>Whether the run had, or was about to have, an effect in this phase.</summary>
    public static bool HasEffect(string runFolder, string phase) => Effects(runFolder).Any(effect => effect.Phase == phase);

    /// <summary>All effects that the run had or was about to have.</summary>
    public static IReadOnlyList<JournalLine> Effects(string runFolder) =>
        [.. Lines(runFolder).Where(line => line.Kind == JournalLineKind.Intend)];

    /// <summary>Nodes whose installation the run began.</summary>
    internal static IEnumerable<string> Installed(string runFolder) =>
        ReadActions(runFolder).Where(action => $"{action["cost"]}" == "install").Select(action => $"{action["target"]}");

    /// <summary>True if the run began an action that creates the target.</summary>
    internal static bool HasCreated(string runFolder, string target) =>
        ReadActions(runFolder).Any(action => $"{action["kind"]}" == "create" && $"{action["target"]}" == target);

    /// <summary>Reads the actions that the run began. Its events carry the action in every journal format.</summary>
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
