using Slipway.Cli;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands.Access;

public sealed class AccessFileTests
{
    [Fact]
    public async Task Force_replaces_a_file_but_no_link_or_device()
    {
        using var folder = new CommandFolder();
        File.WriteAllText(folder.At("old"), "old");
        File.CreateSymbolicLink(folder.At("stdout"), "/dev/null");

        var file = await folder.Run("talosconfig", "old", "--force");
        var link = await folder.Run("talosconfig", "stdout", "--force");

        Assert.Equal((ExitCodes.Ok, ExitCodes.BadInput), (file.ExitCode, link.ExitCode));
        Assert.Contains("contexts:", folder.Read("old"), StringComparison.Ordinal);
        Assert.Equal("/dev/null", new FileInfo(folder.At("stdout")).LinkTarget);
    }
}
