using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;

namespace Slipway.Core.Tests.Engine.Journal;

public sealed class FileJournalTests : IDisposable
{
    private readonly StateFolder _folder = new(Path.Combine(Path.GetTempPath(), "slipway-journal-" + Guid.NewGuid().ToString("N")));
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => Directory.Delete(_folder.Path, recursive: true);

    [Fact]
    public void What_was_intended_and_not_finished_is_told_to_the_next_run()
    {
        EffectId open;
        using (var journal = FileJournal.Start(_folder, _time))
        {
            journal.Done(journal.Intend("workers", "w1", "install"));
            open = journal.Intend("workers", "w2", "install");
            journal.Failed(journal.Intend("workers", "w3", "install"), "disk full");
        }

        var last = JournalReader.Last(_folder)!;

        Assert.Equal(3, last.Effects);
        Assert.Equal("w2", Assert.Single(last.Unfinished).Target);
        Assert.Equal(open.Number, last.Unfinished[0].Effect);
        Assert.False(last.Finished);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_run_that_ended_says_how(bool succeeded)
    {
        using (var journal = FileJournal.Start(_folder, _time))
        {
            new JournalReporter(journal).Report(new RunFinished(succeeded, 3, TimeSpan.FromMinutes(4)) { Time = _time.GetUtcNow() });
        }

        var last = JournalReader.Last(_folder)!;

        Assert.Equal((true, succeeded, (_time.GetUtcNow(), _time.GetUtcNow())), (last.Finished, last.Succeeded, last.Times!.Value));
    }

    [Fact]
    public void A_line_cut_off_at_any_byte_loses_only_itself()
    {
        string path;
        using (var journal = FileJournal.Start(_folder, _time))
        {
            journal.Done(journal.Intend("workers", "w1", "install"));
            journal.Intend("workers", "w2", "install");
            path = Path.Combine(journal.Folder, FileJournal.FileName);
        }

        var whole = File.ReadAllBytes(path);
        var lastLine = whole.AsSpan(..^1).LastIndexOf((byte)'\n') + 1;
        for (var cut = lastLine + 1; cut < whole.Length - 1; cut++)
        {
            File.WriteAllBytes(path, whole[..cut]);
            var last = JournalReader.Last(_folder)!;
            Assert.Equal((1, 1, 0), (last.Effects, last.DamagedLines, last.Unfinished.Count));
        }
    }

    [Fact]
    public void Every_run_has_a_folder_of_its_own_though_they_start_in_the_same_second()
    {
        using var first = FileJournal.Start(_folder, _time);
        using var second = FileJournal.Start(_folder, _time);
        second.Note("x", "y");

        Assert.NotEqual(first.Folder, second.Folder);
        Assert.Equal(second.Folder, JournalReader.Last(_folder)!.Folder);
    }

    [Fact]
    public void Neither_a_foreign_folder_nor_a_run_of_a_wrong_year_hides_the_last_run()
    {
        FileJournal.Start(_folder, new FakeTimeProvider(_time.GetUtcNow().AddYears(1))).Dispose();
        var early = JournalReader.Last(_folder, _time.GetUtcNow())!;
        using var last = FileJournal.Start(_folder, _time);
        Directory.CreateDirectory(Path.Combine(_folder.Runs, "notes"));

        Assert.Equal(last.Folder, JournalReader.Last(_folder, _time.GetUtcNow())!.Folder);
        Assert.NotEqual(last.Folder, early.Folder);
    }

    [Fact]
    public void A_change_that_must_not_wait_for_a_disk_is_made_without_a_journal()
    {
        Directory.CreateDirectory(_folder.Path);
        File.WriteAllText(_folder.Runs, "in the way");

        using var journal = new OptionalJournal(_folder, _time);
        journal.Done(journal.Intend("workers", "w1", "change the filter's settings"));

        Assert.Contains(_folder.Runs, journal.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Nobody_else_may_read_what_a_run_keeps()
    {
        using var journal = FileJournal.Start(_folder, _time);
        journal.Keep("configs/cp1.after.yaml", "token: secret");
        journal.Intend("workers", "w1", "install");

        foreach (var file in Directory.EnumerateFiles(_folder.Path, "*", SearchOption.AllDirectories))
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        }

        foreach (var folder in Directory.EnumerateDirectories(_folder.Path, "*", SearchOption.AllDirectories).Append(_folder.Path))
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(folder));
        }
    }

    [Fact]
    public void A_second_run_at_the_same_time_is_refused()
    {
        using (RunLock.Acquire(_folder))
        {
            Assert.Throws<SlipwayException>(() => RunLock.Acquire(_folder));
        }

        RunLock.Acquire(_folder).Dispose();
    }
}
