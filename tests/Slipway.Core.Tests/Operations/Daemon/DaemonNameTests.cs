using Slipway.Core.Daemon.Effects;
using Slipway.Core.Journal;

namespace Slipway.Core.Tests.Operations.Daemon;

public sealed class DaemonNameTests : IDisposable
{
    private readonly ScratchFolder _folder = new();

    private StateFolder State => new(Path.Combine(_folder.Path, "state"));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_name_passes_on_only_when_its_daemon_has_ended()
    {
        using var living = new DaemonName(State);

        var ended = StartAndEnd();

        Assert.NotEqual(living.Text, ended);
        Assert.Equal(ended, StartAndEnd());
    }

    [Fact]
    public void A_folder_that_is_restored_under_a_living_daemon_gives_another_name()
    {
        using var living = new DaemonName(State);
        var file = Directory.GetFiles(State.Path, "*.lock").Single();
        var written = File.GetLastWriteTimeUtc(file);

        File.Delete(file);
        File.WriteAllText(file, "");
        File.SetLastWriteTimeUtc(file, written);

        Assert.NotEqual(living.Text, StartAndEnd());
    }

    [Fact]
    public void A_folder_that_cannot_be_written_gives_a_new_name_each_time()
    {
        File.WriteAllText(State.Path, "");

        Assert.NotEqual(StartAndEnd(), StartAndEnd());
    }

    private string StartAndEnd()
    {
        using var name = new DaemonName(State);
        return name.Text;
    }
}
