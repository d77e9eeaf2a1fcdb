using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

/// <summary>A slip of the finger ends a command before it looks at any machine.</summary>
public sealed class MistypedTargetTests
{
    [Theory]
    [InlineData("1.2.3")]
    [InlineData("10.0.0.14-15")]
    public async Task Only_an_address_takes_the_place_of_a_node(string address)
    {
        using var folder = new CommandFolder();

        var run = await folder.Run("node", "replace", "cp1", "--with", address);

        Assert.Equal(3, run.ExitCode);
        Assert.Contains(address, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_snapshot_makes_no_folder()
    {
        using var folder = new CommandFolder();

        var run = await folder.Run("etcd", "snapshot", "typo/etcd.db");

        Assert.Equal(3, run.ExitCode);
        Assert.False(Directory.Exists(folder.At("typo")));
    }

    [Theory]
    [InlineData("reboot")]
    [InlineData("reprovision")]
    [InlineData("node", "remove")]
    [InlineData("node", "reset")]
    [InlineData("etcd", "restore")]
    public async Task Whatever_takes_nodes_down_can_be_told_to_ignore_maintenance_windows(params string[] command)
    {
        var help = await CliRun.StartAsync([.. command, "--help"]);

        Assert.Contains("--ignore-windows", help.Out, StringComparison.Ordinal);
    }
}
