using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Journal;
using Slipway.Core.Planning;

namespace Slipway.Core.Tests.Engine.Journal;

public sealed class OldRunsTests : IDisposable
{
    private readonly StateFolder _folder = new(Directory.CreateTempSubdirectory("slipway-runs-").FullName);

    private readonly FakeTimeProvider _clock = new(TimeProvider.System.GetUtcNow());

    public void Dispose() => Directory.Delete(_folder.Path, recursive: true);

    [Fact]
    public void The_newest_runs_are_kept_and_the_one_that_bootstrapped_etcd_and_what_is_no_run()
    {
        var bootstrap = Run(PhaseIds.Bootstrap);
        var second = Run(PhaseIds.Workers);
        var own = Directory.CreateDirectory(Path.Combine(_folder.Runs, "0-notes")).FullName;
        for (var run = 0; run < OldRuns.Kept - 1; run++)
        {
            Run(PhaseIds.Workers);
        }

        Assert.True(Directory.Exists(second));
        Run(PhaseIds.Workers);

        Assert.False(Directory.Exists(second));
        Assert.True(Directory.Exists(bootstrap));
        Assert.True(Directory.Exists(own));
        Assert.Equal(OldRuns.Kept + 2, Directory.GetDirectories(_folder.Runs).Length);
    }

    [Fact]
    public void What_a_rollback_needs_is_kept_for_the_newest_runs_and_for_a_month()
    {
        var runs = Enumerable.Range(0, OldRuns.Undoable + 1).Select(_ => Run(PhaseIds.Workers)).ToList();
        Assert.Equal(runs, JournalReader.Runs(_folder));
        Assert.Equal(runs.Skip(1), runs.Where(HasFormer));

        _clock.Advance(OldRuns.UndoableFor);
        var last = Run(PhaseIds.Workers);
        Assert.DoesNotContain(runs, HasFormer);
        Assert.True(HasFormer(last));
        Assert.All(runs, run => Assert.True(File.Exists(Path.Combine(run, FileJournal.FileName))));

        static bool HasFormer(string run) => Directory.Exists(Path.Combine(run, FileJournal.FormerFolder));
    }

    [Fact]
    public void Attempts_at_a_failover_push_out_only_each_other()
    {
        var up = Run(PhaseIds.Workers);
        var attempts = Enumerable.Range(0, OldRuns.Kept + 2).Select(_ => Attempt()).ToList();

        Assert.True(Directory.Exists(Path.Combine(up, FileJournal.FormerFolder)));
        Assert.False(Directory.Exists(attempts[0]));

        string Attempt()
        {
            using var journal = FileJournal.Start(_folder, _clock);
            journal.Keep(JournalReader.FailoverMark, "");
            return journal.Folder;
        }
    }

    private string Run(string phase)
    {
        using var journal = FileJournal.Start(_folder, _clock);
        journal.Keep($"{FileJournal.FormerFolder}/release.json", "{}");
        journal.Done(journal.Intend(phase, "target", "text"));
        return journal.Folder;
    }
}
