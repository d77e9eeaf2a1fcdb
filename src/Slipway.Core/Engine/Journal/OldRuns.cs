using Slipway.Core.Planning;

namespace Slipway.Core.Journal;

/// <summary>
/// Removes the records of runs that nobody will ask for any more: a cluster that is looked after daily would fill the disk with them.
/// </summary>
internal static class OldRuns
{
    public const int Kept = 100;

    /// <summary>Runs that 'slipway rollback' can undo.</summary>
    public const int Undoable = 20;

    /// <summary>Retention of the files for 'slipway rollback': they hold keys, and nobody rolls back further than this.</summary>
    public static readonly TimeSpan UndoableFor = TimeSpan.FromDays(30);

    /// <summary>Keeps the newest, and however old it is the one that tells how etcd was bootstrapped.</summary>
    public static void Remove(StateFolder folder, DateTimeOffset now)
    {
        var runs = JournalReader.RunFolders(folder);
        foreach (var (run, _) in runs.SkipLast(Kept))
        {
            Try(() =>
            {
                if (!JournalReader.HasEffect(run, PhaseIds.Bootstrap))
                {
                    Directory.Delete(run, recursive: true);
                }
            });
        }

        var undoable = runs.TakeLast(Undoable).Where(run => now - run.Started < UndoableFor);
        foreach (
            var former in runs.Except(undoable).Select(run => Path.Combine(run.Path, FileJournal.FormerFolder)).Where(Directory.Exists)
        )
        {
            Try(() => Directory.Delete(former, recursive: true));
        }
    }

    /// <summary>Files that stay take some room, and are no reason against a run.</summary>
    private static void Try(Action delete)
    {
        try
        {
            delete();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The next run tries again.
        }
    }
}
