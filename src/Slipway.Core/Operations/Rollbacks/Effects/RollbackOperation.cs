using System.ComponentModel;
using System.Globalization;
using Slipway.Core.Filter;
using Slipway.Core.Journal;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Validators;

namespace Slipway.Core.Operating;

/// <summary>'slipway rollback'.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RollbackOperation
{
    /// <param name="name">The folder name of the run to undo; null for the last run that changed something.</param>
    public static Operation Create(string? name = null)
    {
        string? chosen = null;
        return async (readOnly, cancellationToken) =>
        {
            // Choose the run only once. When the command plans a second time, the last run would be this rollback itself.
            chosen ??= Find(readOnly.Folder, readOnly.Ports.Time.GetUtcNow(), name);
            return await ProposeAsync(readOnly, chosen, cancellationToken);
        };
    }

    /// <summary>Folders of the runs that can be undone, oldest first.</summary>
    public static IReadOnlyList<string> FindRuns(StateFolder folder, DateTimeOffset now) =>
        [.. JournalReader.Runs(folder, now).Where(Rollback.IsOffered)];

    private static async Task<Proposal> ProposeAsync(RunContext readOnly, string chosen, CancellationToken cancellationToken)
    {
        var run = Rollback.FindTarget(chosen);
        var rollback = await Rollback.PrepareAsync(readOnly, run, cancellationToken);
        var filterWarnings = FilterWarnings.FindWithoutUpgrade(rollback.Desired, readOnly.Facts.Snapshot());
        var changed = JournalReader
            .Effects(run)
            .Where(effect => effect.Phase == PhaseIds.ValidatorSettings)
            .Select(effect => effect.Target);
        var lasting = RestoredValidators.FindLeft(rollback.Desired, readOnly.Facts.Snapshot(), changed).ToList();
        string[] warnings = [.. rollback.Plan.Warnings, .. lasting.Select(change => $"cannot be undone: {change}")];
        return new Proposal(rollback.Plan with { Warnings = [.. warnings, .. filterWarnings] }, rollback.Phases)
        {
            Desired = rollback.Desired,
            Refusal =
                rollback.Plan.IsEmpty && lasting is [var first, ..]
                    ? new(FailureReason.Unsafe, $"run {Path.GetFileName(run)} cannot be undone") { Hint = first }
                    : null,
            Notes = [.. Describe(chosen, run)],
            Unchanged =
                warnings.Length > 0
                    ? "Nothing was undone: the changes above stay."
                    : "Nothing to undo: that run left no change that a rollback restores. 'slipway status' shows what else it left.",
        };
    }

    private static string Find(StateFolder folder, DateTimeOffset now, string? name)
    {
        var undoable = FindRuns(folder, now);
        if (name is null)
        {
            return undoable is [.., var last]
                ? last
                : throw new SlipwayException(FailureReason.NotFound, "no run can be undone")
                {
                    Expected = "a run of this machine or of the daemon that changed something, in the last 30 days",
                    Found = $"none in {folder.Runs}",
                };
        }

        return undoable.FirstOrDefault(run => Path.GetFileName(run) == name)
            ?? throw new BadInputException([
                Diagnostic.ForFile(
                    name,
                    "no run of this name can be undone",
                    undoable.Count == 0
                        ? "a run that changed something in the last 30 days"
                        : $"one of {string.Join(", ", undoable.Select(Path.GetFileName).TakeLast(5))}",
                    "'slipway rollback --list' shows them; for a node's previous system, run 'slipway rollback --boot NODE'"
                ),
            ]);
    }

    private static IEnumerable<string> Describe(string chosen, string run)
    {
        if (run != chosen)
        {
            yield return $"Rollback {Path.GetFileName(chosen)} did not finish and will be continued.";
        }

        var record = JournalReader.Read(run);
        var began = string.Create(CultureInfo.InvariantCulture, $"{record.Times?.First:yyyy-MM-dd HH:mm}Z");
        var noun = record.Effects == 1 ? "change" : "changes";
        yield return $"Undoing run {Path.GetFileName(run)}: began {began}, {record.Result}, {record.Effects} {noun}.";
        if (File.Exists(Path.Combine(run, JournalReader.DaemonMark)))
        {
            yield return "The daemon made that run.";
        }

        if (FormerFiles.FindContinued(run) is { } first)
        {
            yield return $"It continued run {first}, which is undone with it.";
        }
    }
}
