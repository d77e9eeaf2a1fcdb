using System.Diagnostics;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Kills;

public sealed class StopSignalsTests
{
    /// <summary>Impatient fingers, and whoever sends a signal to a whole group, of which more than one process hands it on.</summary>
    [Theory]
    [Trait("Needs", "procps")]
    [InlineData("INT", 1)]
    [InlineData("INT", 2)]
    [InlineData("INT", 5)]
    [InlineData("TERM", 5)]
    [InlineData("HUP", 1)]
    public async Task However_often_it_is_told_to_stop_it_stops_without_a_crash(string signal, int times)
    {
        using var folder = new TemporaryFolder();
        using var process = SlipwayProcess.Launch(
            new(),
            "rehearse",
            "--blank",
            "--control-planes",
            "1",
            "--workers",
            "0",
            "--dir",
            folder.At("lab")
        );
        // Its one line says that the machines run, and what to do with them.
        Assert.Contains(
            $"cd {folder.At("lab")} && slipway init --nodes 127.",
            await process.StandardError.ReadLineAsync(TestContext.Current.CancellationToken),
            StringComparison.Ordinal
        );

        for (var sent = 0; sent < times; sent++)
        {
            using var kill = Process.Start("kill", [$"-{signal}", $"{process.Id}"]);
            await kill.WaitForExitAsync(TestContext.Current.CancellationToken);
        }

        await process
            .WaitForExitAsync(TestContext.Current.CancellationToken)
            .WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
        Assert.Contains(process.ExitCode, new[] { 0, 130 });
        Assert.Equal("", await process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken));
    }
}
