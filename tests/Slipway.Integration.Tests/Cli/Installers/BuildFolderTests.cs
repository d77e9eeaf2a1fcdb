using Slipway.Cli.Installers;

namespace Slipway.Integration.Tests.Cli.Installers;

public sealed class BuildFolderTests
{
    [Fact]
    public void A_build_deletes_the_directory_of_a_killed_build_but_not_that_of_a_running_one()
    {
        using var folder = new ScratchFolder();
        var killed = Directory.CreateDirectory(folder["old.tar.1234.work"]).FullName;
        File.WriteAllText(Path.Combine(killed, "lock"), "");
        using var running = BuildFolder.Create(folder["installer.tar"]);

        BuildFolder.Create(folder["installer.tar"]).Dispose();

        Assert.Equal([running.Path], Directory.GetDirectories(folder.Path));
    }
}
